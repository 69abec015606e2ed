package recording

import (
	"fmt"
	"strings"

	"kuberow/golden/internal/script"
)

// command adds a step, with as many further lines as its shell would read. Before format 7, it has only the first.
func (p *parser) command(mark, first string) error {
	s := &Step{Line: p.number, Command: first, Setup: mark == "!", prose: p.prose}
	p.file.Steps = append(p.file.Steps, s)
	p.step = s
	p.prose = nil
	p.request = nil
	if p.format < OneShellFormat {
		return nil
	}
	var lines []string
	_, err := script.Extent(func() (string, bool) {
		i := s.Line - 1 + len(lines)
		if i == len(p.lines) {
			return "", false
		}
		text := strings.TrimSuffix(p.lines[i], "\r")
		if i < s.Line {
			_, text, _ = strings.Cut(text, " ")
		}
		lines = append(lines, text)
		return withMadeUpSecrets(text), true
	})
	if err != nil {
		return fmt.Errorf("the command is incomplete, or not valid in a shell: %w", err)
	}
	if len(lines) > 1 {
		s.Command = strings.Join(lines, "\n")
		p.number += len(lines) - 1
	}
	return nil
}

// CheckQuotes returns an error if two stray quotes seem to have joined commands that have no recorded result yet.
func (f *File) CheckQuotes() error {
	for _, s := range f.Steps {
		if !s.isEmpty() {
			continue
		}
		if n := script.QuotedLine(s.Runnable(), "$ ", "! "); n > 0 {
			return fmt.Errorf("line %d looks like a command, but is inside a quoted string of the command on line %d; "+
				"close or escape the quote, or use a here-document if the line is meant as text", s.Line+n, s.Line)
		}
	}
	return nil
}

// Title returns the command's first line, for messages.
func (s *Step) Title() string {
	if first, _, isContinued := strings.Cut(s.Command, "\n"); isContinued {
		return strings.TrimRight(first, ` \`) + " ..."
	}
	return s.Command
}
