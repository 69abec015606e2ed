package recording

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A caseReader applies a section to the results of the base case. The parser reads the lines that a whole file has too.
type caseReader struct {
	parser
	base     []*Step // the base case's commands
	commands []*Step // the case's own
	requests cursor[*request]
	output   cursor[line]
	edits    map[string]editText // the latest for each object
	homeless []*Step             // what the section has for commands and requests that the base case lacks
}

type editText struct {
	lines []string
	above int
}

// A cursor passes over the base case's items, and copies those that the section does not name.
type cursor[T any] struct {
	items []T
	names []string
	into  *[]T
}

// find copies the items before the named one, and passes it. It reports false if no later item has that name.
func (c *cursor[T]) find(name string) (item T, found bool) {
	i := slices.Index(c.names, name)
	if i < 0 {
		return item, false
	}
	item = c.items[i]
	*c.into = append(*c.into, c.items[:i]...)
	c.items = c.items[i+1:]
	c.names = c.names[i+1:]
	return item, true
}

// pass is like find, and also copies the item itself if it is to stay.
func (c *cursor[T]) pass(name string, stays bool) bool {
	item, found := c.find(name)
	if found && stays {
		*c.into = append(*c.into, item)
	}
	return found
}

func (c *cursor[T]) finish() {
	if c.into != nil {
		*c.into = append(*c.into, c.items...)
	}
	*c = cursor[T]{}
}

// expand turns a copy of the base case into another case. If the section names what the base case no longer has, it
// sets Misfit, and applies the rest.
func (f *File) expand(s *section) error {
	r := &caseReader{base: f.commands(), edits: map[string]editText{}}
	r.parser = parser{file: f, format: CurrentFormat, lines: append(make([]string, s.above), s.lines...), number: s.above}
	f.Steps = each(f.Steps, func(base *Step) *Step {
		step := *base
		step.requests = each(base.requests, sharedRequest)
		step.output = shared(base.output)
		return &step
	})
	r.commands = f.commands()
	f.Assumed = nil
	f.findings = nil
	f.findingsUnknown = false
	for r.number < len(r.lines) {
		if err := r.read(r.next()); err != nil {
			if !strings.HasPrefix(err.Error(), "line ") {
				err = fmt.Errorf("line %d: %w", r.number, err)
			}
			return err
		}
	}
	r.finishCommand()
	if slices.ContainsFunc(r.homeless, (*Step).hasAssertions) {
		return fmt.Errorf("%w, and an update would lose the assertions below it; "+
			"if you changed or moved that command, correct its %q line", f.Misfit, commandMark+"NUMBER: TEXT")
	}
	f.trailer = slices.Concat(f.trailer, r.prose)
	return r.finish()
}

// sharedRequest leaves out the assertions, because other values may be meant to change what they state.
func sharedRequest(base *request) *request {
	r := *base
	r.head.comments = nil
	r.sent = shared(base.sent)
	r.answer = shared(base.answer)
	r.assertions = nil
	r.aboveStatus = nil
	return &r
}

func (r *caseReader) read(text string) error {
	if rest, found := strings.CutPrefix(text, commandMark); found {
		return r.beginCommand(rest)
	}
	name, stays := strings.CutPrefix(text, afterMark)
	if !stays {
		name = strings.TrimPrefix(text, removed)
	}
	switch {
	case name == text && !strings.HasPrefix(text, changedMark):
		return r.lineAndBody(text)
	case r.step == nil:
		return fmt.Errorf("expected a line such as %q above this one", commandMark+"1:")
	case name == text:
		return r.change(text[len(changedMark):])
	case name == anyOrderLine:
		r.step.anyOrder = false
	case !r.requests.pass(name, stays) && !r.output.pass(name, stays):
		r.misfit(name)
	}
	r.request = nil
	r.prose = slices.DeleteFunc(r.prose, func(text string) bool { return text == "" })
	return nil
}

func (r *caseReader) misfit(name string) {
	r.file.Misfit = cmp.Or(r.file.Misfit, fmt.Errorf("line %d refers to %.200q, which the base case lacks there", r.number, name))
}

func (r *caseReader) finishCommand() {
	r.requests.finish()
	r.output.finish()
	r.request = nil
}

// beginCommand goes by a command's text before its number, so that the user can either insert or edit one.
func (r *caseReader) beginCommand(text string) error {
	digits, title, _ := strings.Cut(text, ":")
	number, err := strconv.Atoi(digits)
	if err != nil || number < 1 {
		return errors.New("expected the number of a command, and a colon")
	}
	r.finishCommand()
	next := slices.Index(r.commands, r.step) + 1
	hasTitle := func(s *Step) bool { return s.Title() == strings.TrimPrefix(title, " ") && !s.isEmpty() }
	i := number - 1
	if found := slices.IndexFunc(r.base[next:], hasTitle); found >= 0 && (i < next || i >= len(r.base) || !hasTitle(r.base[i])) {
		i = next + found
	}
	r.step = &Step{}
	if i < next || i >= len(r.commands) {
		r.misfit("command " + text)
		r.homeless = append(r.homeless, r.step)
	} else {
		r.step = r.commands[i]
	}
	r.requests = cursor[*request]{r.step.requests, itemNames(r.step.requests, requestName), &r.step.requests}
	r.output = cursor[line]{r.step.output, itemNames(r.step.output, outputName), &r.step.output}
	r.step.requests = nil
	r.step.output = nil
	r.file.trailer = slices.Concat(r.file.trailer, r.prose)
	r.prose = nil
	return nil
}

// change reads the edits of a request. The parser then reads its response.
func (r *caseReader) change(name string) (err error) {
	changed, found := r.requests.find(name)
	if found {
		r.step.requests = append(r.step.requests, changed)
	} else {
		r.misfit(name)
		changed = &request{}
		r.homeless = append(r.homeless, &Step{requests: []*request{changed}})
	}
	changed.barrier = slices.Contains(r.prose, "")
	changed.head.number = r.number
	changed.head.comments = slices.DeleteFunc(r.prose, func(text string) bool { return text == "" })
	changed.status = ""
	changed.answer = nil
	r.request = changed
	edits := editText{above: r.number}
	edits.lines = r.indented()
	object := changed.qualified(changed.reference())
	if len(edits.lines) == 1 && strings.HasPrefix(strings.TrimSpace(edits.lines[0]), likeKey+":") {
		if edits, found = r.edits[object]; !found {
			r.misfit(likeKey)
		}
	} else if len(edits.lines) > 1 {
		r.edits[object] = edits
	}
	changed.sent, r.prose, err = readEdits(changed.sent, edits.lines, edits.above)
	return err
}
