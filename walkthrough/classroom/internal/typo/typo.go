// Package typo finds the name that a misspelled one was meant to be.
package typo

import "strings"

// maxName is the length of the longest name in Kubernetes. It bounds the work, which is quadratic.
const maxName = 253

// Is reports whether two names differ only in case, or by one edit in five characters.
func Is(a, b string) bool {
	longest := max(len(a), len(b))
	return longest <= maxName && distance(a, b) <= longest/5
}

// Closest returns the first of the names with the fewest edits, or "" if word is a typo of none.
func Closest(word string, names []string) (closest string) {
	for _, name := range names {
		if Is(word, name) && (closest == "" || distance(word, name) < distance(word, closest)) {
			closest = name
		}
	}
	return closest
}

// Suggest returns a question to append to an error, or "".
func Suggest(word string, names []string) string {
	if name := Closest(word, names); name != "" {
		return "; did you mean " + name + "?"
	}
	return ""
}

func distance(a, b string) int { return editDistance(strings.ToLower(a), strings.ToLower(b)) }

// editDistance counts insertions, deletions, replacements and swaps of adjacent bytes.
func editDistance(a, b string) int {
	d := make([][]int, len(a)+1)
	for i := range d {
		d[i] = make([]int, len(b)+1)
		for j := range d[i] {
			switch {
			case i == 0 || j == 0:
				d[i][j] = i + j
			case a[i-1] == b[j-1]:
				d[i][j] = d[i-1][j-1]
			case i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1]:
				d[i][j] = 1 + min(d[i-2][j-2], d[i-1][j], d[i][j-1])
			default:
				d[i][j] = 1 + min(d[i-1][j-1], d[i-1][j], d[i][j-1])
			}
		}
	}
	return d[len(a)][len(b)]
}
