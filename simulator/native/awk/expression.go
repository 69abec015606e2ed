package awk

import (
	"slices"
	"strings"
)

// parser compiles a program into closures over its interpreter.
type parser struct {
	lexer
	*interpreter
	printing bool // > is a redirection
}

type expression struct {
	eval    func() value
	place   func() place // nil unless it can be assigned to
	name    string       // set for a plain variable, which may be an array
	pattern *string      // set for /text/
	list    []expression // set for (a, b)
}

// place is a variable, field or element whose subscript has been evaluated.
type place struct {
	get func() value
	set func(value)
}

func computed(eval func() value) expression { return expression{eval: eval} }
func constant(v value) expression           { return computed(func() value { return v }) }

func stored(locate func() place) expression {
	return expression{place: locate, eval: func() value { return locate().get() }}
}

// regexpText evaluates an expression where a regular expression is expected.
func (e expression) regexpText() string {
	if e.pattern != nil {
		return *e.pattern
	}
	return e.eval().String()
}

func evalAll(list []expression) (values []value) {
	for _, e := range list {
		values = append(values, e.eval())
	}
	return values
}

func join(values []value, separator value) string {
	var parts []string
	for _, v := range values {
		parts = append(parts, v.String())
	}
	return strings.Join(parts, separator.String())
}

func (p *parser) expression() expression {
	condition := p.binary(0)
	if !p.accept("?") {
		return condition
	}
	yes := p.expression()
	p.expect(":")
	no := p.expression()
	return computed(func() value {
		if condition.eval().isTrue() {
			return yes.eval()
		}
		return no.eval()
	})
}

// precedence lists the binary operators from the loosest. Concatenation has no token.
var precedence = [][]string{
	{"||"}, {"&&"}, {"in"}, {"~", "!~"}, {"<", "<=", "==", "!=", ">=", ">"}, {}, {"+", "-"}, {"*", "/", "%"},
}

const concatenation = 5 // in precedence

func (p *parser) binary(level int) expression {
	if level == len(precedence) {
		return p.unary()
	}
	left := p.binary(level + 1)
	for {
		switch {
		case level == concatenation && p.atOperand():
			left = p.combine("", left, p.binary(level+1))
		case !p.at(precedence[level]...), p.printing && p.at(">"):
			return left
		case p.accept("in"):
			left = p.membership(left, p.name())
		default:
			operator := p.advance()
			left = p.combine(operator, left, p.binary(level+1))
		}
	}
}

func (p *parser) atOperand() bool {
	return p.atName() || p.atString() || p.atNumber() || p.at("$", "(", "!", "++", "--")
}

func (p *parser) combine(operator string, a, b expression) expression {
	return computed(func() value {
		left := a.eval()
		switch operator {
		case "||":
			return boolean(left.isTrue() || b.eval().isTrue())
		case "&&":
			return boolean(left.isTrue() && b.eval().isTrue())
		case "~", "!~":
			return boolean(p.compile(b.regexpText()).MatchString(left.String()) == (operator == "~"))
		}
		return operate(operator, left, b.eval())
	})
}

func (p *parser) membership(key expression, array string) expression {
	return computed(func() value {
		_, found := p.variable(array).elements[key.eval().String()]
		return boolean(found)
	})
}

func (p *parser) unary() expression {
	if p.accept("!") {
		operand := p.unary()
		return computed(func() value { return boolean(!operand.eval().isTrue()) })
	}
	if p.at("-", "+") {
		sign := p.advance()
		return p.combine(sign, constant(number(0)), p.unary())
	}
	operand := p.primary()
	switch {
	case operand.place == nil:
	case p.at("=", "+=", "-=", "*=", "/=", "%=", "^="):
		operator := p.advance()
		return assignment(operand, operator[:1], p.expression())
	case p.at("++", "--"):
		operand = postIncrement(operand, p.advance()[:1])
	}
	if p.accept("^") {
		return p.combine("^", operand, p.unary())
	}
	return operand
}

func assignment(target expression, operator string, source expression) expression {
	return computed(func() value {
		v := source.eval()
		at := target.place()
		if operator != "=" {
			v = operate(operator, at.get(), v)
		}
		at.set(v)
		return v
	})
}

func postIncrement(target expression, operator string) expression {
	return computed(func() value {
		at := target.place()
		old := number(at.get().number())
		at.set(operate(operator, old, number(1)))
		return old
	})
}

func (p *parser) primary() expression {
	switch {
	case p.atNumber():
		return constant(number(text(p.advance()).number()))
	case p.atString():
		literal := p.advance()
		return constant(text(unescape(literal[1 : len(literal)-1])))
	case p.at("/", "/="):
		pattern := p.regexpLiteral()
		match := p.combine("~", p.wholeRecord(), constant(text(pattern)))
		match.pattern = &pattern
		return match
	case p.accept("$"):
		return p.fieldAt(p.primary())
	case p.at("++", "--"):
		operator := p.advance()
		return assignment(p.target(), operator[:1], constant(number(1)))
	case p.accept("("):
		return p.group(")")
	case p.accept("getline"):
		return p.getline()
	}
	return p.named()
}

func (p *parser) target() expression {
	e := p.primary()
	if e.place == nil {
		p.reject()
	}
	return e
}

// Variables that would change the result in another awk.
var unsupportedVariables = strings.Fields("ARGC ARGV CONVFMT FIELDWIDTHS FPAT IGNORECASE OFMT PROCINFO RT")

func checkVariable(name string) {
	if slices.Contains(unsupportedVariables, name) {
		lack("the variable %s", name)
	}
}

func (p *parser) named() expression {
	called := strings.HasPrefix(p.rest, "(")
	name := p.name()
	checkVariable(name)
	if _, builtin := arities[name]; builtin || called {
		return p.call(name)
	}
	if p.accept("[") {
		key := p.group("]")
		return stored(func() place { return p.element(name, key.eval().String()) })
	}
	e := stored(func() place { return p.scalar(name) })
	e.name = name
	return e
}

func (p *parser) list() []expression {
	list := []expression{p.expression()}
	for p.accept(",") {
		list = append(list, p.expression())
	}
	return list
}

// group parses up to a closing bracket. The value of several expressions is a subscript.
func (p *parser) group(end string) expression {
	outer := p.printing
	p.printing = false
	list := p.list()
	p.printing = outer
	p.expect(end)
	if len(list) == 1 {
		return expression{list: list, eval: list[0].eval}
	}
	return expression{list: list, eval: func() value { return text(join(evalAll(list), p.get("SUBSEP"))) }}
}

func (p *parser) fieldAt(index expression) expression {
	return stored(func() place { return p.field(index.eval().integer()) })
}

func (p *parser) wholeRecord() expression { return p.fieldAt(constant(number(0))) }

func (p *parser) getline() expression {
	target := p.wholeRecord()
	if p.atName() || p.at("$") {
		target = p.target()
	}
	if p.at("<") {
		lack("getline from a file")
	}
	return computed(func() value {
		record, ok := p.nextRecord()
		if ok {
			target.place().set(input(record))
		}
		return boolean(ok)
	})
}
