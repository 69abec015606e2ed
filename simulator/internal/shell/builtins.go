package shell

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/simulator/internal/vfs"
)

// builtin is a command that runs in the shell's own process. args includes its name.
type builtin func(s *shell, args []string) int

// The tables are filled in init, because the builtins refer back to them.
var specialBuiltins, regularBuiltins map[string]builtin

func init() {
	specialBuiltins = map[string]builtin{
		":": func(*shell, []string) int { return 0 }, ".": (*shell).dot, "source": (*shell).dot,
		"break": (*shell).breakLoop, "continue": (*shell).breakLoop, "return": (*shell).leaveBuiltin,
		"exit": (*shell).leaveBuiltin, "eval": (*shell).eval, "exec": (*shell).exec, "trap": (*shell).trap,
		"export": (*shell).declare, "readonly": (*shell).declare, "local": (*shell).declare,
		"set": (*shell).set, "shift": (*shell).shift, "unset": (*shell).unset,
	}
	regularBuiltins = map[string]builtin{
		"cd": (*shell).cd, "read": (*shell).read, "getopts": (*shell).getopts, "umask": (*shell).umask,
		"wait": (*shell).wait, "jobs": (*shell).listJobs, "fg": (*shell).fg, "kill": (*shell).kill,
		"alias": (*shell).alias, "unalias": (*shell).unalias, "history": (*shell).listHistory,
		"command": (*shell).commandBuiltin, "type": (*shell).typeBuiltin, "hash": (*shell).hash,
	}
	for name := range strings.FieldsSeq("echo printf test [ true false pwd") {
		regularBuiltins[name] = (*shell).utility
	}
	for name := range strings.FieldsSeq("bg chdir help let times ulimit") {
		regularBuiltins[name] = (*shell).unsupportedBuiltin
	}
}

var bashBuiltins = strings.Fields(`bind builtin caller compgen complete compopt declare dirs disown enable fc logout
	mapfile popd pushd readarray shopt suspend typeset`)

func (s *shell) builtin(name string) builtin {
	if s.lacksBuiltin(name) {
		return nil
	}
	if s.bash && slices.Contains(bashBuiltins, name) {
		return bashBuiltin(name)
	}
	if run := specialBuiltins[name]; run != nil {
		return run
	}
	return regularBuiltins[name]
}

func (s *shell) unsupportedBuiltin(args []string) int {
	return s.p.NotSimulated("the shell builtin %s", args[0])
}

// flags splits a builtin's arguments into flag letters, which must be among known, and operands.
func (s *shell) flags(args []string, known string) (letters string, operands []string) {
	for i, arg := range args[1:] {
		switch {
		case arg == "--":
			return letters, args[i+2:]
		case len(arg) < 2 || arg[0] != '-':
			return letters, args[i+1:]
		case strings.Trim(arg[1:], known) != "":
			s.p.NotSimulated("%s %s", args[0], arg)
		}
		s.p.Work(len(letters))
		letters += arg[1:]
	}
	return letters, nil
}

func (s *shell) number(args []string, fallback int) int {
	if len(args) < 2 {
		return fallback
	}
	n, err := strconv.Atoi(args[1])
	if n < 0 && s.bash {
		n &= 0xff
	}
	if err != nil || n < 0 {
		s.fail("%s: Illegal number: %s", args[0], args[1])
	}
	return n
}

func (s *shell) breakLoop(args []string) int {
	if s.jumpLevels = min(s.number(args, 1), s.loops); s.jumpLevels > 0 {
		s.jump = jumpBreak
		if args[0] == "continue" {
			s.jump = jumpContinue
		}
	}
	return 0
}

// leaveBuiltin is exit and return.
func (s *shell) leaveBuiltin(args []string) int {
	status := s.number(args, s.status) & 0xff
	if args[0] == "exit" {
		if s.inTrap && len(args) == 1 {
			status = s.trapStatus
		}
		s.exit(status)
	}
	s.jump = jumpReturn
	return status
}

func (s *shell) eval(args []string) int {
	text := strings.Join(args[1:], " ")
	if strings.TrimSpace(text) == "" {
		return 0
	}
	s.runText(text, false)
	return s.status
}

func (s *shell) exec(args []string) int {
	if _, args = s.flags(args, ""); len(args) > 0 {
		s.exit(s.external(args, true))
	}
	return 0
}

func (s *shell) dot(args []string) int {
	if len(args) < 2 {
		return 2
	}
	name := args[1]
	for dir := range strings.SplitSeq(s.get("PATH"), ":") {
		s.p.Work(fieldCost + len(name))
		if file := path.Join(dir, name); !strings.Contains(name, "/") && s.p.FS().Access(s.p.Path(file), 0) == nil {
			name = file
		}
	}
	if err := s.p.FS().Access(s.p.Path(name), 0); err != nil && s.bash && !strings.HasPrefix(name, "/dev/") {
		s.errorf("%s: %v", name, err) // a POSIX shell exits instead
		return 1
	}
	if len(args) > 2 {
		defer s.setParams(s.params)
		s.setParams(args[2:])
	}
	defer func(outer string) { s.sourced = outer }(s.sourced)
	s.sourced = name
	status := s.eval([]string{"eval", s.readScript(name)})
	if s.jump == jumpReturn {
		s.jump = noJump
	}
	return status
}

func (s *shell) shift(args []string) int {
	n := s.number(args, 1)
	if n > len(s.params) {
		return 1
	}
	s.p.Work(len(s.params))
	s.setParams(s.params[n:])
	return 0
}

func (s *shell) listVariables(prefix string, selected func(variable) bool) {
	for _, name := range s.variableNames() {
		if v := s.vars[name]; selected(v) && v.set {
			s.p.Printf("%s%s=%s\n", prefix, name, quote(v.value))
		} else if selected(v) {
			s.p.Printf("%s%s\n", prefix, name)
		}
	}
}

func (s *shell) unset(args []string) int {
	flags, names := s.flags(args, "fv")
	for _, name := range names {
		if strings.HasSuffix(flags, "f") {
			s.define(name, nil)
		} else if base, subscript, ok := s.cutSubscript(name); ok {
			s.unsetElement(base, subscript)
		} else {
			s.writable(name)
			s.store(name, variable{})
		}
	}
	return 0
}

func (s *shell) cd(args []string) int {
	flags, args := s.flags(args, "LP")
	name := append(args, s.get("HOME"))[0]
	back := name == "-"
	if back {
		name = s.get("OLDPWD")
	}
	dir := path.Clean(s.p.Path(cmp.Or(name, ".")))
	err := s.p.FS().Access(dir+"/", vfs.MayExecute)
	if err == nil && strings.HasSuffix(flags, "P") {
		dir, err = s.p.FS().RealPath(dir)
	}
	if err != nil && s.bash {
		s.errorf("cd: %s: %v", name, err)
		return 1
	}
	if err != nil {
		s.errorf("cd: can't cd to %s: %v", name, err)
		return 2
	}
	s.assign("OLDPWD", s.p.Dir)
	s.export("OLDPWD")
	s.assign("PWD", dir)
	s.p.Dir = dir
	if back {
		s.p.Printf("%s\n", dir)
	}
	return 0
}

func (s *shell) umask(args []string) int {
	if len(args) == 1 {
		s.p.Printf("%04o\n", uint32(s.p.Umask))
		return 0
	}
	mask, err := strconv.ParseUint(args[1], 8, 9)
	if err != nil {
		return s.p.NotSimulated("umask %s", args[1])
	}
	s.p.Umask = fs.FileMode(mask)
	return 0
}

func (s *shell) alias(args []string) (status int) {
	if _, args = s.flags(args, ""); len(args) == 0 {
		args = slices.Sorted(maps.Keys(s.aliases))
	}
	if s.aliases == nil {
		s.aliases = map[string]string{}
	}
	for _, arg := range args {
		if name, value, ok := strings.Cut(arg, "="); ok {
			s.removeAlias(name)
			s.alloc(entryCost + len(name) + len(value))
			s.aliases[name] = value
		} else if value, ok := s.aliases[name]; ok {
			if s.bash {
				s.p.Printf("alias ")
			}
			s.p.Printf("%s=%s\n", name, quote(value))
		} else {
			s.errorf("alias: %s not found", name)
			status = 1
		}
	}
	return status
}

func (s *shell) removeAlias(name string) bool {
	value, ok := s.aliases[name]
	if ok {
		s.alloc(-entryCost - len(name) - len(value))
		delete(s.aliases, name)
	}
	return ok
}

func (s *shell) unalias(args []string) (status int) {
	flags, names := s.flags(args, "a")
	if flags != "" {
		names = slices.Collect(maps.Keys(s.aliases))
	}
	for _, name := range names {
		if !s.removeAlias(name) {
			s.errorf("unalias: %s not found", name)
			status = 1
		}
	}
	return status
}

func (s *shell) commandBuiltin(args []string) int {
	flags := ""
	for flags == "" && len(args) > 0 && args[0] == "command" {
		flags, args = s.flags(args, "vV")
	}
	switch {
	case len(args) == 0:
		return 0
	case flags == "":
		return s.execute(args, false)
	case strings.Contains(flags, "V"):
		return s.typeBuiltin([]string{"type", args[0]})
	}
	short, _ := s.describe(args[0])
	if short == "" {
		return 127
	}
	s.p.Printf("%s\n", short)
	return 0
}

func (s *shell) typeBuiltin(args []string) (status int) {
	_, names := s.flags(args, "")
	for _, name := range names {
		if _, long := s.describe(name); long != "" {
			s.p.Printf("%s is %s\n", name, long)
		} else {
			s.p.Printf("%s: not found\n", name)
			status = 127
		}
	}
	return status
}

// describe returns what "command -v" and "type" print for a name.
func (s *shell) describe(name string) (short, long string) {
	switch {
	case syntax.IsKeyword(name):
		return name, "a shell keyword"
	case s.aliases[name] != "":
		return "alias " + name + "=" + quote(s.aliases[name]), "an alias for " + s.aliases[name]
	case s.functions[name] != nil:
		return name, "a function"
	case specialBuiltins[name] != nil && !s.lacksBuiltin(name):
		return name, "a special shell builtin"
	case s.builtin(name) != nil:
		return name, "a shell builtin"
	}
	if file, err := s.p.LookPath(name, s.get("PATH")); err == nil {
		return file, file
	}
	if s.p.Container.UnknownImage {
		s.p.NotSimulated("the program %s", name)
	}
	return "", ""
}
