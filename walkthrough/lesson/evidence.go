package lesson

// A failed check shows what it saw. A wrong value often differs from the right one only in its whitespace.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kuberow/internal/base/screen"
)

// describeExit reports a command that had the wrong exit status. Its last line usually has the reason.
func describeExit(output string, status int) string {
	output = strings.TrimSpace(output)
	if output == "" {
		return fmt.Sprintf("the check got no output, and the exit status %d", status)
	}
	return "the check got: " + screen.Plain(output[strings.LastIndex(output, "\n")+1:])
}

// describeOutput quotes output that did not match. Of a long one, it keeps both ends.
func describeOutput(output string) string {
	const end = 70
	if runes := []rune(output); len(runes) > 2*end {
		output = string(runes[:end]) + "…" + string(runes[len(runes)-end:])
	}
	return `the check got "` + showWhitespace(strings.ReplaceAll(output, `\`, `\\`)) + `"`
}

// straySpaces matches the spaces that a reader would miss: several in a row, and those at either end of a line.
var straySpaces = regexp.MustCompile(`(?m) {2,}|^ | $`)

// showWhitespace returns one printable line, in which only single spaces between words are left as they are.
func showWhitespace(text string) string {
	dots := func(spaces string) string { return strings.Repeat("·", len(spaces)) }
	return screen.Plain(straySpaces.ReplaceAllStringFunc(text, dots))
}

// wrapWhole is [screen.Wrap], but continues a long word on the next line, because its end may be the mistake.
func wrapWhole(text string, indent, width int) string {
	if width > indent {
		var parts []string
		for word := range strings.FieldsSeq(text) {
			for part := range slices.Chunk([]rune(word), width-indent) {
				parts = append(parts, string(part))
			}
		}
		text = strings.Join(parts, " ")
	}
	return screen.Wrap(text, strings.Repeat(" ", indent), width)
}
