package varying

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// limitPrefix starts a shape that bounds the size of a hole's value.
const limitPrefix = "has at most "

// Limit returns the shape that allows no more words or lines than the values of one hole have. It returns "" for
// binary data, which has neither.
func Limit(values []string) string {
	var words, lines int
	for _, value := range values {
		if !utf8.ValidString(value) {
			return ""
		}
		w, l := measure(value)
		words = max(words, w)
		lines = max(lines, l)
	}
	if mayHaveSpaces(values) {
		return characterLimit(len(values[0]) + margin(len(values[0])))
	}
	return limitPrefix + size(words, lines)
}

func characterLimit(most int) string { return limitPrefix + count(most, "character") }

// mayHaveSpaces recognizes a password with random punctuation. Three of those often lack a space, and the next has one.
func mayHaveSpaces(values []string) bool {
	var punctuation []string
	for _, value := range values {
		if len(value) != len(values[0]) || !HasShape(value, printable) {
			return false
		}
		isCommon := func(c byte) bool { return c == ' ' || strings.IndexByte(tokenAlphabet, c) >= 0 }
		punctuation = append(punctuation, string(slices.DeleteFunc([]byte(value), isCommon)))
	}
	return Random(values) && !Agree(punctuation)
}

// IsLimit reports whether a shape is a result of [Limit].
func IsLimit(shape string) bool { return strings.HasPrefix(shape, limitPrefix) }

// Size describes a value in the terms of a limit, such as "3 words in 2 lines".
func Size(value string) string { return size(measure(value)) }

func size(words, lines int) string {
	if lines <= 1 {
		return count(words, "word")
	}
	return count(words, "word") + " in " + count(lines, "line")
}

func count(n int, unit string) string {
	if n == 1 {
		return "1 " + unit
	}
	return fmt.Sprintf("%d %ss", n, unit)
}

// measure counts a placeholder as one word. So it does a block of base64, because a generated key may have a line more.
func measure(value string) (words, lines int) {
	if strings.ContainsFunc(value, unicode.IsSpace) {
		value = word().ReplaceAllStringFunc(value, func(unit string) string {
			if utf8.RuneCountInString(unit) > 1 {
				return "_"
			}
			return unit
		})
	}
	return len(strings.Fields(value)), 1 + strings.Count(value, "\n")
}

func isWithin(value, limit string) bool {
	var most int
	var unit string
	mostLines := 1
	_, _ = fmt.Sscanf(limit, limitPrefix+"%d %s in %d", &most, &unit, &mostLines) // the lines are optional
	switch strings.TrimSuffix(unit, "s") {
	case "character":
		return len(value) <= most
	case "word":
		words, lines := measure(value)
		return words <= most && lines <= mostLines
	}
	return false
}
