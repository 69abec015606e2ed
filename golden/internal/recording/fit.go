package recording

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textmask"
)

// A filling is what a run put in the holes of a recorded line.
type filling struct {
	pattern varying.Pattern
	values  []string
}

// fit reports whether a line of a run has the form that a recorded line demands.
func fit(want, got line) (f filling, ok bool) {
	if want.key == "" {
		want.text = withoutColumns(want.text)
		got.text = withoutColumns(got.text)
		got.raw = withoutColumns(got.raw)
	}
	key, ok := fitKey(want.key, got.key)
	if !ok {
		return f, false
	}
	value, ok := fitValue(want, got)
	if !ok {
		return f, false
	}
	parts, ok := fitParts(want.parts, got)
	f.pattern = key.pattern + value.pattern + want.parts
	f.values = slices.Concat(key.values, value.values, each(parts, got.masker.secret)) // as in Secrets of their own
	return f, ok
}

func fits(want, got line) bool {
	_, ok := fit(want, got)
	return ok
}

// typeOf returns the placeholder for any value of a line's type.
func typeOf(l line) string {
	switch {
	case !l.typed:
		return varying.Varies
	case l.text == "true" || l.text == "false":
		return anyBoolean
	case l.text == "null" || l.text == "{}" || l.text == "[]":
		return l.text
	}
	return anyNumber
}

func fitValue(want, got line) (filling, bool) {
	if want.text == varying.Optional || want.typed && want.text == typeOf(got) {
		return filling{}, true
	}
	if want.typed != got.typed {
		return filling{}, false
	}
	if f, ok := fitText(want.text, got.text); ok || got.raw == "" || got.raw == got.text {
		return f, ok
	}
	return fitText(want.text, escape(got.raw)) // in this run, a constant may equal something that the cluster chose
}

func fitText(want, got string) (filling, bool) {
	want = varying.MaskStoredHashes(want, got)
	pattern := varying.Pattern(hard(want))
	values, ok := pattern.Match(hard(got))
	if !ok && (string(pattern) != want || hard(got) != got) {
		pattern = varying.Pattern(asConstants(want, got))
		values, ok = pattern.Match(asConstants(got, want))
	}
	return filling{pattern, values}, ok
}

// asConstants is like hard, but restores the values that the other text has as constants.
func asConstants(text, other string) string {
	constants := hard(other)
	return softPlaceholder().ReplaceAllStringFunc(text, func(placeholder string) string {
		value := softPlaceholder().FindStringSubmatch(placeholder)[2]
		var word textmask.Matcher
		word.Add(textmask.Entry{Value: value})
		if word.Replace(constants) != constants {
			return value
		}
		return hard(placeholder)
	})
}

// A secret that varies in part, such as a URL with a random password, has the length and hash of each constant part.
var hashedPart = lazyregexp.New(`^<hashed (\d{1,9}) ([0-9a-f]+)>$`)

func (m *masker) hashPart(text string) string {
	if text == "" {
		return ""
	}
	return fmt.Sprintf("<hashed %d %s>", len(text), m.partHash(text))
}

// fitParts returns the holes' values.
func fitParts(parts varying.Pattern, got line) (values []string, ok bool) {
	if parts == "" {
		return nil, true
	}
	literals, holes := parts.Split()
	rest := got.raw
	for i, literal := range literals {
		m := hashedPart().FindStringSubmatch(literal)
		if m == nil {
			continue
		}
		length, _ := strconv.Atoi(m[1]) // it has few digits
		for len(rest) >= length && rest != "" && got.masker.partHash(rest[:length]) != m[2] {
			rest = rest[1:]
		}
		if len(rest) < length {
			return nil, false
		}
		literals[i] = rest[:length]
		rest = rest[length:]
	}
	return varying.Join(literals, holes).Match(got.raw)
}

// fitsStatus accepts any of the recorded alternatives.
func fitsStatus(want, got string) bool {
	code, _, _ := strings.Cut(got, " ")
	return slices.Contains(strings.Fields(want), code)
}
