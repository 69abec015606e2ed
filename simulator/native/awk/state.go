package awk

import (
	"bufio"
	"regexp"
	"strings"
)

type interpreter struct {
	system            System
	begin, rules, end []statement
	functions         map[string]function
	patterns          map[string]*regexp.Regexp

	globals, locals map[string]*variable
	result          value // of the last return
	status          int

	record   string
	fields   []value
	operands []string      // files and assignments that have not been reached
	reader   *bufio.Reader // nil before the first file
	output   *bufio.Writer
}

// variable is a scalar or an array. Which one is not known before its first use.
type variable struct {
	value    value
	elements map[string]value
}

func newVariable() *variable { return &variable{elements: map[string]value{}} }

func (in *interpreter) variable(name string) *variable {
	if local := in.locals[name]; local != nil {
		return local
	}
	if in.globals[name] == nil {
		in.globals[name] = newVariable()
	}
	return in.globals[name]
}

func (in *interpreter) get(name string) value {
	if name == "NF" {
		return number(len(in.fields))
	}
	return in.variable(name).value
}

func (in *interpreter) set(name string, v value) {
	in.variable(name).value = v
	if name == "NF" {
		in.resize(v.integer())
		in.record = join(in.fields, in.get("OFS"))
	}
}

func (in *interpreter) scalar(name string) place {
	return place{
		get: func() value { return in.get(name) },
		set: func(v value) { in.set(name, v) },
	}
}

// element creates the element, as any mention of it does.
func (in *interpreter) element(array, key string) place {
	elements := in.variable(array).elements
	if _, exists := elements[key]; !exists {
		elements[key] = value{}
	}
	return place{
		get: func() value { return elements[key] },
		set: func(v value) { elements[key] = v },
	}
}

func (in *interpreter) field(i int) place {
	if i < 0 {
		fail("negative field index $%d", i)
	}
	return place{
		get: func() value { return in.getField(i) },
		set: func(v value) { in.setField(i, v) },
	}
}

func (in *interpreter) getField(i int) value {
	switch {
	case i == 0:
		return input(in.record)
	case i > len(in.fields):
		return text("")
	}
	return in.fields[i-1]
}

func (in *interpreter) setField(i int, v value) {
	if i == 0 {
		in.record = v.String()
		in.fields = in.split(in.record, in.get("FS").String())
		return
	}
	in.resize(max(i, len(in.fields)))
	in.fields[i-1] = v
	in.record = join(in.fields, in.get("OFS"))
}

func (in *interpreter) resize(count int) {
	for len(in.fields) < count {
		in.fields = append(in.fields, text(""))
	}
	in.fields = in.fields[:max(count, 0)]
}

func (in *interpreter) split(s, separator string) (fields []value) {
	var parts []string
	switch {
	case s == "":
	case separator == " ":
		parts = strings.FieldsFunc(s, func(r rune) bool { return strings.ContainsRune(" \t\n", r) })
	case len(separator) <= 1:
		parts = strings.Split(s, separator)
	default:
		parts = in.splitAtMatches(s, separator)
	}
	for _, part := range parts {
		fields = append(fields, input(part))
	}
	return fields
}

// splitAtMatches differs from Regexp.Split in that an empty match separates nothing.
func (in *interpreter) splitAtMatches(s, pattern string) (parts []string) {
	start := 0
	for _, at := range in.compile(pattern).FindAllStringIndex(s, -1) {
		if at[0] < at[1] {
			parts = append(parts, s[start:at[0]])
			start = at[1]
		}
	}
	return append(parts, s[start:])
}
