package lesson

// A failed check shows what it saw. A wrong value often differs from the right one only in its whitespace.

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"kuberow/internal/base/screen"
)

// describeExit reports a command that had the wrong exit status. Its last line usually has the reason.
func describeExit(output string, status int) string {
	output = strings.TrimSpace(output)
	if output == "" {
		return fmt.Sprintf("the check got no output, and the exit status %d", status)
	}
	if status == 0 && strings.Contains(output, "\n") { // no line of a success is the reason
		return "the check's command succeeded, but must fail"
	}
	last := screen.Plain(output[strings.LastIndex(output, "\n")+1:])
	if cause, traced := strings.CutPrefix(last, "Likely cause: "); traced { // kuberow trace has explained the failure
		return "most likely, " + cause
	}
	return "the check got: " + last
}

// describeOutput quotes the first lines of output that did not match. It shows whitespace only if that is the mistake.
func describeOutput(output string, pattern *regexp.Regexp) string {
	const room = 80
	if pattern.MatchString(strings.Join(strings.Fields(output), " ")) {
		if runes := []rune(output); len(runes) > room {
			output = string(runes[:room/2]) + "…" + string(runes[len(runes)-room/2:])
		}
		return `the check got "` + showWhitespace(output) + `", which has the wrong spaces or line breaks`
	}
	lines := strings.FieldsFunc(strings.TrimSpace(output), func(r rune) bool { return r == '\n' || r == '\r' })
	var quoted []string
	for _, line := range lines {
		if len(strings.Join(quoted, "")) < room {
			quoted = append(quoted, `"`+screen.Cut(screen.Plain(strings.Join(strings.Fields(line), " ")), 2*room)+`"`)
		}
	}
	text := "the check got " + cmp.Or(strings.Join(quoted, ", "), "no output")
	if len(quoted) < len(lines) {
		text += " and more"
	}
	return text
}

// straySpaces matches the spaces that a reader would miss: several in a row, and those at either end of a line.
var straySpaces = regexp.MustCompile(`(?m) {2,}|^ | $`)

// showWhitespace returns one printable line, in which only single spaces between words are left as they are.
func showWhitespace(text string) string {
	dots := func(spaces string) string { return strings.Repeat("·", len(spaces)) }
	return screen.Plain(strings.ReplaceAll(straySpaces.ReplaceAllStringFunc(text, dots), "\n", "↵"))
}

// wrapWhole is [screen.Wrap], but continues a long word on the next line, because its end may be the mistake.
func wrapWhole(text string, indent, width int) string {
	margin := strings.Repeat(" ", indent)
	return strings.Join(screen.Fold(margin+strings.Join(strings.Fields(text), " "), margin, "", width), "\n")
}
