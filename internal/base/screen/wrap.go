package screen

import (
	"strings"
	"unicode/utf8"

	eastasian "golang.org/x/text/width"
)

// Wrap fills lines of a width with the words of a sentence, and begins each with the indent. It shortens a word that
// has more characters than a line has room for. A width of 0 is unlimited.
func Wrap(sentence, indent string, width int) string {
	words := strings.Fields(sentence)
	if len(words) == 0 {
		return ""
	}
	if width > 0 {
		for i, word := range words {
			words[i] = Cut(word, max(width-Columns(indent), 1))
		}
	}
	return strings.Join(Fold(indent+strings.Join(words, " "), indent, "", width), "\n")
}

// Fold breaks a line that is wider than width, and begins the further lines with the indent. It drops only the spaces
// at a break. It breaks at a space if possible, else after one of the ASCII separators, else anywhere. A width of 0 is
// unlimited.
func Fold(line, indent, separators string, width int) (lines []string) {
	for width > 0 {
		end := overflow(line, len(indent), width)
		if end == len(line) {
			break
		}
		if space := strings.LastIndexByte(line[:end+1], ' '); space > len(indent) {
			end = space
		} else if at := strings.LastIndexAny(line[:end], separators); at > len(indent) {
			end = at + 1
		}
		rest := strings.TrimLeft(line[end:], " ")
		line = strings.TrimRight(line[:end], " ")
		if rest == "" {
			break
		}
		lines = append(lines, line)
		line = indent + rest
	}
	return append(lines, line)
}

// overflow returns the offset of the first character that does not fit, or the length of the line. The offset exceeds
// least, so that even the narrowest line takes a character.
func overflow(line string, least, width int) int {
	for i, r := range line {
		if width -= columnsOfRune(r); width < 0 && i > least {
			return i
		}
	}
	return len(line)
}

// Columns returns the width of a text on a terminal, where an East Asian character takes two columns.
func Columns(text string) (n int) {
	for _, r := range text {
		n += columnsOfRune(r)
	}
	return n
}

func columnsOfRune(r rune) int {
	if r < utf8.RuneSelf {
		return 1
	}
	switch eastasian.LookupRune(r).Kind() {
	case eastasian.EastAsianWide, eastasian.EastAsianFullwidth:
		return 2
	default:
		return 1
	}
}
