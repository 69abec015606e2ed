package tables

import (
	"bytes"
	"slices"
	"strings"
)

// The views are written with -> and ->>, which read well, and installed without them: SQLite has these operators since
// 3.38, and one view that an older sqlite3 cannot parse closes the whole file to it, tables included. Both become
// json_extract. -> gives JSON, json_extract the value: for objects and arrays, of which alone the views ask by ->, that is the same.
//
//	o.value ->> '$.spec.nodeName'   json_extract(o.value, '$.spec.nodeName')

// extract replaces the operators of an SQL text, from left to right.
func extract(sql string) string {
	out := make([]byte, 0, 2*len(sql))
	for {
		before, after, found := strings.Cut(sql, "->")
		if out = append(out, before...); !found {
			return string(out)
		}
		after = strings.TrimPrefix(strings.TrimPrefix(after, ">"), " ")
		out = bytes.TrimRight(out, " ")
		end := operandAfter(after)
		out = slices.Insert(out, operandBefore(out), []byte("json_extract(")...)
		path := extract(after[:end])
		if len(path) > 2 && path[0] == '\'' && isName(path[1]) { // the operators also take a bare label, but json_extract does not
			path = "'$." + path[1:]
		}
		out, sql = append(out, ", "+path+")"...), after[end:]
	}
}

// operandBefore finds where the operand begins that ends a text: a column, or something in parentheses with the name of a function before it.
func operandBefore(s []byte) int {
	i := len(s)
	if i > 0 && s[i-1] == ')' {
		for depth, quoted := 0, false; i > 0; {
			i--
			switch c := s[i]; {
			case c == '\'':
				quoted = !quoted
			case quoted:
			case c == ')':
				depth++
			case c == '(':
				depth--
			}
			if depth == 0 && !quoted {
				break
			}
		}
	}
	for i > 0 && isName(s[i-1]) {
		i--
	}
	return i
}

// operandAfter finds where the operand ends that begins a text: a string, a column, or something in parentheses.
func operandAfter(s string) int {
	if s[0] == '\'' {
		return strings.IndexByte(s[1:], '\'') + 2
	}
	i := 0
	for depth := 0; i < len(s) && (depth > 0 || isName(s[i]) || s[i] == '('); i++ {
		switch s[i] {
		case '(':
			depth++
		case ')':
			depth--
		}
	}
	return i
}

func isName(c byte) bool {
	return c == '_' || c == '.' || '0' <= c && c <= '9' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
}
