package shell

import (
	"regexp"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/controllers/kubelet/simulated/internal/coreutils"
)

// extendedTest evaluates [[ ]].
func (s *shell) extendedTest(expr syntax.TestExpr) int {
	switch e := expr.(type) {
	case *syntax.ParenTest:
		return s.extendedTest(e.X)
	case *syntax.UnaryTest:
		if e.Op == syntax.TsNot {
			return statusOf(s.extendedTest(e.X) != 0)
		}
		if e.Op == syntax.TsVarSet && s.bash {
			_, set := s.parameter(s.literal(s.testWord(e.X)))
			return statusOf(set)
		}
		return s.utility([]string{"test", e.Op.String(), s.literal(s.testWord(e.X))})
	case *syntax.BinaryTest:
		return s.binaryTest(e)
	}
	return statusOf(s.literal(s.testWord(expr)) != "")
}

func (s *shell) binaryTest(e *syntax.BinaryTest) int {
	if e.Op == syntax.AndTest || e.Op == syntax.OrTest {
		if status := s.extendedTest(e.X); (status == 0) == (e.Op == syntax.OrTest) {
			return status
		}
		return s.extendedTest(e.Y)
	}
	left := s.literal(s.testWord(e.X))
	right := s.testWord(e.Y)
	switch e.Op {
	case syntax.TsMatch, syntax.TsMatchShort, syntax.TsNoMatch:
		return statusOf(s.matches(right, left) != (e.Op == syntax.TsNoMatch))
	case syntax.TsReMatch:
		groups := coreutils.MatchRegexp(s.p, s.regexpText(right), left)
		if s.bash {
			s.borrow(size(groups))
			s.storeArray("BASH_REMATCH", newArray(groups...))
		}
		return statusOf(groups != nil)
	}
	op := e.Op.String()
	status := s.utility([]string{"test", s.testOperand(op, left), op, s.testOperand(op, s.literal(right))})
	if s.bash { // an invalid number is false, and not a usage error
		return statusOf(status == 0)
	}
	return status
}

func (s *shell) testWord(expr syntax.TestExpr) *syntax.Word {
	word, ok := expr.(*syntax.Word)
	if !ok {
		s.p.NotSimulated("this form of [[ ]]")
	}
	return word
}

// regexpText expands the right side of =~. In bash, quoted parts match literally.
func (s *shell) regexpText(word *syntax.Word) string {
	if !s.bash {
		return s.literal(word)
	}
	var text strings.Builder
	for i, part := range word.Parts {
		single := &syntax.Word{Parts: word.Parts[i : i+1]}
		switch part := part.(type) {
		case *syntax.Lit:
			text.WriteString(part.Value)
		case *syntax.SglQuoted, *syntax.DblQuoted:
			text.WriteString(regexp.QuoteMeta(s.literal(single)))
		default:
			text.WriteString(s.literal(single))
		}
	}
	return text.String()
}
