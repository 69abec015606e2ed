package tables

import (
	"iter"
	"strings"
)

// tokens yields the words and quoted texts of anyone's SQL with their offsets. It skips comments and punctuation.
func tokens(sql string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for at := 0; at < len(sql); {
			n, isToken := tokenLength(sql[at:])
			if isToken && !yield(at, sql[at:at+n]) {
				return
			}
			at += n
		}
	}
}

func tokenLength(text string) (n int, isToken bool) {
	through := func(start int, end string) int {
		_, rest, _ := strings.Cut(text[start:], end)
		return len(text) - len(rest)
	}
	switch c := text[0]; {
	case strings.HasPrefix(text, "--"):
		return through(2, "\n"), false
	case strings.HasPrefix(text, "/*"):
		return through(2, "*/"), false
	case c == '[':
		return through(1, "]"), true
	case c == '\'' || c == '"' || c == '`':
		return through(1, text[:1]), true
	}
	for n < len(text) && text[n] != '.' && (isName(text[n]) || text[n] >= 0x80) {
		n++
	}
	return max(n, 1), n > 0
}

// nameIn returns the name that a token may stand for. SQLite accepts even a string as the name of a table.
func nameIn(token string) string { return strings.ToLower(strings.Trim(token, "'\"`[]")) }
