package textmask

import (
	"encoding/base64"
	"slices"
	"strings"
	"unicode/utf8"
)

// shortestEncoded is the length below which a word decodes to a value by chance.
const shortestEncoded = 10

// FindEncoded returns each text in base64 that contains a value, as that of basic authentication does.
func (m *Matcher) FindEncoded(text string) (found []Match) {
	for start := 0; start < len(text) && m.used; {
		end := start
		for end < len(text) && (IsAlphanumeric(text[end]) || text[end] == '+' || text[end] == '/') {
			end++
		}
		if inside := m.findDecoded(text[start:end]); len(inside) > 0 {
			end = len(text) - len(strings.TrimLeft(text[end:], "="))
			found = append(found, Match{inside[0].Entry, start, end})
		}
		start = max(end, start+1)
	}
	return found
}

func (m *Matcher) findDecoded(word string) []Match {
	if len(word) < shortestEncoded {
		return nil
	}
	plain, err := base64.RawStdEncoding.DecodeString(word)
	if err != nil || !utf8.Valid(plain) {
		return nil
	}
	return slices.DeleteFunc(append(m.Find(string(plain)), m.FindEscaped(string(plain))...), Match.isKept)
}
