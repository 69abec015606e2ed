package test

import (
	"fmt"
	"slices"
	"strings"
)

// A transcript has the requests and output of kubectl commands for several versions. README.md describes its syntax.
type transcript struct {
	Versions []string // of kubectl, in order; none where it does not matter
	Steps    []*transcriptStep
	Trailer  []string // prose after the last command
}

// transcriptStep is one command with what precedes it.
type transcriptStep struct {
	Prose      []string
	Command    string
	Until      bool // a "!" command: repeat until it succeeds, record nothing
	Recordings map[string]*commandResult
}

const versionsLine = "# kubectl: "

// anyVersion holds the recordings of a file without versions.
const anyVersion = ""

// parseTranscript reads the part of a file before its input files.
func parseTranscript(text string) (*transcript, error) {
	p := transcriptParser{file: &transcript{}}
	for n, line := range strings.Split(strings.TrimRight(text, "\n"), "\n") {
		if err := p.line(line); err != nil {
			return nil, fmt.Errorf("line %d: %w", n+1, err)
		}
	}
	// A command that printed nothing and sent nothing has no lines at all.
	for _, s := range p.file.Steps {
		if len(s.Recordings) == 0 && !s.Until {
			for _, v := range p.file.versions() {
				s.Recordings[v] = &commandResult{}
			}
		}
	}
	p.file.Trailer = p.prose
	return p.file, nil
}

func (f *transcript) versions() []string {
	if len(f.Versions) == 0 {
		return []string{anyVersion}
	}
	return f.Versions
}

// transcriptParser reads a file line by line.
type transcriptParser struct {
	file     *transcript
	prose    []string // since the last command or recording
	step     *transcriptStep
	versions []string // that the lines read now hold for
}

func (p *transcriptParser) line(line string) error {
	if trimmed := strings.TrimRight(line, " \t"); !strings.HasSuffix(trimmed, `\`) { // a shell keeps an escaped space
		line = trimmed
	}
	kind, rest, _ := strings.Cut(line, " ")
	switch {
	case strings.HasPrefix(line, versionsLine):
		p.file.Versions = strings.Fields(line[len(versionsLine):])
	case kind == "$" || kind == "!":
		p.step = &transcriptStep{Prose: p.prose, Command: rest, Until: kind == "!", Recordings: map[string]*commandResult{}}
		p.prose, p.versions = nil, p.file.versions()
		p.file.Steps = append(p.file.Steps, p.step)
	case strings.HasPrefix(line, "[") && strings.HasSuffix(line, "]") && p.step != nil:
		p.versions = strings.Fields(line[1 : len(line)-1])
	case line == "" || line[0] == '#':
		p.prose = append(p.prose, line)
	case kind == ">" || kind == "|" || kind == "?":
		if p.step == nil || p.step.Until || len(p.versions) == 0 {
			return fmt.Errorf("recorded line has no $ command or kubectl version above it: %q", line)
		}
		if strings.Join(p.prose, "") != "" {
			return fmt.Errorf("a comment cannot come between a command and its recorded lines: %q", line)
		}
		p.prose = nil
		return p.step.add(p.versions, line)
	default:
		return fmt.Errorf("expected a line that starts with #, $, !, >, |, ? or [, got %q", line)
	}
	return nil
}

func (s *transcriptStep) add(versions []string, line string) error {
	kind, rest, _ := strings.Cut(line, " ")
	for _, v := range versions {
		r := s.Recordings[v]
		if r == nil {
			r = &commandResult{}
			s.Recordings[v] = r
		}
		switch kind {
		case ">":
			r.Requests = append(r.Requests, line)
		case "|":
			r.Output = append(r.Output, rest)
		case "?":
			if _, err := fmt.Sscanf(rest, "%d", &r.Exit); err != nil {
				return fmt.Errorf("read exit status %q: %w", rest, err)
			}
		}
	}
	return nil
}

// String writes the file as parseTranscript reads it.
func (f *transcript) String() string {
	var b strings.Builder
	if len(f.Versions) > 0 {
		fmt.Fprintln(&b, versionsLine+strings.Join(f.Versions, " "))
	}
	for _, s := range f.Steps {
		for _, line := range s.Prose {
			fmt.Fprintln(&b, line)
		}
		if s.Until {
			fmt.Fprintln(&b, "! "+s.Command)
			continue
		}
		fmt.Fprintln(&b, "$ "+s.Command)
		groups := s.groups(f.versions())
		for _, group := range groups {
			if len(groups) > 1 || len(group) != len(f.versions()) {
				fmt.Fprintf(&b, "[%s]\n", strings.Join(group, " "))
			}
			s.Recordings[group[0]].write(&b)
		}
	}
	for _, line := range f.Trailer {
		fmt.Fprintln(&b, line)
	}
	return b.String()
}

// groups gathers the versions whose recordings agree.
func (s *transcriptStep) groups(versions []string) [][]string {
	var groups [][]string
	for _, v := range versions {
		r := s.Recordings[v]
		if r == nil {
			continue
		}
		i := slices.IndexFunc(groups, func(g []string) bool { return s.Recordings[g[0]].Agrees(r) })
		if i < 0 {
			groups = append(groups, []string{v})
			continue
		}
		groups[i] = append(groups[i], v)
	}
	return groups
}

// Set stores what a version of kubectl did; what already says the same stays as
// it is, so that recording again changes no line without need.
func (f *transcript) Set(s *transcriptStep, version string, r *commandResult) {
	for _, other := range s.Recordings {
		if other.Agrees(r) {
			r = other
			break
		}
	}
	s.Recordings[version] = r
	if version != anyVersion && !slices.Contains(f.Versions, version) {
		f.Versions = append(f.Versions, version)
		slices.Sort(f.Versions)
	}
}
