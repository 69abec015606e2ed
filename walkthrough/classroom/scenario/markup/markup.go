// Package markup reads the text of a scenario: Markdown with some HTML, and with actions such as {{exec}} after code.
//
// That is not CommonMark, because an action follows the closing fence of a block, and fences appear inside HTML. The
// parser therefore cuts a text into code and plain Markdown, and leaves the rest to package screen. No HTML survives.
package markup

import (
	"regexp"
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
	case isShell && prompt.MatchString(strings.TrimSpace(b.Content)):
		return promptedLines(b.Content)
	case isShell || isKubectl:
		return withoutOutput(b.Content)
	}
	return ""
}

var (
	// prompt matches "$ ", "controlplane $ " and "root@node01:~# ".
	prompt = regexp.MustCompile(`^(?:(?:controlplane|node01) ?\$|[\w@.-]+:[~/]\S*[$#]|\$) `)

	// outputStart matches a line that kubectl prints, and that is not a plausible command.
	outputStart = regexp.MustCompile(`^(?:` + strings.Join([]string{
		`[A-Z][A-Z -]+  [A-Z]`, // a table's header
		`[A-Za-z]+:(?: |$)`,    // a field, a warning or an error
		`[a-z][a-z0-9.]*(?:/\S+| "\S+") (?:created|configured|unchanged|deleted|exposed|labeled|patched|scaled)\b`,
		`Error from server|No resources found`,
	}, "|") + `)`)
)

// withoutOutput removes sample output from code without prompts. Output ends at a blank line or a kubectl command.
func withoutOutput(code string) string {
	lines := strings.Split(code, "\n")
	var commands []string
	inOutput := false
	for i, line := range lines {
		endsOutput := line == "" || strings.HasPrefix(line, "kubectl ") || strings.HasPrefix(line, "k ")
		inOutput = outputStart.MatchString(line) || inOutput && !endsOutput
		if inOutput {
			continue
		}
		if mayContinue(line) { // what follows may be data that only looks like output
			commands = append(commands, lines[i:]...)
			break
		}
		commands = append(commands, line)
	}
	return strings.Trim(strings.Join(commands, "\n"), "\n")
}

// mayContinue reports whether a command may extend beyond this line.
func mayContinue(line string) bool {
	openQuote := strings.Count(line, `"`)%2 == 1 || strings.Count(line, "'")%2 == 1
	return openQuote || strings.Contains(line, "<<") || strings.HasSuffix(line, `\`)
}

// promptedLines returns the commands of a transcript, without their output.
func promptedLines(transcript string) string {
	var commands []string
	continued := false
	for line := range strings.SplitSeq(transcript, "\n") {
		if prompt.MatchString(line) || continued {
			commands = append(commands, prompt.ReplaceAllString(line, ""))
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
