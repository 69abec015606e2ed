package shell

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"kuberow/simulator/internal/coreutils"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

// expander returns the configuration for expanding words, and charges for scanning the long ones.
func (s *shell) expander(words ...*syntax.Word) *expand.Config {
	for _, word := range words {
		if word != nil && len(word.Parts) > 0 && sourceLength(word) > longWord {
			s.p.Work(sourceLength(word))
		}
	}
	config := &expand.Config{Env: environment{s}, CmdSubst: s.substitute, NoUnset: s.has(noUnset)}
	if s.bash {
		config.ProcSubst = s.substituteProcess
	}
	if !s.has(noGlob) {
		config.ReadDir2 = s.globDir
	}
	return config
}

// check ends the script if an expansion failed.
func (s *shell) check(err error) {
	if err == nil {
		return
	}
	if unset, ok := errors.AsType[expand.UnsetParameterError](err); ok {
		if unset.Message == "" || unset.Message == "unbound variable" && !s.bash {
			unset.Message = "parameter not set"
			if exp := unset.Node.Exp; exp != nil && exp.Op == syntax.ErrorUnsetOrNull {
				unset.Message += " or null"
			}
		}
		s.errorf("%v", unset)
		panic(stop{status: s.unsetStatus()})
	}
	switch message := err.Error(); {
	case strings.Contains(message, "would exceed"):
		s.p.Abort(kernel.ReasonMemory, "out of memory: %.200s", message)
	case strings.Contains(message, "is deeper than"):
		s.tooDeep()
	case strings.HasSuffix(message, "value too great for base"), strings.Contains(message, "arithmetic syntax error"):
		s.fail("arithmetic syntax error")
	case message == "division by zero":
		s.fail("divide by zero")
	}
	s.fail("%v", err)
}

// unsetStatus is the status with which set -u or ${name?} ends a script.
func (s *shell) unsetStatus() int {
	switch {
	case !s.bash:
		return 2
	case s.fromArgument && !s.has(errExit):
		return 127
	}
	return 1
}

func (s *shell) fields(words ...*syntax.Word) []string {
	fields := make([]string, 0, len(words))
	for ; len(words) > 0 && isPlain(words[0]); words = words[1:] {
		fields = append(fields, s.result(words[0].Lit(), nil))
	}
	if len(words) == 0 {
		return fields
	}
	s.globs = globWeight{}
	for _, word := range words {
		s.chargeBraces(*word)
		s.globs.addWords(word.Parts)
	}
	isSpecial := func(word *syntax.Word) bool { return hasBracketGlob(word) || s.needsOwnSplit(word) }
	for len(words) > 0 {
		n := slices.IndexFunc(words, isSpecial)
		if n == 0 {
			if hasBracketGlob(words[0]) {
				fields = append(fields, s.bracketGlob(words[0])...)
			} else {
				fields = append(fields, s.splitWord(*words[0])...)
			}
			words = words[1:]
			continue
		}
		if n < 0 {
			n = len(words)
		}
		for field, err := range expand.FieldsSeq(s.expander(words[:n]...), words[:n]...) {
			fields = append(fields, s.result(field, err))
		}
		words = words[n:]
	}
	if !s.has(noGlob) {
		s.p.Work(fieldCost * s.globs.wildcards) // for compiling them, even if there was no file to match
	}
	return fields
}

// isPlain reports whether a word expands to itself, as most do.
func isPlain(word *syntax.Word) bool {
	text := word.Lit()
	return text == "[" || text != "" && !strings.ContainsAny(text, `*?[{~\`)
}

func (s *shell) result(text string, err error) string {
	s.check(err)
	s.borrow(fieldCost + len(text))
	s.p.Work(fieldCost + len(text))
	return text
}

func (s *shell) literal(word *syntax.Word) string {
	return s.result(expand.Literal(s.expander(word), word))
}

func (s *shell) matches(pattern *syntax.Word, text string) bool {
	return coreutils.Match(s.p, s.pattern(pattern), text)
}

func (s *shell) readDir(name string) ([]fs.DirEntry, error) {
	infos, err := s.p.FS().ReadDir(s.p.Path(name))
	// A pattern matches nothing in a directory that is unreadable or has been removed. That is not an error.
	switch {
	case err == nil || vfs.Within(s.p.Dir, name):
		err = nil
	case s.p.FS().Access(s.p.Path(name), 0) != nil:
		err = vfs.ErrNotExist
	case errors.Is(err, vfs.ErrAccess):
		err = nil
	}
	s.borrow(len(infos) * (entryCost + len(name)))
	s.p.Work((len(infos) + 1) * entryCost)
	entries := make([]fs.DirEntry, len(infos))
	for i, info := range infos {
		entries[i] = fs.FileInfoToDirEntry(info)
	}
	return entries, err
}

func (s *shell) substitute(out io.Writer, subst *syntax.CmdSubst) error {
	if s.unusedWords > 0 {
		return nil
	}
	if subst.TempFile {
		s.expandOperands(subst)
		return nil
	}
	if subst.ReplyVar {
		_, err := fmt.Fprint(out, s.arithmeticExpansion(subst.Stmts[0].Cmd.(*syntax.ArithmCmd).X))
		return err
	}
	r, w := s.p.Pipe()
	defer r.Close()
	child := s.fork(func(child *shell) {
		child.conditions = 0
		child.options &^= errExit
		if file := bareInput(subst.Stmts); file != nil && s.bash {
			child.status = child.external([]string{"cat", child.literal(file)}, true)
			return
		}
		child.stmts(subst.Stmts, true)
	})
	child.SetFile(1, w)
	w.Close()
	_, err := io.CopyBuffer(scratchWriter{s, out, expandCost}, r, make([]byte, 128)) // most output is short
	s.substStatus = s.join(child)
	return err
}

// bareInput returns the file in bash's $(<file).
func bareInput(stmts []*syntax.Stmt) *syntax.Word {
	if len(stmts) == 1 && stmts[0].Cmd == nil && len(stmts[0].Redirs) == 1 && stmts[0].Redirs[0].Op == syntax.RdrIn {
		return stmts[0].Redirs[0].Word
	}
	return nil
}

func quote(text string) string { return "'" + strings.ReplaceAll(text, "'", `'"'"'`) + "'" }

func quoteIfNeeded(text string) string {
	if text == "" || strings.ContainsAny(text, " \t\n'\"\\$`*?[]()<>|&;#~!{}") {
		return quote(text)
	}
	return text
}
