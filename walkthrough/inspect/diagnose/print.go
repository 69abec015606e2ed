package diagnose

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"kuberow/internal/base/screen"
)

const (
	maxWidth       = 100 // longer lines are hard to read
	labelWidth     = 8
	maxOthers      = 5
	maxChanges     = 3
	maxAffectLines = 6
)

// Line is a part of a finding's text. An empty label continues the line before it.
type Line struct {
	Label string `json:"label"`
	Text  string `json:"text"`
}

// Title returns the first line of a finding.
func (f Finding) Title() string { return f.name("") + ": " + f.Symptom.Symptom }

// Lines returns the text below the title.
func (f Finding) Lines() []Line {
	lines := labelled("Cause", f.Cause)
	for _, d := range f.Details {
		lines = append(lines, labelled(d.Topic, d.Lines...)...)
	}
	if f.Since != nil {
		lines = append(lines, labelled("Since", f.Since.describe(f.Namespace)...)...)
	} else if f.NoSince != "" {
		lines = append(lines, Line{"Since", "unknown: " + f.NoSince})
	}
	lines = append(lines, labelled("Check", f.Command)...)
	return append(lines, labelled("Affects", summarize(f.Affects, f.Namespace)...)...)
}

func labelled(label string, texts ...string) (lines []Line) {
	for _, text := range texts {
		lines = append(lines, Line{label, text})
		label = ""
	}
	return lines
}

// name names an object, with its namespace unless that is the one that the reader assumes.
func (s Symptom) name(assumed string) string { return inNamespace(s.Object(), s.Namespace, assumed) }

func inNamespace(object, namespace, assumed string) string {
	if namespace == "" || namespace == assumed || assumed == "" && namespace == "default" {
		return object
	}
	return object + " in " + namespace
}

func (w Write) describe(namespace string) []string {
	when := fmt.Sprintf("revision %d, %s ago", w.Revision, span(w.AgeSeconds))
	if w.Author != "" {
		when += ", by " + w.Author
	}
	if w.AfterGap {
		when += ", or in the recording's gap before it; the author is unknown"
	}
	if !w.Certain {
		when = "likely " + when
	}
	lines := append([]string{when}, w.describeChanges(namespace)...)
	if len(w.Others) == 0 {
		return lines
	}
	return append(lines, "other "+notRuledOut(w.Others))
}

func notRuledOut(revisions []int64) string {
	var others []string
	for _, revision := range revisions[max(0, len(revisions)-maxOthers):] {
		others = append(others, fmt.Sprint(revision))
	}
	if len(revisions) > maxOthers {
		others = append(others, "and earlier ones")
	}
	return "revisions that are not ruled out: " + strings.Join(others, ", ")
}

func (w Write) describeChanges(namespace string) (lines []string) {
	object := inNamespace(w.Object, w.Namespace, namespace)
	if len(w.Changes) == 0 {
		return append(lines, object+" was "+w.Action)
	}
	for _, c := range w.Changes[:min(len(w.Changes), maxChanges)] {
		lines = append(lines, object+": "+c.String())
	}
	if more := len(w.Changes) - maxChanges; more > 0 {
		lines = append(lines, "and "+screen.Count(more, "more field"))
	}
	return lines
}

// String describes a change. The fields of a pod template are relative to the pod's spec.
func (c Change) String() string {
	field := strings.TrimPrefix(c.Field, "spec.template.spec.")
	switch {
	case field == "metadata.deletionTimestamp":
		return "its deletion was requested"
	case c.Was != "" && c.Now != "":
		return fmt.Sprintf("%s was changed from %s to %s", field, c.Was, c.Now)
	case c.Now != "":
		return fmt.Sprintf("%s was set to %s", field, c.Now)
	}
	return field + " was " + c.Action
}

func span(seconds int64) string {
	switch {
	case seconds < 120:
		return screen.Count(seconds, "second")
	case seconds < 2*3600:
		return screen.Count(seconds/60, "minute")
	case seconds < 48*3600:
		return screen.Count(seconds/3600, "hour")
	}
	return screen.Count(seconds/(24*3600), "day")
}

// summarize returns one line for the objects that have the same kind and symptom.
func summarize(symptoms []Symptom, namespace string) (lines []string) {
	var firsts []Symptom
	counts := map[[2]string]int{}
	for _, s := range symptoms {
		alike := [2]string{s.Kind, s.Symptom}
		if counts[alike] == 0 {
			firsts = append(firsts, s)
		}
		counts[alike]++
	}
	for _, s := range firsts {
		who := s.name(namespace)
		if more := counts[[2]string{s.Kind, s.Symptom}] - 1; more > 0 {
			who += fmt.Sprintf(" and %d more", more)
		}
		lines = append(lines, who+": "+s.Symptom)
	}
	if len(lines) > maxAffectLines {
		return append(lines[:maxAffectLines-1], "and others, which -o json lists")
	}
	return lines
}

// Text returns a report as the command prints it.
func (r *Report) Text(on screen.Screen) string {
	var paragraphs []string
	for _, f := range r.Findings {
		title := on.Paint(screen.Strong, screen.Plain(f.Title()))
		paragraphs = append(paragraphs, title+"\n"+layOut(f.Lines(), on))
	}
	if len(r.Findings) == 0 {
		paragraphs = append(paragraphs, r.verdict()+"\n")
	}
	for _, note := range r.Notes() {
		paragraphs = append(paragraphs, list(note.Topic+":", note.Lines, on))
	}
	return strings.Join(paragraphs, "\n")
}

// Notes returns the lists that follow the findings.
func (r *Report) Notes() []Detail {
	unchecked := r.Unchecked
	if len(r.Findings) > 0 { // there is no all-clear to qualify, and most servers do not record
		unchecked = slices.DeleteFunc(slices.Clone(unchecked), func(note string) bool { return note == unrecorded })
	}
	return slices.DeleteFunc([]Detail{
		{"Blocked or failing work", causesOf(r.stallsWith(blockedWork))},
		{"Paused or skipping work", causesOf(r.stallsWith(pausedWork))},
		{"Possibly misconfigured, with no sign of a failure", causesOf(r.Guesses)},
		{"Not ready or being deleted, with no known cause yet", summarize(r.Waiting, "")},
		{"Not checked", unchecked},
	}, func(note Detail) bool { return len(note.Lines) == 0 })
}

func causesOf(notes []Finding) (lines []string) {
	for _, f := range notes {
		lines = append(lines, f.name("")+": "+f.Cause)
	}
	return lines
}

// IsAllClear reports whether there is nothing to say, except that requests are not recorded.
func (r *Report) IsAllClear() bool {
	return len(r.Findings)+len(r.Guesses)+len(r.Stalls) == 0 && r.verdict() == allClear
}

const allClear = "No problems found."

func (r *Report) verdict() string {
	switch {
	case len(r.stallsWith(blockedWork)) > 0:
		return "No problems found, except for the blocked or failing work below."
	case slices.ContainsFunc(r.Unchecked, func(note string) bool { return note != unrecorded }):
		return "No problems found in what could be checked."
	case len(r.Waiting) > 0:
		return "No problems found so far."
	}
	return allClear
}

func layOut(lines []Line, on screen.Screen) string {
	var text strings.Builder
	for _, line := range lines {
		label := fmt.Sprintf("  %-*s", labelWidth, line.Label)
		if line.Label == "Check" || line.Label == "Run" { // a command stays on one line, so that it can be copied
			text.WriteString(label + on.Paint(screen.Typed, screen.Plain(line.Text)) + "\n")
		} else {
			text.WriteString(hang(label, line.Text, on.Width))
		}
	}
	return text.String()
}

func list(title string, items []string, on screen.Screen) string {
	var text strings.Builder
	text.WriteString(title + "\n")
	for _, item := range items {
		text.WriteString(hang("  ", item, on.Width))
	}
	return text.String()
}

// hang wraps text to the right of a label, and cuts no word. Without a terminal, the width is 0 and nothing wraps.
func hang(label, text string, width int) string {
	var lines strings.Builder
	line := label
	for i, word := range strings.Fields(text) {
		word = screen.Plain(word)
		isFull := width > 0 && utf8.RuneCountInString(line+" "+word) > min(width, maxWidth)
		switch {
		case i == 0:
			line += word
		case isFull:
			lines.WriteString(line + "\n")
			line = strings.Repeat(" ", len(label)) + word
		default:
			line += " " + word
		}
	}
	return lines.String() + line + "\n"
}
