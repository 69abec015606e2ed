// Package markup reads the text of a scenario: Markdown with some HTML, and with actions such as {{exec}} after code.
//
// That is not CommonMark, because an action follows the closing fence of a block, and fences appear inside HTML. The
// parser therefore cuts a text into code and plain Markdown, and leaves the rest to package screen. No HTML survives.
package markup

import (
	"slices"
	"strings"
)

// Text is a parsed file.
type Text struct {
	Blocks   []Block // in the order of the file, including the hidden ones
	Sections []*Section
}

// Section is a <details> element, which is hidden until the student asks for it.
type Section struct {
	Summary  string
	Solution bool // otherwise it is a hint
}

// Kind is the type of a Block.
type Kind int

// The kinds of block.
const (
	Prose       Kind = iota // Markdown without HTML
	Code                    // a fenced block or a <pre> element
	InlineCode              // repeats a code span of the preceding prose that has an action
	Placeholder             // where a section starts
)

// Block is a part of a Text.
type Block struct {
	Kind     Kind
	Content  string
	Language string
	Action   string   // exec, copy or empty
	In       *Section // nil if it is always visible
}

// Command returns what a block asks the student to run, or "".
func (b Block) Command() string {
	isShell := slices.Contains([]string{"sh", "bash", "shell", "console"}, b.Language)
	firstWord, _, _ := strings.Cut(strings.TrimSpace(b.Content), " ")
	isKubectl := firstWord == "kubectl" || firstWord == "k"
	isManifest := strings.Contains("\n"+b.Content, "\napiVersion:") && !strings.Contains(b.Content, "<<")
	switch {
	case b.Kind != Code && b.Kind != InlineCode:
		return ""
	case b.Action == "exec":
		return b.Content
	case isManifest: // authors label YAML as bash
		return ""
	case isShell && firstWord == "$":
		return promptedLines(b.Content)
	case isShell || isKubectl:
		return b.Content
	}
	return ""
}

// promptedLines returns the commands of a transcript, without their output.
func promptedLines(transcript string) string {
	var commands []string
	continued := false
	for line := range strings.SplitSeq(transcript, "\n") {
		if command, prompted := strings.CutPrefix(line, "$ "); prompted || continued {
			commands = append(commands, command)
			continued = strings.HasSuffix(line, `\`)
		}
	}
	return strings.Join(commands, "\n")
}

// Hints returns the sections that are not solutions.
func (t Text) Hints() []*Section {
	return slices.DeleteFunc(slices.Clone(t.Sections), func(s *Section) bool { return s.Solution })
}

// Solutions returns the other sections.
func (t Text) Solutions() []*Section {
	return slices.DeleteFunc(slices.Clone(t.Sections), func(s *Section) bool { return !s.Solution })
}

// Commands returns what a student runs who follows the text. Hints count only if there is no solution.
func (t Text) Commands() (commands []string) {
	hasSolution := len(t.Solutions()) > 0
	for _, b := range t.Blocks {
		superseded := hasSolution && b.In != nil && !b.In.Solution
		if command := b.Command(); command != "" && !superseded {
			commands = append(commands, command)
		}
	}
	return commands
}
