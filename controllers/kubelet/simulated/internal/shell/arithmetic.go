package shell

import (
	"cmp"
	"fmt"
	"regexp"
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

func quotedWord(text string) *syntax.Word {
	return &syntax.Word{Parts: []syntax.WordPart{&syntax.SglQuoted{Value: text}}}
}

// evaluate expands an expression to text before it parses that, as real shells do. So with an empty n, $n < 1 is an
// error, while n < 1 is true.
func (s *shell) evaluate(expr syntax.ArithmExpr) (int, error) {
	if expr == nil {
		return 0, nil
	}
	env := &operands{environment: environment{s}}
	env.expand(expr)
	return expand.Arithm(&expand.Config{Env: env}, quotedWord(env.source.String()))
}

// operands is the environment of one arithmetic expression.
type operands struct {
	environment
	source strings.Builder // the expression after expansion
	text   int             // bytes admitted
}

func (o *operands) Get(name string) expand.Variable {
	v := o.environment.Get(name)
	if name == "IFS" {
		return v
	}
	if s := o.shell; !v.Set && s.bash && s.has(noUnset) && !o.onlyAssigns(name) {
		s.errorf("%s: unbound variable", name)
		panic(stop{status: 1})
	}
	o.admit(v.Str)
	return v
}

var (
	nameAndEquals = regexp.MustCompile(`(\w+)\s*(=*)`)
	subscripted   = regexp.MustCompile(`(?s)\w.*\[`)
)

// onlyAssigns reports whether a name first occurs before "=". Package expand looks up such a variable too.
func (o *operands) onlyAssigns(name string) bool {
	o.shell.p.Work(16 * o.source.Len())
	for _, match := range nameAndEquals.FindAllStringSubmatch(o.source.String(), -1) {
		if match[1] == name {
			return match[2] == "="
		}
	}
	return false
}

func (o *operands) Set(name string, v expand.Variable) error {
	if o.shell.vars[name].readOnly {
		return fmt.Errorf("%s: is read only", name)
	}
	return o.environment.Set(name, v)
}

func (o *operands) admit(text string) {
	s := o.shell
	s.p.Work(16 * len(text))
	if o.text += len(text); o.text > maxOperandText {
		s.tooDeep()
	}
	if !strings.ContainsAny(text, "$`[") {
		return
	}
	if !s.bash {
		s.fail("arithmetic syntax error")
	}
	// Package expand rejects expansions in a value, but would perform those in a subscript, without the limits.
	if subscripted.MatchString(text) {
		s.p.NotSimulated("the value %q in arithmetic", text)
	}
}

// expand appends expr to the source, with its words expanded.
func (o *operands) expand(expr syntax.ArithmExpr) {
	switch e := expr.(type) {
	case *syntax.BinaryArithm:
		o.expand(e.X)
		o.source.WriteString(" " + e.Op.String() + " ")
		o.expand(e.Y)
	case *syntax.UnaryArithm:
		if e.Post {
			o.expand(e.X)
			o.source.WriteString(e.Op.String())
		} else {
			o.source.WriteString(e.Op.String() + " ")
			o.expand(e.X)
		}
	case *syntax.ParenArithm:
		o.source.WriteString("(")
		o.expand(e.X)
		o.source.WriteString(")")
	case *syntax.Word:
		text := o.shell.literal(e)
		o.admit(text)
		if param, ok := e.Parts[0].(*syntax.ParamExp); ok && !param.Dollar.IsValid() {
			text = "(" + cmp.Or(strings.TrimSpace(text), "0") + ")" // a[i] is a variable, not an expansion
		}
		o.source.WriteString(text)
	default:
		o.shell.fail("arithmetic syntax error")
	}
}
