package wire

import (
	"fmt"
	"slices"
	"strings"
)

// fileWidth is that of the lines in a file.
const fileWidth = 80

// A File is text that a person writes a part of and the recorder the rest:
//
//	# Prose, anywhere between two commands.
//	! kubectl get serviceaccount default      repeated until it succeeds, not recorded
//	$ kubectl get pods                        one shell command
//
//	> GET /api/v1/namespaces/default/pods     what went over the wire, as a screen shows it
//	< 200 OK
//	    PodList, 0 items
//
//	| No resources found in default namespace.    what it printed
//	? 1                                           its exit status, unless 0
//
// An empty line between two requests says that the second began when the first had ended; without one they may come in
// any order. An exchange can be folded into one line: > GET /api -> 200.
// See format.go for the header lines, background.go for commands that end in &, and
// ignore.go for lines that start with "ignore".
//
// Where the versions of kubectl do not agree, each group of versions has its own recording, under a line [1.32 1.34]. The line
// "# kubectl: 1.32 1.34 1.37" names the versions that an unmarked recording holds for. Input files
// may follow in txtar form; they lie in the directory that the commands run in.
type File struct {
	Versions []string // of kubectl, in order; none where it does not matter
	Steps    []*Step
	Trailer  []string // prose after the last command

	format     int         // 0 without a header, which means format 1
	simulation string      // the value of --pod-simulation for a replay; empty in recordings of earlier releases
	seed       string      // the value of --deterministic for a replay
	ignore     ignoreRules // for all commands; their lines are kept with the prose
}

// Step is one command with what precedes it.
type Step struct {
	Line       int // in the file, from 1
	Prose      []string
	Command    string
	Until      bool // a "!" command: repeat until it succeeds, record nothing
	Recordings map[string]*Recording

	ignore ignoreRules
}

const versionsLine = "# kubectl: "

// anyVersion holds the recordings of a file without versions.
const anyVersion = ""

// Parse reads the part of a file before its input files.
func Parse(text string) (*File, error) {
	p := parser{file: &File{}}
	for n, line := range strings.Split(strings.TrimRight(text, "\n"), "\n") {
		if err := p.line(n+1, line); err != nil {
			return nil, fmt.Errorf("line %d: %w", n+1, err)
		}
	}
	// A command that printed nothing and sent nothing has no lines at all.
	for _, s := range p.file.Steps {
		if len(s.Recordings) == 0 && !s.Until {
			for _, v := range p.file.versions() {
				s.Recordings[v] = &Recording{}
			}
		}
	}
	p.file.Trailer = p.prose
	return p.file, nil
}

func (f *File) versions() []string {
	if len(f.Versions) == 0 {
		return []string{anyVersion}
	}
	return f.Versions
}

// parser reads a file line by line.
type parser struct {
	file     *File
	prose    []string // since the last command or recording; empty lines may turn out to part two requests
	step     *Step
	versions []string // that the lines read now hold for
}

func (p *parser) line(n int, line string) (err error) {
	if trimmed := strings.TrimRight(line, " \t"); !strings.HasSuffix(trimmed, `\`) { // a shell keeps an escaped space
		line = trimmed
	}
	kind, rest, _ := strings.Cut(line, " ")
	switch {
	case strings.HasPrefix(squeeze(line), formatHeader) && kind != "": // a missed header would make the file lenient
		p.file.format, err = parseFormat(squeeze(line)[len(formatHeader):])
		return err
	case resemblesHeader().MatchString(squeeze(line)) && kind != "":
		format := resemblesHeader().FindStringSubmatch(squeeze(line))[1]
		return fmt.Errorf("invalid header; write %q", formatHeader+format)
	case strings.HasPrefix(squeeze(line), simulationHeader) && kind != "":
		p.file.simulation, err = parseSimulation(squeeze(line)[len(simulationHeader):])
		return err
	case strings.HasPrefix(squeeze(line), seedHeader) && kind != "" && p.step == nil:
		p.file.seed = squeeze(line)[len(seedHeader):]
	case kind == "ignore":
		return p.ignore(line)
	case strings.HasPrefix(line, versionsLine):
		p.file.Versions = strings.Fields(line[len(versionsLine):])
	case kind == "$" || kind == "!":
		p.step = &Step{Line: n, Prose: p.prose, Command: rest, Until: kind == "!", Recordings: map[string]*Recording{}}
		p.prose, p.versions = nil, p.file.versions()
		p.file.Steps = append(p.file.Steps, p.step)
	case strings.HasPrefix(line, "[") && strings.HasSuffix(line, "]") && p.step != nil:
		p.versions = strings.Fields(line[1 : len(line)-1])
	case line == "" || line[0] == '#':
		p.prose = append(p.prose, line)
	case kind == ">" || kind == "<" || kind == "|" || kind == "?" || strings.HasPrefix(line, " "):
		if p.step == nil || p.step.Until || len(p.versions) == 0 {
			return fmt.Errorf("recorded line has no $ command or kubectl version above it: %q", line)
		}
		then := len(p.prose) > 0
		if strings.Join(p.prose, "") != "" {
			return fmt.Errorf("a comment cannot come between a command and its recorded lines: %q", line)
		}
		p.prose = nil
		return p.step.add(p.versions, n, line, then)
	default:
		return fmt.Errorf("expected a line that starts with #, $, !, >, <, |, ?, [, ignore or a space, got %q", line)
	}
	return nil
}

func (s *Step) add(versions []string, n int, line string, then bool) error {
	kind, rest, _ := strings.Cut(line, " ")
	for _, v := range versions {
		r := s.Recordings[v]
		if r == nil {
			r = &Recording{}
			s.Recordings[v] = r
		}
		switch kind {
		case ">":
			r.Requests = append(r.Requests, Entry{Line: n, Then: then && len(r.Requests) > 0, Text: []string{line}})
		case "|":
			if len(r.Output) == 0 {
				r.Line = n
			}
			r.Output = append(r.Output, rest)
		case "?":
			if _, err := fmt.Sscanf(rest, "%d", &r.Exit); err != nil {
				return fmt.Errorf("read exit status %q: %w", rest, err)
			}
		default:
			if len(r.Requests) == 0 {
				return fmt.Errorf("response without a request: %q", line)
			}
			last := &r.Requests[len(r.Requests)-1]
			last.Text = append(last.Text, line)
		}
	}
	return nil
}

// Commands counts the commands that are recorded.
func (f *File) Commands() int {
	n := 0
	for _, s := range f.Steps {
		if !s.Until {
			n++
		}
	}
	return n
}

// String writes the file as Parse reads it.
func (f *File) String() string {
	var b strings.Builder
	if f.format > 0 {
		fmt.Fprintf(&b, "%s%d\n", formatHeader, f.format)
	}
	if f.simulation != "" {
		fmt.Fprintln(&b, simulationHeader+f.simulation)
	}
	if f.seed != "" {
		fmt.Fprintln(&b, seedHeader+f.seed)
	}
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
		for _, rule := range s.ignore {
			fmt.Fprintln(&b, rule.line)
		}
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
func (s *Step) groups(versions []string) [][]string {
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
func (f *File) Set(s *Step, version string, r *Recording) {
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
