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
	expanded := env.expand(expr)
	if env.reshaped { // parsing again grows the stack of each process by kilobytes, so most expressions avoid it
		expanded = quotedWord(env.source.String())
	}
	return expand.Arithm(&expand.Config{Env: env}, expanded)
}

// operands is the environment of one arithmetic expression.
type operands struct {
	environment
	source   strings.Builder // the expression after expansion
	reshaped bool            // a word has expanded to something other than one name or number
	text     int             // bytes admitted
}

func (o *operands) Get(name string) expand.Variable {
	v := o.environment.Get(name)
	if name == "IFS" {
		return v
	}
	if s := o.shell; !v.Set && s.bash && s.has(noUnset) && !o.onlyAssigns(name) {
		s.errorf("%s: unbound variable", name)
		panic(stop{status: s.unsetStatus()})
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

// expand returns a copy of expr in which all words are literal, and appends its text to the source.
func (o *operands) expand(expr syntax.ArithmExpr) syntax.ArithmExpr {
	switch e := expr.(type) {
	case *syntax.BinaryArithm:
		x := o.expand(e.X)
		o.write(e.Op.String())
		return &syntax.BinaryArithm{Op: e.Op, X: x, Y: o.expand(e.Y)}
	case *syntax.UnaryArithm:
		if !e.Post {
			o.write(e.Op.String())
		}
		x := o.expand(e.X)
		if e.Post {
			o.write(e.Op.String())
		}
		return &syntax.UnaryArithm{Op: e.Op, Post: e.Post, X: x}
	case *syntax.ParenArithm:
		o.write("(")
		x := o.expand(e.X)
		o.write(")")
		return x
	case *syntax.Word:
		return o.operand(e, o.shell.literal(e))
	}
	o.shell.fail("arithmetic syntax error")
	return nil
}

// operand records the text to which a word has expanded.
func (o *operands) operand(word *syntax.Word, text string) *syntax.Word {
	o.admit(text)
	if param, ok := word.Parts[0].(*syntax.ParamExp); ok && !param.Dollar.IsValid() {
		text = "(" + cmp.Or(strings.TrimSpace(text), "0") + ")" // a[i] is a variable, not an expansion
	}
	if text == "" || !syntax.ValidName("_"+text) {
		o.reshaped = true
	}
	o.write(text)
	return &syntax.Word{Parts: []syntax.WordPart{&syntax.Lit{Value: text}}}
}

func (o *operands) write(token string) {
	o.source.WriteString(token + " ")
}
