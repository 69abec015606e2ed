package ripple

// A configuration file or a script is a single field. This file compares its lines.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sergi/go-diff/diffmatchpatch"

	"kuberow/internal/base/fielddiff"
)

const (
	contextLines = 2
	longJSON     = 100 // in bytes; shorter JSON text is easy to compare whole
)

type textLine struct {
	operation diffmatchpatch.Operation
	number    int    // in the new text, or in the old one if the line was removed
	text      string // with its line ending
}

func (l textLine) isChanged() bool { return l.operation != diffmatchpatch.DiffEqual }

func isMultiline(value string) bool { return strings.Contains(strings.TrimSpace(value), "\n") }

// alignLines returns the lines of both values, or nil unless the field is an edited text of several lines.
func (f Field) alignLines() (lines []textLine) {
	if f.Was == "" || f.Now == "" || !isMultiline(f.Was) && !isMultiline(f.Now) {
		return nil
	}
	if !strings.HasSuffix(f.Was, "\n") && !strings.HasSuffix(f.Now, "\n") { // or an appended line would change the last
		f.Was += "\n"
		f.Now += "\n"
	}
	differ := diffmatchpatch.New()
	was, now, texts := differ.DiffLinesToRunes(f.Was, f.Now)
	seen := map[diffmatchpatch.Operation]int{}
	for _, run := range differ.DiffCharsToLines(differ.DiffMainRunes(was, now, false), texts) {
		side := diffmatchpatch.DiffInsert
		if run.Type == diffmatchpatch.DiffDelete {
			side = run.Type
		}
		for text := range strings.Lines(run.Text) {
			seen[run.Type]++
			lines = append(lines, textLine{run.Type, seen[diffmatchpatch.DiffEqual] + seen[side], text})
		}
	}
	return lines
}

var lineSigns = map[diffmatchpatch.Operation]string{diffmatchpatch.DiffDelete: "-", diffmatchpatch.DiffInsert: "+"}

// Lines returns what to show in place of two long values: the changed lines of a text with their context, or the
// changed fields of JSON text. It returns nil if the values are best shown whole.
func (f Field) Lines() (shown []string) {
	lines := f.alignLines()
	if lines == nil {
		return f.embeddedFields()
	}
	width := len(fmt.Sprint(len(lines)))
	last := -1
	for i, l := range lines {
		near := lines[max(i-contextLines, 0):min(i+contextLines+1, len(lines))]
		if !slices.ContainsFunc(near, textLine.isChanged) {
			continue
		}
		if shown != nil && last < i-1 {
			shown = append(shown, fmt.Sprintf("  %*s", width, "⋮"))
		}
		last = i
		shown = append(shown, fmt.Sprintf("%1s %*d  %s", lineSigns[l.operation], width, l.number, l.visibleText()))
	}
	return shown
}

// visibleText names the differences at the end of a line that a reader could not see.
func (l textLine) visibleText() string {
	text, terminated := strings.CutSuffix(l.text, "\n")
	text, isCRLF := strings.CutSuffix(text, "\r")
	if !l.isChanged() {
		return text
	}
	if text != strings.TrimRight(text, " \t") {
		text += "(trailing space)"
	}
	if !terminated {
		text += " (no newline)"
	} else if isCRLF {
		text += " (CRLF)"
	}
	return text
}

// embeddedFields compares JSON text, such as the annotation in which kubectl apply repeats the whole object.
func (f Field) embeddedFields() (shown []string) {
	for _, text := range []string{f.Was, f.Now} {
		if _, isObject := fielddiff.Decode([]byte(text)).(map[string]any); !isObject || len(text) < longJSON {
			return nil
		}
	}
	for _, inner := range compareJSON(&lazyValue{text: []byte(f.Was)}, &lazyValue{text: []byte(f.Now)}) {
		if strings.HasSuffix(f.Path, "/last-applied-configuration]") && inner.alignLines() != nil {
			shown = append(shown, inner.Path+" "+inner.editedLine()) // the field itself has the lines
			continue
		}
		shown = append(shown, inner.format()...)
	}
	return shown
}

// format returns the field's path with its values.
func (f Field) format() []string {
	lines := f.Lines()
	if lines == nil {
		sized := f.withSizes()
		return []string{f.Path + ": " + orNone(sized.Was) + " → " + orNone(sized.Now)}
	}
	shown := []string{f.Path + ":"}
	for _, line := range lines {
		shown = append(shown, "  "+withSizes(line, "byte"))
	}
	return shown
}

// longestLine keeps a long line out of a summary.
const longestLine = 30

// editedLine summarizes an edit of a text, and quotes the line if there is only one.
func (f Field) editedLine() string {
	changed := slices.DeleteFunc(f.alignLines(), func(l textLine) bool { return !l.isChanged() })
	if len(changed) == 0 {
		return "changed"
	}
	first := changed[0]
	last := changed[len(changed)-1]
	was := strings.TrimSpace(first.text)
	now := strings.TrimSpace(last.text)
	switch {
	case len(changed) == 1 && now != "":
		return fmt.Sprintf("line %d: %s %s", first.number, lineSigns[first.operation], excerpt(now, "", longestLine))
	case len(changed) == 2 && first.number == last.number && was != now:
		return fmt.Sprintf("line %d: %s → %s",
			first.number, excerpt(was, now, longestLine), excerpt(now, was, longestLine))
	}
	return "changed"
}
