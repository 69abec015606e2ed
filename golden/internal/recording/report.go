package recording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/screen"
)

// A Report lists the commands whose exit status changed, then the changes that occur once, then the repeated ones.
type Report []difference

type difference struct {
	command string // empty if the title names it
	line    int
	title   string
	changes []change
	times   int // of a repeated change; otherwise 0

	secondary bool // see fieldsFirst
}

// Text formats the report for a file of the given name.
func (r Report) Text(name string, color bool) string {
	var b strings.Builder
	write := func(style, text string) {
		text = screen.Plain(text)
		if color && style != "" {
			text = "\x1b[" + style + "m" + text + "\x1b[0m"
		}
		b.WriteString(text + "\n")
	}
	const bold = "1"
	colors := map[byte]string{removed[0]: "31", added[0]: "32"}
	var above difference
	for i, d := range r {
		if i > 0 && d.secondary && !above.secondary {
			write("", "Other changes, which may come from the client:")
			above = difference{}
		}
		if d.command != "" && d.command != above.command {
			write("", "$ "+d.command)
		}
		if d.times > 0 && above.times == 0 {
			write("", "Repeated changes:")
		}
		first, details := d.located(name)
		write(bold, fmt.Sprintf("%s:%d: %s", name, first, d.title))
		for _, text := range abridged(details, mostDetails) {
			write(colors[text[0]], "  "+text)
		}
		above = d
	}
	return b.String()
}

// located returns the line of the first change, and the changes. It gives the line of each that is not near the last.
func (d difference) located(name string) (first int, details []string) {
	const near = 3
	first = d.line
	last := 0
	for i, c := range d.changes {
		number := cmp.Or(c.line, d.line)
		if i == 0 {
			first = number
		} else if c.line != 0 && (number < last-near || number > last+near) {
			details = append(details, fmt.Sprintf("@ %s:%d", name, number))
		}
		details = append(details, c.lines...)
		last = number
	}
	return first, details
}

const mostDetails = 1000

// abridged keeps one long difference from burying the others.
func abridged(details []string, most int) []string {
	half := most / 2
	hidden := len(details) - 2*half
	if hidden <= 1 {
		return details
	}
	return slices.Concat(details[:half], []string{fmt.Sprintf("(%d lines not shown)", hidden)}, details[half+hidden:])
}

// Uncompared briefly names what varied between runs or was withheld. It returns "" if there is nothing.
func (f *File) Uncompared() string {
	var names []string
	note := func(varies bool, name string) {
		if varies && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	hasHoles := func(l line) bool {
		return varying.Pattern(l.key+l.text).HasHoles() || l.typed && (l.text == anyNumber || l.text == anyBoolean)
	}
	for _, s := range f.Steps {
		for _, r := range s.requests {
			note(r.head.optional && r.isWrite(), "whether "+r.title()+" is sent")
			note(strings.Contains(r.status, " or "), "the status of "+r.title())
			note(hasHoles(r.head), "a part of a URL")
			for _, list := range r.unordered {
				note(true, "the order of "+list)
			}
			for _, l := range slices.Concat(r.sent, r.answer) {
				// The objects in a Helm release are compared with their own requests.
				note(hasHoles(l) && (l.key != "data.release" || r.field("type") != "helm.sh/release.v1"), l.key)
			}
		}
		note(s.anyOrder, "the order of some output")
		if i := slices.IndexFunc(s.output, func(l line) bool { return l.optional || hasHoles(l) }); i >= 0 {
			note(true, fmt.Sprint("output in line ", s.output[i].number))
		}
	}
	return briefly(names)
}

func briefly(names []string) string {
	const shown = 6
	if len(names) > shown {
		names = append(names[:shown], fmt.Sprintf("and %d more", len(names)-shown))
	}
	return screen.Plain(strings.Join(names, ", "))
}

// Unseen names what the commands sent, but the file has no means to compare. It returns "" if there is nothing.
func (f *File) Unseen() string {
	var names []string
	for _, s := range f.Steps {
		for _, r := range s.requests {
			if asksForInput(r.head.text) && (!hasKey(r.sent, inputKey) || r.field(inputKey) == inputTooLarge) {
				names = append(names, "the input of exec or attach")
			}
			if strings.HasSuffix(r.route(), "/portforward") {
				names = append(names, "the data of port-forward")
			}
			for _, l := range r.sent {
				if l.lacksSigner() {
					names = append(names, "which key signed "+l.key)
				}
			}
		}
	}
	slices.Sort(names)
	return briefly(slices.Compact(names))
}

// HasUnrecordedMutations reports whether admission changed a write in a way that the file cannot have.
func (f *File) HasUnrecordedMutations(run *Run) bool {
	run.mu.Lock()
	defer run.mu.Unlock()
	unrecorded := func(e *Exchange) bool { return len(e.Mutated) > 0 && e.Background }
	return slices.ContainsFunc(run.commands, func(c *command) bool { return slices.ContainsFunc(c.exchanges, unrecorded) })
}
