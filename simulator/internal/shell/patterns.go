package shell

import (
	"io/fs"
	"regexp"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/pattern"
	"mvdan.cc/sh/v3/syntax"

	"kuberow/simulator/internal/coreutils"
)

// Package expand matches patterns and multiplies words without calling back, and no other pod runs meanwhile.
// This file charges for that work, or rejects it, before it happens.

const (
	maxIFS      = 256  // each character of an expansion is compared with all of IFS
	maxGlobHops = 1024 // elements such as "." in a glob; each one copies every match
	longWord    = 1024 // a shorter word is covered by its statement's step
)

// No script can name these parameters. They hold what expandOperands last expanded.
const patternOperand, replacementOperand = "pattern operand", "replacement operand"

func marker(name string) syntax.WordPart { return &syntax.ParamExp{Param: &syntax.Lit{Value: name}} }

// interceptPattern rewrites ${name#pattern}, ${name/pattern/text} and their relatives, so that package expand calls
// expandOperands before it matches. TempFile marks the call; prepare rejects it in scripts.
func interceptPattern(param *syntax.ParamExp) {
	original := *param
	call := &syntax.CallExpr{Args: []*syntax.Word{{Parts: []syntax.WordPart{&original}}}}
	word := &syntax.Word{Parts: []syntax.WordPart{
		&syntax.CmdSubst{TempFile: true, Stmts: []*syntax.Stmt{{Cmd: call}}}, marker(patternOperand),
	}}
	switch e, r := param.Exp, param.Repl; {
	case r != nil && r.Orig != nil:
		with := &syntax.Word{Parts: []syntax.WordPart{marker(replacementOperand)}}
		param.Repl = &syntax.Replace{All: r.All, Orig: word, With: with}
	case e != nil && e.Word != nil && strings.ContainsAny(e.Op.String()[:1], "#%^,"):
		param.Exp = &syntax.Expansion{Op: e.Op, Word: word}
	}
}

func (s *shell) expandOperands(call *syntax.CmdSubst) {
	param := call.Stmts[0].Cmd.(*syntax.CallExpr).Args[0].Parts[0].(*syntax.ParamExp)
	subjects := s.params
	if name := param.Param.Value; name == "RANDOM" { // reading it again would skip a number
		subjects = []string{"32767"}
	} else if base, ok := strings.CutSuffix(name, allElements); ok {
		subjects = s.arrayOf(base).values()
	} else if name != "@" && name != "*" {
		value, _ := s.parameter(name)
		subjects = []string{value}
	}
	if param.Repl != nil {
		s.expandReplacement(param.Repl, subjects)
		return
	}
	glob := s.pattern(param.Exp.Word)
	length := size(subjects)
	if param.Exp.Op.String()[0] == '#' && !strings.Contains(glob, "*") {
		length = len(subjects) // there is one way to match a prefix of fixed length
	}
	coreutils.ChargeGlob(s.p, glob, len(subjects), length)
	s.operands[0] = glob
}

func (s *shell) expandReplacement(r *syntax.Replace, subjects []string) {
	glob := s.pattern(r.Orig)
	with := ""
	if glob != "" {
		coreutils.ChargeGlob(s.p, glob, len(subjects), size(subjects))
		looksAnchored := !r.All && (glob[0] == '#' || glob[0] == '%')
		if looksAnchored && startsQuoted(r.Orig) {
			glob = `\` + glob // it is not an anchor
		}
		with = s.replacementText(r.With)
	}
	matches := len(subjects)
	if r.All && with != "" {
		matches = countMatches(glob, subjects)
	}
	// The product can overflow an int, and any value above the limit has the same effect.
	s.borrow(int(min(int64(matches)*int64(len(with))*expandCost, s.p.Kernel().Limits().Memory+1)))
	s.globs.add(with, matches)
	s.operands = [2]string{glob, with}
}

func startsQuoted(word *syntax.Word) bool {
	switch part := word.Parts[0].(type) {
	case *syntax.Lit:
		return strings.HasPrefix(part.Value, `\`)
	case *syntax.SglQuoted, *syntax.DblQuoted:
		return true
	}
	return false
}

// countMatches returns how often a pattern occurs in the texts. An invalid pattern matches nothing.
func countMatches(glob string, texts []string) (count int) {
	expr, err := pattern.Regexp(glob, 0)
	if err != nil {
		return 0
	}
	re, err := regexp.Compile(expr)
	if err != nil {
		return 0
	}
	for _, text := range texts {
		re.ReplaceAllStringFunc(text, func(string) string { count++; return "" })
	}
	return count
}

// sourceLength returns the length of a node as it was written.
func sourceLength(node syntax.Node) int {
	return max(0, int(node.End().Offset())-int(node.Pos().Offset()))
}

// chargeBraces charges for the words that brace expansion will produce. They may all be empty, so charging for the
// resulting fields is not enough.
func (s *shell) chargeBraces(word syntax.Word) {
	if !s.bash || !syntax.SplitBraces(&word) {
		return
	}
	defer s.release(s.scratch)
	for result, err := range expand.BracesSeq(nil, &word) {
		s.check(err)
		cost := fieldCost
		for _, part := range result.Parts {
			if lit, ok := part.(*syntax.Lit); ok {
				cost += 1 + len(lit.Value)
			} else {
				cost += sourceLength(part)
			}
		}
		s.borrow(cost)
		s.p.Work(cost)
	}
}

// globWeight bounds the costly elements of the globs in the words being expanded. Package expand does not reveal a
// glob, so this counts them in all the text that the words are made of.
type globWeight struct{ wildcards, hops int }

func (w *globWeight) add(text string, times int) {
	w.wildcards += times * (strings.Count(text, "*") + strings.Count(text, "?") + strings.Count(text, "["))
	for _, hop := range []string{"///", "/./", "/../"} {
		w.hops += times * strings.Count(text, hop)
	}
}

func (w *globWeight) addWords(parts []syntax.WordPart) {
	for _, part := range parts {
		switch part := part.(type) {
		case *syntax.Lit:
			w.add(part.Value, 1)
		case *syntax.SglQuoted:
			w.add(part.Value, 1)
		case *syntax.DblQuoted:
			w.addWords(part.Parts)
		case *syntax.ParamExp:
			if part.Exp != nil && part.Exp.Word != nil {
				w.addWords(part.Exp.Word.Parts)
			}
		}
	}
}

// globEntry charges for matching a file name, which package expand requests just before it does so.
type globEntry struct {
	fs.DirEntry
	shell *shell
}

func (e globEntry) Name() string {
	s := e.shell
	name := e.DirEntry.Name()
	if s.globs.hops > maxGlobHops {
		s.p.NotSimulated("a glob with more than %d path elements", maxGlobHops)
	}
	s.borrow(fieldCost * s.globs.hops)
	s.p.Work(fieldCost*s.globs.hops + (s.globs.wildcards+len(name))*len(name)/16)
	return name
}

func (s *shell) globDir(name string) ([]fs.DirEntry, error) {
	entries, err := s.readDir(name)
	for i, entry := range entries {
		entries[i] = globEntry{entry, s}
	}
	return entries, err
}
