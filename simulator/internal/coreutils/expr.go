package coreutils

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// exprOperators is in the order of rising precedence.
var exprOperators = [][]string{
	{"|"}, {"&"}, {"=", "==", "!=", "<", "<=", ">", ">="}, {"+", "-"}, {"*", "/", "%"}, {":"},
}

func expr(c *command) {
	c.failure = 2
	c.limitExpression()
	value := c.exprLevel(0)
	if len(c.args) > 0 {
		c.fatal("syntax error")
	}
	c.println(value)
	c.status = choose(isNull(value), 1, 0)
}

func isNull(value string) bool { return value == "" || value == "0" }

func (c *command) exprLevel(level int) string {
	if level == len(exprOperators) {
		return c.exprPrimary()
	}
	value := c.exprLevel(level + 1)
	for len(c.args) > 0 && slices.Contains(exprOperators[level], c.args[0]) {
		value = c.exprBinary(value, c.shift(), c.exprLevel(level+1))
	}
	return value
}

func (c *command) exprPrimary() string {
	if len(c.args) == 0 {
		c.fatal("syntax error")
	}
	word := c.shift()
	switch word {
	case "(":
		word = c.exprLevel(0)
		if !c.accept(")") {
			c.fatal("syntax error")
		}
	case "quote":
		return c.shift()
	case "length":
		return strconv.Itoa(len(c.exprPrimary()))
	case "match":
		return c.exprBinary(c.exprPrimary(), ":", c.exprPrimary())
	case "index":
		text := c.exprPrimary()
		chars := c.exprPrimary()
		chargeMatch(c.Process, len(chars), len(text))
		return strconv.Itoa(strings.IndexAny(text, chars) + 1)
	case "substr":
		text := c.exprPrimary()
		from, _ := strconv.Atoi(c.exprPrimary())
		length, _ := strconv.Atoi(c.exprPrimary())
		if from < 1 || from > len(text) || length < 1 {
			return ""
		}
		return text[from-1:][:min(length, len(text)-from+1)]
	}
	return word
}

func (c *command) exprBinary(left, op, right string) string {
	a, errA := strconv.Atoi(left)
	b, errB := strconv.Atoi(right)
	numeric := errA == nil && errB == nil
	switch {
	case op == "|":
		return choose(isNull(left), right, left)
	case op == "&":
		return choose(isNull(left) || isNull(right), "0", left)
	case op == ":":
		re := c.compile("^(?:" + c.translate(right, false) + ")")
		match := append(re.on(left).FindStringSubmatch(left), "", "")
		return choose(re.compiled.NumSubexp() > 0, match[1], strconv.Itoa(len(match[0])))
	case strings.ContainsAny(op, "<=>"):
		return choose(holds(op, choose(numeric, cmp.Compare(a, b), cmp.Compare(left, right))), "1", "0")
	case !numeric:
		c.fatal("non-numeric argument")
	case op == "+" || op == "-":
		return strconv.Itoa(a + choose(op == "+", b, -b))
	case op == "*":
		return strconv.Itoa(a * b)
	case b == 0:
		c.fatal("division by zero")
	}
	return strconv.Itoa(choose(op == "/", a/b, a%b))
}
