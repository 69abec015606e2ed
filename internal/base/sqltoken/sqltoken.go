// Package sqltoken splits SQL text into words, quoted texts, comments and single punctuation characters.
//
// It accepts any text. A quote or comment that is not closed extends to the end, and a doubled quote is read as two
// adjacent texts. Tokens are substrings of the text, so scanning allocates nothing.
package sqltoken

import (
	"iter"
	"strings"
)

// Cut returns the first token, which may be a comment, and the text after it. The token is empty if there is none.
func Cut(sql string) (token, rest string) {
	const byteOrderMark = "\ufeff" // SQLite treats it as white space
	for sql != "" {
		switch c := sql[0]; {
		case c == ' ' || '\t' <= c && c <= '\r':
			sql = sql[1:]
		case strings.HasPrefix(sql, byteOrderMark):
			sql = sql[len(byteOrderMark):]
		default:
			n := length(sql)
			return sql[:n], sql[n:]
		}
	}
	return "", ""
}

func length(text string) int {
	through := func(start int, end string) int {
		_, rest, _ := strings.Cut(text[start:], end)
		return len(text) - len(rest)
	}
	switch c := text[0]; {
	case strings.HasPrefix(text, "--"):
		line, _, _ := strings.Cut(text, "\n")
		return len(line)
	case strings.HasPrefix(text, "/*"):
		return through(2, "*/")
	case c == '[':
		return through(1, "]")
	case c == '\'' || c == '"' || c == '`':
		return through(1, text[:1])
	}
	n := 0
	for n < len(text) && inWord(text[n]) {
		n++
	}
	return max(n, 1)
}

// inWord reports whether SQLite allows a byte in a keyword or an unquoted name.
func inWord(c byte) bool {
	isLetter := 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
	return isLetter || '0' <= c && c <= '9' || c == '_' || c == '$' || c >= 0x80
}

// IsComment reports whether a token is a comment of either form.
func IsComment(token string) bool {
	return strings.HasPrefix(token, "--") || strings.HasPrefix(token, "/*")
}

// Code yields the tokens other than comments, with their offsets.
func Code(sql string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for token, rest := Cut(sql); token != ""; token, rest = Cut(rest) {
			if !IsComment(token) && !yield(len(sql)-len(rest)-len(token), token) {
				return
			}
		}
	}
}

// Words is [Code] without punctuation.
func Words(sql string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for at, token := range Code(sql) {
			if (len(token) > 1 || inWord(token[0])) && !yield(at, token) {
				return
			}
		}
	}
}

// List returns the tokens of [Code].
func List(sql string) (tokens []string) {
	for _, token := range Code(sql) {
		tokens = append(tokens, token)
	}
	return tokens
}

// Name returns a token in lower case and without its quotes. SQLite accepts even a string as the name of a table.
func Name(token string) string { return strings.ToLower(strings.Trim(token, "'\"`[]")) }

// Names returns the [Name] of each token of [Code].
func Names(sql string) (names []string) {
	for _, token := range Code(sql) {
		names = append(names, Name(token))
	}
	return names
}
