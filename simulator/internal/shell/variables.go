package shell

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"kuberow/simulator/internal/coreutils"
	"kuberow/simulator/internal/kernel"
)

type variable struct {
	value                   string
	set, exported, readOnly bool
	array                   *array // if not nil, value and set describe its element 0
}

func (v variable) cost(name string) int {
	if v == (variable{}) {
		return 0
	}
	if v.array != nil {
		return entryCost + len(name) + v.array.cost
	}
	return entryCost + len(name) + len(v.value)
}

func (s *shell) importEnvironment() {
	s.vars = map[string]variable{}
	s.varUsers = new(1)
	s.assign("PATH", kernel.DefaultPath)
	s.assign("HOSTNAME", s.p.Container.Hostname)
	s.p.Work(len(s.p.Env))
	for _, pair := range s.p.Env {
		name, value, _ := strings.Cut(pair, "=")
		s.store(name, variable{value: value, set: true, exported: true})
	}
	level, _ := strconv.Atoi(s.get("SHLVL"))
	s.store("SHLVL", variable{value: strconv.Itoa(level + 1), set: true, exported: true})
	s.store("PWD", variable{value: s.p.Dir, set: true, exported: true})
	s.assign("IFS", " \t\n")
	s.assign("OPTIND", "1")
	s.assign("PPID", strconv.Itoa(s.p.PPID))
}

func (s *shell) get(name string) string { return s.vars[name].value }

// store replaces a variable, even a read-only one. The zero variable removes it.
func (s *shell) store(name string, v variable) {
	old := s.vars[name]
	s.alloc(v.cost(name) - old.cost(name))
	if name == "PATH" {
		s.found = map[string]string{}
	}
	if old.exported || v.exported {
		s.environ = nil
	}
	if *s.varUsers > 1 {
		*s.varUsers--
		s.vars = maps.Clone(s.vars)
		s.varUsers = new(1)
	}
	s.vars[name] = v
	if v == (variable{}) {
		delete(s.vars, name)
	}
}

func (s *shell) writable(name string) variable {
	if !syntax.ValidName(name) {
		s.fail("%s: bad variable name", name)
	}
	if s.vars[name].readOnly {
		s.fail("%s: is read only", name)
	}
	return s.vars[name]
}

func (s *shell) assign(name, value string) {
	if base, subscript, ok := s.cutSubscript(name); ok {
		s.assignElement(base, subscript, value)
		return
	}
	if s.vars[name].array != nil {
		s.assignElement(name, "0", value)
		return
	}
	if name == "SECONDS" {
		seconds, _ := strconv.Atoi(value) // other text is 0
		s.started = s.p.Now().Add(-time.Duration(seconds) * time.Second)
	}
	exported := s.writable(name).exported || s.has(allExport)
	if name == "OPTIND" {
		s.optOffset = 0
	}
	// A substring would keep more memory alive than is charged.
	s.store(name, variable{value: strings.Clone(value), set: true, exported: exported})
}

func (s *shell) export(name string) {
	v := s.vars[name]
	v.exported = true
	s.store(name, v)
}

// save records a variable's value for restore. It reports false if the value has been recorded before.
func (s *shell) save(saved map[string]variable, name string) bool {
	if _, ok := saved[name]; ok {
		return false
	}
	s.alloc(entryCost + s.vars[name].cost(name))
	saved[name] = s.vars[name]
	return true
}

func (s *shell) restore(saved map[string]variable) {
	for name, v := range saved {
		s.alloc(-entryCost - v.cost(name))
		s.store(name, v)
	}
}

func (s *shell) variableNames() []string {
	s.p.Work(entryCost * len(s.vars))
	return slices.Sorted(maps.Keys(s.vars))
}

func (s *shell) exported() []string {
	if s.environ == nil {
		for _, name := range s.variableNames() {
			if v := s.vars[name]; v.exported && v.set {
				s.environ = append(s.environ, name+"="+v.value)
			}
		}
		s.p.Work(size(s.environ))
	}
	return s.environ
}

func (s *shell) setParams(params []string) {
	s.alloc(max(size(params)-size(s.params), s.scratch-s.memory))
	s.params = params
}

// parameter returns a special parameter, a positional parameter or a variable.
func (s *shell) parameter(name string) (value string, set bool) {
	if name != "PWD" { // package expand reads it for every word, so adapt looks for the script's own uses
		s.p.AssumeSetting(name)
	}
	switch name {
	case "?":
		return strconv.Itoa(s.status), true
	case "#":
		return strconv.Itoa(len(s.params)), true
	case "$":
		return strconv.Itoa(s.pid), true
	case "!":
		return strconv.Itoa(s.lastJob), s.lastJob != 0
	case "-":
		return s.optionLetters(), true
	case "0":
		return s.name, true
	case "RANDOM":
		if !s.dash {
			return strconv.Itoa(s.p.Container.Rand().IntN(32768)), true
		}
	case "EPOCHSECONDS":
		if !s.dash {
			return strconv.FormatInt(s.p.Now().Unix(), 10), true
		}
	case "PWD":
		return s.p.Dir, true // package expand resolves patterns against it
	case "UID", "EUID":
		if s.bash {
			return strconv.Itoa(s.p.FS().User.UID), true
		}
	case "SECONDS", "BASHPID", "BASH_VERSION", "BASH_VERSINFO", "BASH_SOURCE", "PIPESTATUS", "FUNCNAME", "_":
		if s.bash {
			return s.bashParameter(name), true
		}
	}
	if v, ok := s.vars[name]; ok {
		return v.value, v.set
	}
	if base, subscript, ok := s.cutSubscript(name); ok {
		return s.element(base, subscript)
	}
	if reference, ok := strings.CutPrefix(name, "!"); ok && !strings.HasPrefix(reference, "!") {
		return s.indirect(reference)
	}
	if user, ok := strings.CutPrefix(name, "HOME "); ok {
		// This is ~user. Without an answer, package expand would read the host's user database.
		if home := coreutils.HomeDir(s.p, user); home != "" {
			return home, true
		}
		return "~" + user, true
	}
	if n, err := strconv.Atoi(name); err == nil && n >= 1 && n <= len(s.params) {
		return s.params[n-1], true
	}
	if name != "IFS" && syntax.ValidName(name) { // a shell does not inherit IFS
		s.p.AssumeUnset(name)
	}
	return "", false
}

// environment presents the shell's parameters to package expand, and charges for each use.
type environment struct{ shell *shell }

func (e environment) Get(name string) expand.Variable {
	s := e.shell
	if s.passMarker(name) {
		return expand.Variable{Set: true, Kind: expand.String}
	}
	if s.unusedWords > 0 {
		return expand.Variable{Set: true, Kind: expand.String, Str: "unused"}
	}
	switch name {
	case patternOperand:
		return expand.Variable{Set: true, Kind: expand.String, Str: s.operands[0]}
	case replacementOperand:
		return expand.Variable{Set: true, Kind: expand.String, Str: s.operands[1]}
	case "@", "*":
		s.borrow(4 * size(s.params))
		s.p.Work(size(s.params))
		for _, param := range s.params {
			s.globs.add(param, 1)
		}
		return expand.Variable{Set: true, Kind: expand.Indexed, List: s.params}
	}
	if base, ok := strings.CutSuffix(name, allElements); ok {
		return s.expandArray(base)
	}
	value, set := s.parameter(name)
	s.p.Work(fieldCost + len(value))
	if !set {
		return expand.Variable{}
	}
	if name == "IFS" && len(value) > maxIFS {
		s.p.NotSimulated("an IFS of more than %d bytes", maxIFS)
	}
	s.borrow(expandCost * len(value))
	s.globs.add(value, 1)
	return expand.Variable{Set: true, Kind: expand.String, Str: value}
}

func (e environment) Set(name string, v expand.Variable) error {
	e.shell.assign(name, v.String())
	return nil
}

func (e environment) Each(yield func(string, expand.Variable) bool) {
	for _, name := range e.shell.variableNames() {
		if !yield(name, e.Get(name)) {
			return
		}
	}
}
