// Package shellword quotes words for a POSIX shell.
package shellword

import (
	"regexp"
	"strings"
)

var plain = regexp.MustCompile(`^[\w./:=+-]+$`)

// Quote puts a word in quotes, so that a shell takes it literally. Lessons use it for zsh and fish too.
func Quote(word string) string { return "'" + strings.ReplaceAll(word, "'", `'"'"'`) + "'" }

// Join returns a command line, in which only the words that need it are quoted.
func Join(words []string) string {
	var quoted []string
	for _, word := range words {
		if !plain.MatchString(word) {
			word = Quote(word)
		}
		quoted = append(quoted, word)
	}
	return strings.Join(quoted, " ")
}
