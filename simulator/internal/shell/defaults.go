package shell

import (
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// Package expand evaluates the word in ${name:-word} even if it is not used, which would run its commands and trip
// set -u. The word is therefore enclosed in two empty parameters that no script can name. Between them, expansions
// have no effect unless the word is used.
const wordStart, wordEnd = "word start ", "word end"

func markConditionalWord(param *syntax.ParamExp) {
	e := param.Exp
	if e == nil || e.Word == nil || !strings.ContainsAny(e.Op.String(), "-+=?") {
		return
	}
	parts := e.Word.Parts
	first := slices.IndexFunc(parts, func(part syntax.WordPart) bool {
		_, literal := part.(*syntax.Lit)
		return !literal
	})
	if first >= 0 {
		start := marker(wordStart + e.Op.String() + " " + param.Param.Value)
		e.Word.Parts = append(slices.Insert(parts, first, start), marker(wordEnd))
	}
}

// passMarker reports whether name is a marker, and keeps count of the enclosing unused words.
func (s *shell) passMarker(name string) bool {
	if name == wordEnd {
		s.unusedWords = max(0, s.unusedWords-1)
		return true
	}
	condition, ok := strings.CutPrefix(name, wordStart)
	if !ok {
		return false
	}
	op, name, _ := strings.Cut(condition, " ")
	value, set := s.parameter(name)
	if name == "@" || name == "*" {
		value = strings.Join(s.params[:min(2, len(s.params))], " ")
		set = len(s.params) > 0
	}
	if present := set && (value != "" || op[0] != ':'); s.unusedWords > 0 || present != strings.HasSuffix(op, "+") {
		s.unusedWords++
	}
	return true
}

// keepSingleQuotes makes the quotes of ${name:-'word'} ordinary characters between double quotes and in a
// here-document. Package expand would remove them.
func (s *shell) keepSingleQuotes(node syntax.Node) {
	switch n := node.(type) {
	case *syntax.DblQuoted:
		n.Parts = s.spellSingleQuotes(n.Parts, s.bash)
	case *syntax.Redirect:
		if n.Hdoc != nil {
			n.Hdoc.Parts = s.spellSingleQuotes(n.Hdoc.Parts, false)
		}
	}
}

// spellSingleQuotes rewrites parts and their defaults. If dollarQuotes is set, $' ' remains a form of quoting.
func (s *shell) spellSingleQuotes(parts []syntax.WordPart, dollarQuotes bool) (spelled []syntax.WordPart) {
	for _, part := range parts {
		switch part := part.(type) {
		case *syntax.ParamExp:
			if e := part.Exp; e != nil && e.Word != nil && strings.ContainsAny(e.Op.String(), "-+=") {
				e.Word.Parts = s.spellSingleQuotes(e.Word.Parts, dollarQuotes)
			}
		case *syntax.SglQuoted:
			if !part.Dollar {
				spelled = append(spelled, s.splitVariables("'"+part.Value+"'")...)
				continue
			}
			if !dollarQuotes {
				s.p.NotSimulated("$' ' in this ${ }")
			}
		}
		spelled = append(spelled, part)
	}
	return spelled
}

var variableOrText = regexp.MustCompile(`\$[A-Za-z_]\w*|\$\d|\$\{\w+\}|\$|[^$]+`)

// splitVariables parses text that the parser took for quoted. Only plain variables are supported in it.
func (s *shell) splitVariables(text string) (parts []syntax.WordPart) {
	for _, piece := range variableOrText.FindAllString(text, -1) {
		switch {
		case len(piece) > 1 && piece[0] == '$':
			parts = append(parts, marker(strings.Trim(piece, "${}")))
		case strings.ContainsAny(piece, "$`\"\\}"):
			s.p.NotSimulated("%s in a quoted ${ }", text)
		default:
			parts = append(parts, &syntax.Lit{Value: piece})
		}
	}
	return parts
}
