package awk

import (
	"math"
	"regexp"
	"strconv"
	"strings"
)

type function struct {
	parameters []string
	body       statement
}

// arities has the least and greatest number of arguments of each built-in function.
var arities = map[string][2]int{
	"length": {0, 1}, "substr": {2, 3}, "index": {2, 2}, "split": {2, 3}, "sub": {2, 3}, "gsub": {2, 3},
	"match": {2, 2}, "sprintf": {1, math.MaxInt}, "tolower": {1, 1}, "toupper": {1, 1}, "fflush": {0, 1},
	"int": {1, 1}, "sqrt": {1, 1}, "exp": {1, 1}, "log": {1, 1},
	"system": {1, 0}, "close": {1, 0}, // always rejected, and not mistaken for variables before a space
}

var arithmetic = map[string]func(float64) float64{
	"int": math.Trunc, "sqrt": math.Sqrt, "exp": math.Exp, "log": math.Log,
}

func (p *parser) call(name string) expression {
	var args []expression
	if p.accept("(") && !p.accept(")") {
		args = p.group(")").list
	}
	arity, builtin := arities[name]
	if !builtin {
		return computed(func() value { return p.invoke(name, args) })
	}
	if len(args) < arity[0] || len(args) > arity[1] {
		lack("this call of %s", name)
	}
	switch name {
	case "length":
		subject := append(args, p.wholeRecord())[0]
		return computed(func() value {
			return number(len(p.variable(subject.name).elements) + len(subject.eval().String()))
		})
	case "sub", "gsub":
		target := append(args, p.wholeRecord())[2]
		if target.place == nil {
			p.reject()
		}
		return computed(func() value { return p.substitute(name == "gsub", args[0], args[1], target.place()) })
	case "split":
		if args[1].name == "" {
			p.reject()
		}
		return computed(func() value { return p.splitInto(args) })
	case "match":
		return computed(func() value { return p.match(args[0].eval().String(), args[1].regexpText()) })
	}
	return computed(func() value { return calculate(name, evalAll(args)) })
}

func calculate(name string, args []value) value {
	switch name {
	case "substr":
		s := args[0].String()
		start := min(max(args[1].integer()-1, 0), len(s))
		length := append(args, number(len(s)))[2].integer()
		return text(s[start : start+min(max(length, 0), len(s)-start)])
	case "index":
		return number(strings.Index(args[0].String(), args[1].String()) + 1)
	case "sprintf":
		return text(sprintf(args))
	case "tolower":
		return text(strings.ToLower(args[0].String()))
	case "toupper":
		return text(strings.ToUpper(args[0].String()))
	case "fflush": // output is flushed before each wait for input
		return number(0)
	}
	return number(arithmetic[name](args[0].number()))
}

// invoke passes scalars by value and arrays by reference.
func (in *interpreter) invoke(name string, args []expression) value {
	f, defined := in.functions[name]
	if !defined {
		lack("the function %s", name)
	}
	locals := map[string]*variable{}
	for i, parameter := range f.parameters {
		local := newVariable()
		if i < len(args) {
			local.value = args[i].eval()
			if args[i].name != "" {
				local.elements = in.variable(args[i].name).elements
			}
		}
		locals[parameter] = local
	}
	defer func(outer map[string]*variable) { in.locals = outer }(in.locals)
	in.locals = locals
	switch f.body() {
	case byReturn:
		return in.result
	case byNext:
		lack("next in a function")
	}
	return value{}
}

// foreignEscape finds the escapes that Go accepts with another meaning than awk's. \s and \w are as in GNU awk.
var foreignEscape = regexp.MustCompile(`(?s)^(\\.|[^\\])*\\([<>'\x60AbBdDpPQz]|x[89a-fA-F{]|[2-7][0-7]{2})`)

func (in *interpreter) compile(pattern string) *regexp.Regexp {
	if in.patterns[pattern] == nil {
		compiled, err := regexp.Compile("(?s)" + pattern)
		if err != nil || foreignEscape.MatchString(pattern) {
			lack("the regular expression %s", pattern)
		}
		compiled.Longest()
		in.patterns[pattern] = compiled
	}
	return in.patterns[pattern]
}

func (in *interpreter) substitute(all bool, pattern, replacement expression, target place) value {
	count := 0
	with := replacement.eval().String()
	result := in.compile(pattern.regexpText()).ReplaceAllStringFunc(target.get().String(), func(match string) string {
		if count > 0 && !all {
			return match
		}
		count++
		return strings.NewReplacer(`\\`, `\`, `\&`, "&", "&", match).Replace(with)
	})
	if count > 0 {
		target.set(text(result))
	}
	return number(count)
}

func (in *interpreter) match(subject, pattern string) value {
	at := in.compile(pattern).FindStringIndex(subject)
	if at == nil {
		at = []int{-1, -2} // for 0 and -1
	}
	in.set("RSTART", number(at[0]+1))
	in.set("RLENGTH", number(at[1]-at[0]))
	return in.get("RSTART")
}

func (in *interpreter) splitInto(args []expression) value {
	by := append(args[:len(args):len(args)], constant(in.get("FS")))[2]
	separator := by.regexpText()
	if by.pattern != nil {
		separator = "(" + separator + ")" // even a single character is a pattern
	}
	parts := in.split(args[0].eval().String(), separator)
	elements := in.variable(args[1].name).elements
	clear(elements)
	for i, part := range parts {
		elements[strconv.Itoa(i+1)] = part
	}
	return number(len(parts))
}
