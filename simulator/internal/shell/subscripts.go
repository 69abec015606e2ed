package shell

import (
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// Package expand would evaluate subscripts and ${!name} without the shell's limits. They therefore become part of the
// parameter's name, as in "a[i+1]" and "!name", and the shell evaluates them when it looks that name up.

const allElements = "[@]"

// foldSubscript rewrites a node that was parsed from text.
func (s *shell) foldSubscript(node syntax.Node, text string) {
	written := func(index syntax.ArithmExpr) string {
		end := min(int(index.End().Offset()), len(text))
		return text[min(int(index.Pos().Offset()), end):end]
	}
	switch n := node.(type) {
	case *syntax.ArrayElem:
		if n.Index != nil {
			n.Index = &syntax.Word{Parts: []syntax.WordPart{&syntax.Lit{Value: written(n.Index)}}}
		}
	case *syntax.Assign:
		if n.Index != nil {
			n.Name.Value += "[" + written(n.Index) + "]"
			n.Index = nil
			s.requirePure(n.Name.Value, n.Append)
		}
	case *syntax.ParamExp:
		if word, ok := n.Index.(*syntax.Word); ok && (word.Lit() == "@" || word.Lit() == "*") {
			n.Param.Value += allElements
			return
		}
		if n.Index != nil {
			n.Param.Value += "[" + written(n.Index) + "]"
			n.Index = nil
			s.requirePure(n.Param.Value, n.Exp != nil || n.Repl != nil)
		}
		if n.Excl {
			n.Param.Value = "!" + n.Param.Value
			n.Excl = false
		}
	}
}

// requirePure rejects a subscript with side effects where the shell would evaluate it twice.
func (s *shell) requirePure(element string, evaluatedTwice bool) {
	for _, effect := range []string{"++", "--", "=", "RANDOM"} {
		if evaluatedTwice && strings.Contains(element, effect) {
			s.p.NotSimulated("an operator on %s", element)
		}
	}
}

// isElement recognizes a[i] in an arithmetic expression, before it is folded.
func isElement(expr syntax.ArithmExpr) bool {
	word, ok := expr.(*syntax.Word)
	if !ok || len(word.Parts) != 1 {
		return false
	}
	param, ok := word.Parts[0].(*syntax.ParamExp)
	return ok && param.Index != nil
}

func (s *shell) cutSubscript(element string) (name, subscript string, ok bool) {
	name, rest, _ := strings.Cut(element, "[")
	subscript, ok = strings.CutSuffix(rest, "]")
	return name, subscript, ok && s.bash && syntax.ValidName(name)
}

// key evaluates a subscript: as words for an associative array, and otherwise as arithmetic.
func (s *shell) key(a *array, subscript string) string {
	text := "((" + subscript + "))"
	if a.associative {
		text = ": " + subscript
	}
	line := s.line
	stmts := s.parse(&source{readLine: func(bool) (string, bool) { return text, true }})
	s.line = line
	switch command := stmts[0].Cmd.(type) {
	case *syntax.ArithmCmd:
		index, ok := s.tryArithmetic(command.X)
		if index < 0 {
			index += a.next
		}
		if ok && index >= 0 {
			return strconv.Itoa(index)
		}
	case *syntax.CallExpr:
		var words []string
		for _, word := range command.Args[1:] {
			words = append(words, s.literal(word))
		}
		return strings.Join(words, " ")
	}
	s.p.NotSimulated("the array subscript %s", subscript)
	return ""
}

func (s *shell) element(name, subscript string) (value string, set bool) {
	a := s.arrayOf(name)
	if subscript == "@" {
		s.p.Work(a.cost)
		return strings.Join(a.values(), " "), len(a.elements) > 0
	}
	value, set = a.elements[s.key(a, subscript)]
	return value, set
}

func (s *shell) indirect(name string) (value string, set bool) {
	target, _ := s.parameter(name)
	if target == "" || !syntax.ValidName("_"+target) {
		s.p.NotSimulated("${!%s} with the value %q", name, target)
	}
	return s.parameter(target)
}
