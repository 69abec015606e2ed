package shell

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"kuberow/simulator/internal/coreutils"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// simple runs a simple command in POSIX's order: words, redirections, assignments, then the command itself.
func (s *shell) simple(call *syntax.CallExpr, redirects []*syntax.Redirect, final bool) int {
	s.substStatus = 0
	args := s.fields(call.Args...)
	defer s.setLastArg(args)
	stderr := s.p.Stderr()
	saved := savedFiles{permanent: len(args) == 1 && args[0] == "exec"}
	defer s.restoreFiles(&saved)
	if !s.redirect(redirects, &saved) {
		if len(args) > 0 && specialBuiltins[args[0]] != nil && !s.bash && !s.lacksBuiltin(args[0]) {
			panic(stop{status: 1})
		}
		return 1
	}
	var outer map[string]variable
	if len(args) > 0 && len(call.Assigns) > 0 {
		outer = map[string]variable{}
		defer s.restore(outer)
	}
	s.trace(stderr, s.assignAll(call.Assigns, outer), args)
	switch {
	case len(args) == 0:
		return s.substStatus
	case s.aliases[args[0]] != "" && call.Args[0].Lit() == args[0] && !slices.Contains(s.expanding, args[0]):
		return s.runAlias(args)
	case s.functions[args[0]] != nil:
		return s.call(args)
	}
	return s.execute(args, final)
}

// assignAll performs assignments and returns them for tracing. With outer, they are for one command only.
func (s *shell) assignAll(assigns []*syntax.Assign, outer map[string]variable) (traced []string) {
	for _, a := range assigns {
		name := a.Name.Value
		if outer != nil && (a.Array != nil || !syntax.ValidName(name)) {
			s.p.NotSimulated("assigning to an array for one command")
		}
		if a.Array != nil {
			s.storeArray(name, s.assignedArray(a, s.arrayOf(name).associative))
			continue
		}
		value := s.assignedValue(a)
		if outer != nil {
			s.save(outer, name)
			s.export(name)
		}
		s.assign(name, value)
		if s.has(xTrace) {
			traced = append(traced, name+"="+quoteIfNeeded(value))
		}
	}
	return traced
}

func (s *shell) assignedValue(a *syntax.Assign) string {
	value := s.result(expand.AssignValue(s.expander(a.Value), a.Value))
	if a.Append {
		old, _ := s.parameter(a.Name.Value)
		return s.result(old+value, nil)
	}
	return value
}

func (s *shell) trace(stderr *kernel.File, words, args []string) {
	if !s.has(xTrace) {
		return
	}
	for _, arg := range args {
		words = append(words, quoteIfNeeded(arg))
	}
	fmt.Fprintln(stderr, s.prompt("PS4", "+ ")+strings.Join(words, " "))
}

func (s *shell) declaration(c *syntax.DeclClause) int {
	args := []string{c.Variant.Value}
	arrays := map[string]*array{}
	for _, a := range c.Args {
		switch {
		case a.Name == nil:
			args = append(args, s.fields(a.Value)...)
		case a.Array != nil:
			flags, _ := s.flags(args, s.declareFlags())
			arrays[a.Name.Value] = s.assignedArray(a, strings.Contains(flags, "A"))
			args = append(args, a.Name.Value)
		case a.Naked:
			args = append(args, a.Name.Value)
		default:
			args = append(args, a.Name.Value+"="+s.assignedValue(a))
		}
	}
	s.trace(s.p.Stderr(), nil, args)
	if len(arrays) > 0 {
		return s.declareWith(args, arrays)
	}
	return s.execute(args, false)
}

func (s *shell) runAlias(args []string) int {
	defer func(outer []string) { s.expanding = outer }(s.expanding)
	s.expanding = append(slices.Clip(s.expanding), args[0])
	words := []string{s.aliases[args[0]]}
	for _, arg := range args[1:] {
		words = append(words, quoteIfNeeded(arg))
	}
	s.runText(strings.Join(words, " "), false)
	return s.status
}

// define sets a function, or removes it if body is nil.
func (s *shell) define(name string, body *syntax.Stmt) {
	cost := func(body *syntax.Stmt) int {
		if body == nil {
			return 0
		}
		return frameCost + len(name) + syntaxCost*sourceLength(body)
	}
	s.alloc(cost(body) - cost(s.functions[name]))
	if s.functions == nil {
		s.functions = map[string]*syntax.Stmt{}
	}
	s.functions[name] = body
	if body == nil {
		delete(s.functions, name)
	}
}

func (s *shell) call(args []string) int {
	params := s.params
	locals := s.locals
	loops := s.loops
	s.alloc(size(args[1:]))
	s.params = args[1:]
	s.locals = map[string]variable{}
	s.loops = 0
	s.calls++
	defer func() {
		s.calls--
		s.restore(s.locals)
		s.setParams(nil)
		s.params = params
		s.locals = locals
		s.loops = loops
		s.jump = noJump
	}()
	s.stmt(s.functions[args[0]], false)
	return s.status
}

// execute runs a builtin or a program.
func (s *shell) execute(args []string, final bool) int {
	if run := s.builtin(args[0]); run != nil {
		return run(s, args)
	}
	return s.external(args, final && len(s.traps) == 0 && s.errorTrap.action == "")
}

// maxFound is the number of programs whose location the shell remembers.
const maxFound = 32

func (s *shell) hash(args []string) int {
	if len(args) != 2 || args[1] != "-r" {
		return s.p.NotSimulated("hash without -r")
	}
	clear(s.found)
	return 0
}

func (s *shell) lookup(name string) (kernel.Program, error) {
	if file, ok := s.found[name]; ok {
		if program, err := s.p.Lookup(file); err == nil {
			return program, nil
		}
	}
	file, err := s.p.LookPath(name, s.get("PATH"))
	if err != nil && !s.p.Container.UnknownImage {
		return nil, err
	}
	if err != nil {
		file = name
	} else if len(s.found) < maxFound && file != name && file[0] == '/' {
		s.found[path.Base(file)] = file
	}
	return s.p.Lookup(file)
}

func (s *shell) external(args []string, replace bool) int {
	program, err := s.lookup(args[0])
	if err != nil {
		s.p.MissingProgram(args[0])
		s.reportLookup(args[0], err)
		return kernel.LookupStatus(err)
	}
	env := s.exported()
	s.checkAbandoned()
	if replace {
		s.replacement = &replacement{program, args, env}
		s.exit(0)
	}
	child := s.p.Fork(program)
	child.Args = args
	child.Env = env
	return s.join(child)
}

func (s *shell) reportLookup(name string, err error) {
	switch {
	case !errors.Is(err, vfs.ErrNotExist) || s.bash && strings.Contains(name, "/"):
		s.errorf("%s: %v", name, err)
	case s.bash:
		s.errorf("%s: command not found", name)
	default:
		s.errorf("%s: not found", name)
	}
}

// utility runs a program of package coreutils in the shell's own process.
func (s *shell) utility(args []string) int {
	if s.bash {
		return coreutils.RunInBash(s.p, args)
	}
	if s.dash {
		return coreutils.RunInDash(s.p, args)
	}
	return coreutils.Run(s.p, args)
}
