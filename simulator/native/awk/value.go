package awk

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
)

type kind int

const (
	unset kind = iota
	numberKind
	textKind
	numericText // input that looks like a number, and is compared as one
)

type value struct {
	kind kind
	n    float64
	s    string
}

var leadingNumber = regexp.MustCompile(`^[-+]?` + numberSyntax)

func number[N int | float64](n N) value { return value{kind: numberKind, n: float64(n)} }
func text(s string) value               { return value{kind: textKind, s: s} }

func boolean(b bool) value {
	if b {
		return number(1)
	}
	return number(0)
}

func input(s string) value {
	if trimmed := strings.TrimSpace(s); trimmed != "" && leadingNumber.FindString(trimmed) == trimmed {
		return value{kind: numericText, n: text(s).number(), s: s}
	}
	return text(s)
}

func (v value) number() float64 {
	if v.kind != textKind {
		return v.n
	}
	n, _ := strconv.ParseFloat(leadingNumber.FindString(strings.TrimSpace(v.s)), 64) // other text is zero
	return n
}

func (v value) integer() int { return int(max(min(v.number(), math.MaxInt32), math.MinInt32)) }

func (v value) String() string {
	switch {
	case v.kind != numberKind:
		return v.s
	case v.n == math.Trunc(v.n) && math.Abs(v.n) < 1e18:
		return strconv.FormatInt(int64(v.n), 10)
	}
	return fmt.Sprintf("%.6g", v.n)
}

func (v value) isTrue() bool {
	if v.kind == textKind {
		return v.s != ""
	}
	return v.n != 0
}

func compare(a, b value) int {
	if a.kind == textKind || b.kind == textKind {
		return cmp.Compare(a.String(), b.String())
	}
	return cmp.Compare(a.n, b.n)
}

// operate applies a binary operator. The empty one concatenates.
func operate(operator string, a, b value) value {
	switch operator {
	case "":
		return text(a.String() + b.String())
	case "==", "!=":
		return boolean((compare(a, b) == 0) == (operator == "=="))
	case "<", ">=":
		return boolean((compare(a, b) < 0) == (operator == "<"))
	case ">", "<=":
		return boolean((compare(a, b) > 0) == (operator == ">"))
	case "+":
		return number(a.number() + b.number())
	case "-":
		return number(a.number() - b.number())
	case "*":
		return number(a.number() * b.number())
	case "^":
		return number(math.Pow(a.number(), b.number()))
	}
	if b.number() == 0 {
		fail("division by zero")
	}
	if operator == "%" {
		return number(math.Mod(a.number(), b.number()))
	}
	return number(a.number() / b.number())
}

var conversion = regexp.MustCompile(`%[-+ #0]*\d*(\.\d*)?.`)

// sprintf takes the format from the first value.
func sprintf(values []value) string {
	return conversion.ReplaceAllStringFunc(values[0].String(), func(spec string) string {
		if spec == "%%" {
			return "%"
		}
		if values = values[1:]; len(values) == 0 {
			fail("not enough arguments for %s", spec)
		}
		return convert(spec, values[0])
	})
}

func convert(spec string, v value) string {
	flags := spec[:len(spec)-1]
	switch verb := spec[len(flags):]; verb {
	case "s":
		return fmt.Sprintf(spec, v.String())
	case "d", "i":
		return fmt.Sprintf(flags+"d", int64(v.number()))
	case "o", "x", "X":
		return fmt.Sprintf(spec, uint64(int64(v.number())))
	case "e", "E", "f", "g", "G":
		if !strings.Contains(flags, ".") {
			flags += ".6"
		}
		return fmt.Sprintf(flags+verb, v.number())
	case "c":
		if v.kind == textKind {
			return fmt.Sprintf(flags+".1s", v.s)
		}
		return fmt.Sprintf(spec, v.integer())
	}
	lack("the format %s", spec)
	return ""
}
