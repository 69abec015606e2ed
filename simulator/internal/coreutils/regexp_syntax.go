package coreutils

import (
	"regexp"
	"strings"

	"kuberow/simulator/internal/kernel"
)

// translate converts a basic or extended POSIX regular expression to Go's syntax.
func (c *command) translate(expr string, extended bool) string {
	translated, err := translateRegexp(c.Process, expr, extended)
	if err != nil {
		c.fatal("bad regex '%s': %v", expr, err)
	}
	return translated
}

// regexpError is worded as in the C library.
type regexpError string

func (e regexpError) Error() string { return string(e) }

func translateRegexp(p *kernel.Process, expr string, extended bool) (string, error) {
	var out strings.Builder
	for rest, previous := expr, "("; rest != ""; out.WriteString(previous) {
		token := rest[:1]
		rest = rest[1:]
		atStart := previous == "(" || previous == "|"
		switch {
		case token == "[":
			end := bracketEnd(rest)
			if end < 0 {
				return "", regexpError("Unmatched [, [^, [:, [., or [=")
			}
			token = "[" + strings.ReplaceAll(rest[:end], `\`, `\\`)
			rest = rest[end:]
		case token == `\` && rest == "":
			return "", regexpError("Trailing backslash")
		case token == `\`:
			token = translateEscape(p, rest[:1], extended)
			rest = rest[1:]
		case extended:
		case strings.Contains("(){}|+?", token), token == "*" && (atStart || previous == "^"), token == "^" && !atStart,
			token == "$" && rest != "" && !strings.HasPrefix(rest, `\)`) && !strings.HasPrefix(rest, `\|`):
			token = `\` + token
		}
		previous = choose(token == "{" && strings.HasPrefix(rest, ","), "{0", token)
	}
	return out.String(), nil
}

func translateEscape(p *kernel.Process, char string, extended bool) string {
	switch {
	case isDigit(char[0]):
		p.NotSimulated("%s with a back-reference in a pattern", p.Name())
	case char == "<" || char == ">":
		return `\b`
	case char == "`":
		return `\A`
	case char == "'":
		return `\z`
	case char == "s": // Go's \s lacks the vertical tab
		return "[[:space:]]"
	case char == "S":
		return "[^[:space:]]"
	case strings.Contains("wWbB", char):
		return `\` + char
	case !extended && strings.Contains("(){}|+?", char):
		return char
	}
	return regexp.QuoteMeta(char)
}

// bracketEnd returns the length of a bracket expression after its "[", or -1.
func bracketEnd(text string) int {
	rest := strings.TrimPrefix(strings.TrimPrefix(text, "^"), "]")
	for ; rest != ""; rest = rest[1:] {
		if rest[0] == ']' {
			return len(text) - len(rest) + 1
		}
		if strings.HasPrefix(rest, "[:") {
			rest = rest[strings.Index(rest[:min(len(rest), 12)], ":]")+1:]
		}
	}
	return -1
}

// EndsInBracket reports whether the start of a regular expression has an unclosed bracket expression.
func EndsInBracket(expr string) bool {
	for i := 0; i < len(expr); i++ {
		switch expr[i] {
		case '\\':
			i++
		case '[':
			end := bracketEnd(expr[i+1:])
			if end < 0 {
				return true
			}
			i += end
		}
	}
	return false
}
