package varying

import (
	"fmt"
	"slices"
	"strings"
)

// A shape is a statement about a random value, in the words that a file has for it.
const (
	hexadecimal = "is hexadecimal"
	unspaced    = "is printable, without spaces"
	printable   = "is printable"
	lengthRange = "has %d to %d characters"
)

const (
	decimalDigits = "0123456789"
	capitals      = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	tokenAlphabet = decimalDigits + capitals + "abcdefghijklmnopqrstuvwxyz+/=_.-"
)

// Shapes returns what the values of one hole, one per run, reveal about their generator. It claims less than they
// have in common: three values in base64 often lack a "+", and three of any ASCII characters often lack a space.
func Shapes(values []string) (shapes []string) {
	const (
		longest       = 256 // a longer value is a document
		enoughLetters = 8   // about one in 100,000 such sequences stays within a to f
		enoughText    = 30  // about one in 20,000 such ASCII texts stays within tokenAlphabet
	)
	if !Random(values) || len(values[0]) > longest {
		return nil
	}
	all := strings.Join(values, "")
	letters := slices.DeleteFunc([]byte(all), func(c byte) bool { return c < 'a' })
	switch {
	case HasShape(all, hexadecimal) && len(letters) >= enoughLetters:
		shapes = append(shapes, hexadecimal)
	case len(all) < enoughText:
	case strings.Trim(all, tokenAlphabet) == "":
		shapes = append(shapes, unspaced)
	case HasShape(all, printable):
		shapes = append(shapes, printable)
	}
	return append(shapes, lengthShape(values)...)
}

// lengthShape leaves a margin, because a generator may drop leading zeros or punctuation. It skips what may be words
// from a list, whose lengths differ more.
func lengthShape(values []string) []string {
	const shortest = 8
	n := len(values[0])
	all := strings.Join(values, "")
	mayBeWords := !strings.ContainsAny(all, decimalDigits+capitals) || strings.Contains(all, " ")
	if n < shortest || mayBeWords || slices.ContainsFunc(values, func(v string) bool { return len(v) != n }) {
		return nil
	}
	return []string{fmt.Sprintf(lengthRange, n-margin(n), n+margin(n))}
}

func margin(length int) int { return max(3, length/4) }

// HasShape reports whether a result of [Shapes] or [Limit] is true of a value. Any other statement is false.
func HasShape(value, shape string) bool {
	switch shape {
	case hexadecimal:
		return strings.Trim(value, decimalDigits+"abcdef-") == "" // a UUID has hyphens
	case unspaced:
		return HasShape(value, printable) && !strings.Contains(value, " ")
	case printable:
		return !strings.ContainsFunc(value, func(r rune) bool { return r < ' ' || r > '~' })
	}
	if IsLimit(shape) {
		return isWithin(value, shape)
	}
	var from, to int
	_, err := fmt.Sscanf(shape, lengthRange, &from, &to)
	return err == nil && from <= len(value) && len(value) <= to
}
