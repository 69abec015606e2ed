package recording

import (
	"regexp"
	"strings"

	"kuberow/internal/base/textmask"
)

// Masking has several stages. Each replaces what it recognizes and passes the text in between to the next stage, so
// that no stage sees another's placeholders.
type stage func(text string) string

func replaceKnown(known *textmask.Matcher, text string, next stage) string {
	return textmask.Replace(text, known.Find(text), next)
}

// replaceMatches replaces the last group of each match, or else all of it, unless with returns "".
func replaceMatches(text string, pattern *regexp.Regexp, with func(string) string, next stage) string {
	return replaceAt(text, pattern.FindAllStringSubmatchIndex(text, -1), with, next)
}

func replaceAt(text string, matches [][]int, with func(string) string, next stage) string {
	var out strings.Builder
	done := 0
	for _, m := range matches {
		at := m[len(m)-2:]
		if placeholder := with(text[at[0]:at[1]]); placeholder != "" {
			out.WriteString(next(text[done:at[0]]) + placeholder)
			done = at[1]
		}
	}
	return out.String() + next(text[done:])
}
