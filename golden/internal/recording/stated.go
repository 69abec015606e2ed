package recording

// Formats 1 and 2 masked values by their shape and shortened others, so only a run can convert them. This file reads
// what they do state, and stated_check.go compares that with the run.

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/yamllimit"
)

// A statement is a request, a line of output or an exit status.
type statement struct {
	mark     string
	lines    []string // without the first one's mark
	number   int
	versions []string // of kubectl; nil for all
	barrier  bool     // a blank line is above it
}

// parseStated returns a file that has only what the user wrote, and its statements.
func parseStated(text string, format int) (*File, error) {
	var own, prose, versions, all []string
	var numbers []int // of the commands
	stated := map[int][]*statement{}
	for i, text := range strings.Split(strings.TrimRight(text, "\n"), "\n") {
		mark, rest, _ := strings.Cut(strings.TrimRight(text, " \t\r"), " ")
		step := len(numbers) - 1
		earlier := stated[step]
		switch {
		case strings.HasPrefix(text, versionsHeader):
			all = strings.Fields(text[len(versionsHeader):])
		case mark+rest == "" || strings.HasPrefix(text, "#"):
			prose = append(prose, text)
		case strings.HasPrefix(text, "[") && step >= 0:
			versions = strings.Fields(strings.Trim(squeeze(text), "[]"))
		case slices.Contains([]string{">", "|", "?"}, mark) && step >= 0:
			s := &statement{mark: mark, lines: []string{rest}, number: i + 1, versions: versions, barrier: prose != nil}
			stated[step] = append(earlier, s)
			prose = slices.DeleteFunc(prose, func(text string) bool { return squeeze(text) == "" })
			own = append(own, prose...)
			prose = nil
		case (mark == "<" || mark == "") && earlier != nil:
			last := earlier[len(earlier)-1]
			last.lines = append(last.lines, strings.TrimRight(text, " \t\r"))
		case mark == "$" || mark == "!":
			numbers = append(numbers, i+1)
			versions = nil
			fallthrough
		case mark == "ignore":
			own = append(append(own, prose...), text)
			prose = nil
		default:
			return nil, fmt.Errorf("line %d: expected a command, or a recorded line below one, got %.80q", i+1, text)
		}
	}
	p := &parser{file: &File{kubectls: all}, format: format, lines: append(own, prose...)}
	if err := p.parse(); err != nil {
		return nil, fmt.Errorf("without its recorded lines: %w", err)
	}
	for i, s := range p.file.Steps {
		s.Line = numbers[i]
		if err := s.state(stated[i]); err != nil {
			return nil, err
		}
	}
	p.convert()
	for _, s := range p.file.Steps {
		s.output = nil
	}
	return p.file, nil
}

const versionsHeader = "# kubectl: "

// state gives a step its exit status, and the output that its conversion looks at.
func (s *Step) state(statements []*statement) (err error) {
	s.stated = statements
	for _, t := range statements {
		switch {
		case s.Setup:
			return fmt.Errorf("line %d: a recorded line has no $ command above it", t.number)
		case t.mark == "|":
			s.output = append(s.output, line{text: t.lines[0]})
		case t.mark == "?":
			if s.exit, err = strconv.Atoi(t.lines[0]); err != nil {
				return fmt.Errorf("line %d: expected an exit status, got %.80q", t.number, t.lines[0])
			}
		}
	}
	return nil
}

// LacksValues reports whether the file has format 1 or 2, and so can only be checked by [File.CheckStated].
func (f *File) LacksValues() bool { return f.Origin.Format <= StrictFormat }

// A statedRequest has the masks of its format, and values by their dotted paths.
type statedRequest struct {
	*statement
	method, path, query string
	title, sends        string // the body's kind and name, and its media type
	status, message     string
	sent, answered      map[string]string // sent is nil if it cannot be read
	assertions          []string
	background, upgrade bool
}

var (
	headersLine = lazyregexp.New(`^(?:sends ([^,]+),? ?)?(?:accepts .*?)?(upgrades to .*)?$`)
	changeLine  = lazyregexp.New(`^(\S+): .* → (.*)$`)
	fieldLine   = lazyregexp.New(`^(\s|- |\S+:( |$))`)
	pathLine    = lazyregexp.New(`^[\w./\[\]-]+: .`)
)

func (t *statement) request() *statedRequest {
	r := &statedRequest{statement: t}
	head, folded, _ := strings.Cut(t.lines[0], " -> ")
	r.status, _, _ = strings.Cut(folded, " ")
	words := append(strings.SplitN(head, " ", 3), "", "")
	r.method = words[0]
	uri := words[1]
	var body, answer []string
	for _, text := range append([]string{words[2]}, t.lines[1:]...) {
		status, isStatus := strings.CutPrefix(text, "< ")
		if isStatus && r.status != "" { // the events of a watch depend on timing
			break
		}
		text = strings.TrimPrefix(text, indent)
		headers := headersLine().FindStringSubmatch(text)
		continuesQuery := strings.HasPrefix(text, " ") && body == nil && uri != words[1]
		switch {
		case isStatus:
			r.status, _, _ = strings.Cut(status, " ")
		case r.status != "" && folded == "":
			answer = append(answer, text)
		case strings.HasPrefix(text, "?") || continuesQuery:
			uri += strings.TrimSpace(text)
		case headers != nil:
			r.sends += headers[1]
			r.upgrade = r.upgrade || headers[2] != ""
		case text == backgroundLine:
			r.background = true
		case body != nil || fieldLine().MatchString(text):
			body = append(body, text)
		case !strings.HasSuffix(text, "that are no object"):
			r.title = text
		}
	}
	r.path, r.query, _ = strings.Cut(uri, "?")
	r.sent = statedFields(body)
	r.readAnswer(answer)
	return r
}

// readAnswer leaves out the recorder's summaries, such as "as sent" and the rows of a table.
func (r *statedRequest) readAnswer(lines []string) {
	if r.status >= "400" {
		r.message = strings.Join(lines, " ")
		return
	}
	r.answered = map[string]string{}
	if len(lines) > 0 && strings.HasPrefix(lines[0], "Table") || strings.HasSuffix(r.path, "/log") {
		return
	}
	for _, text := range lines {
		if m := changeLine().FindStringSubmatch(text); m != nil {
			r.answered[dotted(m[1])] = m[2]
		} else if pathLine().MatchString(text) {
			r.assertions = append(r.assertions, text)
			for key, value := range statedFields([]string{text}) {
				r.answered[key] = value
			}
		}
	}
}

func statedFields(lines []string) map[string]string {
	text, err := yamllimit.ToJSON([]byte(strings.Join(lines, "\n")))
	var v any
	decoder := json.NewDecoder(strings.NewReader(string(text)))
	decoder.UseNumber()
	if err != nil || decoder.Decode(&v) != nil {
		return nil
	}
	return leaves(v)
}

// leaves returns the values that contain no others. Those formats did not tell 1 from "1".
func leaves(v any) map[string]string {
	all := map[string]string{}
	var add func(path string, v any)
	add = func(path string, v any) {
		key := dotted(path)
		switch v := v.(type) {
		case object:
			for name, field := range v {
				add(path+"."+name, field)
			}
			if len(v) == 0 {
				all[key] = "{}"
			}
		case []any:
			for i, item := range v {
				add(fmt.Sprint(path, ".", i), item)
			}
			if len(v) == 0 {
				all[key] = "[]"
			}
		case secretValue:
			all[key] = hashedSecret(v.plain)
		case nil:
			all[key] = "null"
		default:
			all[key] = fmt.Sprint(v)
		}
	}
	add("", v)
	delete(all, "")
	return all
}

// Assertions returns the lines below the responses of formats 1 and 2 that the user may have typed.
func (f *File) Assertions() (all []Assertion) {
	for i, s := range f.commands() {
		for _, r := range statedRequests(s.stated) {
			for _, text := range r.assertions {
				all = append(all, Assertion{Command: i, Route: r.route(), Text: text})
			}
		}
	}
	return all
}

// statedRequests leaves out discovery, which clients cache.
func statedRequests(statements []*statement) (all []*statedRequest) {
	for _, t := range statements {
		if t.mark != ">" {
			continue
		}
		if r := t.request(); !IsDiscovery(r.path) || r.isWrite() {
			all = append(all, r)
		}
	}
	return all
}

func (r *statedRequest) route() string { return r.method + " " + r.path }
func (r *statedRequest) isWrite() bool { return isWrite(r.method, r.path, r.upgrade) }
