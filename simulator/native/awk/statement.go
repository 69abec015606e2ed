package awk

import (
	"maps"
	"slices"
)

// flow is how a statement ended.
type flow int

const (
	normally flow = iota
	byBreak
	byContinue
	byNext
	byReturn
)

type statement func() flow

func simple(action func()) statement {
	return func() flow {
		action()
		return normally
	}
}

func runAll(list []statement) flow {
	for _, run := range list {
		if how := run(); how != normally {
			return how
		}
	}
	return normally
}

func (p *parser) program() {
	p.advance()
	for p.skip("\n", ";"); !p.at(""); p.skip("\n", ";") {
		switch {
		case p.accept("BEGIN"):
			p.begin = append(p.begin, p.block())
		case p.accept("END"):
			p.end = append(p.end, p.block())
		case p.accept("function"):
			p.definition()
		case p.at("{"):
			p.rules = append(p.rules, p.block())
		default:
			p.rules = append(p.rules, p.rule())
		}
	}
}

func (p *parser) definition() {
	name := p.name()
	var parameters []string
	for p.expect("("); !p.accept(")"); p.accept(",") {
		parameters = append(parameters, p.name())
	}
	p.skip("\n")
	p.functions[name] = function{parameters, p.block()}
}

func (p *parser) rule() statement {
	first := p.expression()
	last := constant(boolean(true))
	if p.accept(",") {
		last = p.expression()
	}
	action := simple(func() { p.write(standardOutput, p.record+p.get("ORS").String()) })
	if p.at("{") {
		action = p.block()
	}
	inRange := false
	return func() flow {
		if !inRange && !first.eval().isTrue() {
			return normally
		}
		inRange = !last.eval().isTrue()
		return action()
	}
}

func (p *parser) block() statement {
	var list []statement
	p.expect("{")
	for p.skip("\n", ";"); !p.accept("}"); p.skip("\n", ";") {
		list = append(list, p.statement())
	}
	return func() flow { return runAll(list) }
}

func (p *parser) atEnd() bool { return p.at(";", "\n", "}", ")") }

func (p *parser) optional(fallback value) expression {
	if p.atEnd() {
		return constant(fallback)
	}
	return p.expression()
}

var jumps = map[string]flow{"break": byBreak, "continue": byContinue, "next": byNext}

func (p *parser) statement() statement {
	p.skip("\n")
	switch {
	case p.at("{"):
		return p.block()
	case p.accept("if"):
		return p.conditional()
	case p.accept("while"):
		condition := p.condition()
		return loop(condition, condition, p.statement())
	case p.accept("do"):
		body := p.statement()
		p.skip("\n", ";")
		p.expect("while")
		return loop(constant(boolean(true)), p.condition(), body)
	case p.accept("for"):
		return p.forLoop()
	case p.at("print", "printf"):
		return p.print()
	case p.accept("delete"):
		return p.deletion()
	case p.at("exit", "return"):
		return p.leave()
	case jumps[p.token] != normally:
		how := jumps[p.advance()]
		return func() flow { return how }
	}
	e := p.expressionOrNothing()
	return simple(func() { e.eval() })
}

func (p *parser) expressionOrNothing() expression {
	if p.at(";") {
		return constant(value{})
	}
	return p.expression()
}

func (p *parser) leave() statement {
	exits := p.advance() == "exit"
	result := p.optional(value{})
	return func() flow {
		p.result = result.eval()
		if exits {
			panic(exit{p.result})
		}
		return byReturn
	}
}

func (p *parser) condition() expression {
	p.expect("(")
	return p.group(")")
}

func (p *parser) conditional() statement {
	condition := p.condition()
	yes := p.statement()
	no := simple(func() {})
	p.skip("\n", ";")
	if p.accept("else") {
		no = p.statement()
	}
	return func() flow {
		if condition.eval().isTrue() {
			return yes()
		}
		return no()
	}
}

// iterate runs a loop's body once, and reports whether and how the loop ends.
func iterate(body statement) (how flow, done bool) {
	if how = body(); how == byNext || how == byReturn {
		return how, true
	}
	return normally, how == byBreak
}

func loop(first, again expression, body statement) statement {
	return func() flow {
		for more := first.eval(); more.isTrue(); more = again.eval() {
			if how, done := iterate(body); done {
				return how
			}
		}
		return normally
	}
}

func (p *parser) forLoop() statement {
	p.expect("(")
	ahead := p.lexer
	ahead.advance()
	if ahead.at("in") {
		return p.forEach()
	}
	start := p.optional(value{})
	p.expect(";")
	condition := p.optional(boolean(true))
	p.expect(";")
	step := p.optional(value{})
	p.expect(")")
	testAfter := func(e expression) expression {
		return computed(func() value {
			e.eval()
			return condition.eval()
		})
	}
	return loop(testAfter(start), testAfter(step), p.statement())
}

func (p *parser) forEach() statement {
	name := p.name()
	p.expect("in")
	array := p.name()
	p.expect(")")
	body := p.statement()
	return func() flow {
		keys := slices.Sorted(maps.Keys(p.variable(array).elements))
		slices.SortStableFunc(keys, func(a, b string) int { return compare(input(a), input(b)) })
		for _, key := range keys {
			p.scalar(name).set(text(key))
			if how, done := iterate(body); done {
				return how
			}
		}
		return normally
	}
}

func (p *parser) deletion() statement {
	array := p.name()
	if !p.accept("[") {
		return simple(func() { clear(p.variable(array).elements) })
	}
	key := p.group("]")
	return simple(func() { delete(p.variable(array).elements, key.eval().String()) })
}

func (p *parser) print() statement {
	formatted := p.advance() == "printf"
	list := []expression{p.wholeRecord()}
	if !p.atEnd() && !p.at(">") {
		p.printing = true
		list = p.list()
		p.printing = false
	}
	if len(list) == 1 && list[0].list != nil {
		list = list[0].list
	}
	file := constant(text(standardOutput))
	if p.accept(">") {
		file = p.binary(concatenation)
	}
	return simple(func() {
		values := evalAll(list)
		if formatted {
			p.write(file.eval().String(), sprintf(values))
		} else {
			p.write(file.eval().String(), join(values, p.get("OFS"))+p.get("ORS").String())
		}
	})
}
