package endstate

import "kuberow/internal/base/textmask"

// newReplacer replaces whole words, the longest first.
func newReplacer(words map[string]string) *textmask.Matcher {
	m := &textmask.Matcher{}
	for word, placeholder := range words {
		addWord(m, word, placeholder)
	}
	return m
}

func addWord(m *textmask.Matcher, word, placeholder string) {
	if placeholder != "" {
		m.Add(textmask.Entry{Value: word, With: placeholder})
	}
}
