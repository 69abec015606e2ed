package shell

import (
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"
)

// maxOperandText limits the text that one expression evaluates. A variable's value is itself an expression, and a
// long or recursive one could overflow the server's stack.
const maxOperandText = 4096

// interceptArithmetic disguises each $(( )) as a command substitution, so that package expand calls back and the limit
// can be applied. ReplyVar marks these nodes; prepare rejects it in scripts.
func interceptArithmetic(parts []syntax.WordPart) {
	for i, part := range parts {
		if a, ok := part.(*syntax.ArithmExp); ok {
			stmts := []*syntax.Stmt{{Cmd: &syntax.ArithmCmd{X: a.X}}}
			parts[i] = &syntax.CmdSubst{Left: a.Left, Right: a.Right, ReplyVar: true, Stmts: stmts}
		}
	}
}

func interceptedWord(expr syntax.ArithmExpr) syntax.ArithmExpr {
	if expr == nil {
		return nil
	}
	word := &syntax.Word{Parts: []syntax.WordPart{&syntax.ArithmExp{X: expr}}}
	interceptArithmetic(word.Parts)
	return word
}

func (s *shell) arithmetic(expr syntax.ArithmExpr) int {
	if expr == nil {
		return 0
	}
	env := &operands{environment: environment{s}}
	n, err := expand.Arithm(&expand.Config{Env: env}, env.expand(expr))
	s.check(err)
	return n
}

// operands is the environment of one arithmetic expression.
type operands struct {
	environment
	text int
}

func (o *operands) Get(name string) expand.Variable {
	v := o.environment.Get(name)
	if name != "IFS" {
		o.admit(v.Str)
	}
	return v
}

func (o *operands) admit(text string) {
	o.shell.p.Work(16 * len(text))
	if o.text += len(text); o.text > maxOperandText {
		o.shell.tooDeep()
	}
	if strings.ContainsAny(text, "$`[") {
		o.shell.fail("arithmetic syntax error")
	}
}

// expand returns a copy of expr in which all words are literal.
func (o *operands) expand(expr syntax.ArithmExpr) syntax.ArithmExpr {
	switch e := expr.(type) {
	case *syntax.BinaryArithm:
		return &syntax.BinaryArithm{Op: e.Op, X: o.expand(e.X), Y: o.expand(e.Y)}
	case *syntax.UnaryArithm:
		return &syntax.UnaryArithm{Op: e.Op, Post: e.Post, X: o.expand(e.X)}
	case *syntax.ParenArithm:
		return o.expand(e.X)
	case *syntax.Word:
		text := o.shell.literal(e)
		o.admit(text)
		return &syntax.Word{Parts: []syntax.WordPart{&syntax.Lit{Value: text}}}
	}
	o.shell.fail("arithmetic syntax error")
	return nil
}
