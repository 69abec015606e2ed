package endstate

import (
	"slices"
	"strings"
)

// A replacer replaces whole words, the longest first. Unlike strings.Replacer, it leaves 10.0.0.12 alone when it knows
// 10.0.0.1.
type replacer struct {
	words   map[string]string
	lengths []int // of the words, ascending
}

func newReplacer(words map[string]string) *replacer {
	r := &replacer{words: map[string]string{}}
	for word, placeholder := range words {
		r.add(word, placeholder)
	}
	return r
}

func (r *replacer) add(word, placeholder string) {
	if word == "" || placeholder == "" {
		return
	}
	r.words[word] = placeholder
	if i, found := slices.BinarySearch(r.lengths, len(word)); !found {
		r.lengths = slices.Insert(r.lengths, i, len(word))
	}
}

func (r *replacer) replace(text string) string {
	var out strings.Builder
	for i := 0; i < len(text); {
		if word := r.wordAt(text, i); word != "" {
			out.WriteString(r.words[word])
			i += len(word)
		} else {
			out.WriteByte(text[i])
			i++
		}
	}
	return out.String()
}

func (r *replacer) wordAt(text string, start int) string {
	if !isBoundary(text, start) {
		return ""
	}
	for _, length := range slices.Backward(r.lengths) {
		end := start + length
		if end <= len(text) && isBoundary(text, end) && r.words[text[start:end]] != "" {
			return text[start:end]
		}
	}
	return ""
}

func isBoundary(text string, i int) bool {
	return i == 0 || i == len(text) || !isAlphanumeric(text[i-1]) || !isAlphanumeric(text[i])
}

func isAlphanumeric(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9'
}
