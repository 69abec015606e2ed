package shell

import (
	"slices"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/simulator/internal/coreutils"
)

// extendedTest evaluates [[ ]]. The parser nests !, && and || to the right without regard to their precedence, so this
// reads the tree as a sequence of terms.
func (s *shell) extendedTest(expr syntax.TestExpr) int {
	status := 0 // of the terms since the last ||
	for {
		term, negated := cutNegations(expr)
		list, ok := term.(*syntax.BinaryTest)
		more := ok && (list.Op == syntax.AndTest || list.Op == syntax.OrTest)
		if more {
			term = list.X
		}
		if status == 0 {
			status = s.testTerm(term)
			if negated {
				status = statusOf(status != 0)
			}
		}
		if !more || list.Op == syntax.OrTest && status == 0 {
			return status
		}
		if list.Op == syntax.OrTest {
			status = 0
		}
		expr = list.Y
	}
}

func cutNegations(expr syntax.TestExpr) (rest syntax.TestExpr, negated bool) {
	for {
		not, ok := expr.(*syntax.UnaryTest)
		if !ok || not.Op != syntax.TsNot {
			return expr, negated
		}
		expr = not.X
		negated = !negated
	}
}

func (s *shell) testTerm(expr syntax.TestExpr) int {
	switch e := expr.(type) {
	case *syntax.ParenTest:
		return s.extendedTest(e.X)
	case *syntax.UnaryTest:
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
	if s.bash && slices.Contains(numericTests, op) {
		return s.compareNumbers(left, op, s.literal(right))
	}
	return s.utility([]string{"test", left, op, s.literal(right)})
}

func (s *shell) testWord(expr syntax.TestExpr) *syntax.Word {
	word, ok := expr.(*syntax.Word)
	if !ok {
		s.p.NotSimulated("this form of [[ ]]")
	}
	return word
}
