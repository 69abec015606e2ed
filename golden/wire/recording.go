package wire

import (
	"fmt"
	"slices"
	"strings"
)

// Recording is what one command did.
type Recording struct {
	Requests []Entry
	Output   []string
	Exit     int
	Line     int // of the output
}

// Entry is an exchange as the file has it.
type Entry struct {
	Line int  // in the file, from 1
	Then bool // it began when those before it had ended
	Text []string
}

// open says whether an exchange has more than its line; then empty lines help to read it.
func (r *Recording) open() bool {
	return r != nil && slices.ContainsFunc(r.Requests, func(e Entry) bool { return len(e.Text) > 1 })
}

func (r *Recording) write(b *strings.Builder) {
	open := r.open()
	for i, e := range r.Requests {
		if open && (i == 0 || e.Then) {
			fmt.Fprintln(b)
		}
		for _, line := range e.Text {
			fmt.Fprintln(b, line)
		}
	}
	for i, line := range r.Output {
		if open && i == 0 {
			fmt.Fprintln(b)
		}
		fmt.Fprintln(b, strings.TrimRight("| "+line, " "))
	}
	if r.Exit != 0 {
		fmt.Fprintf(b, "? %d\n", r.Exit)
	}
}

// Agrees tells whether two recordings say the same: requests in any order,
// since clients send some side by side, and a repeated one once, since how often
// a client asks again depends on the speed of the machine; output line by line,
// where the width of a gap does not count.
func (r *Recording) Agrees(other *Recording) bool {
	return r.Exit == other.Exit && slices.Equal(asSet(r.Requests), asSet(other.Requests)) &&
		slices.EqualFunc(r.Output, other.Output, func(a, b string) bool { return squeeze(a) == squeeze(b) })
}

// behavior returns a text that is the same for two recordings of the same behavior. It ignores the order of requests,
// client-go's random watch timeout, and the distances between versions and times. Unless numbered is set, it also
// ignores the numbers of placeholders.
func (r *Recording) behavior(numbered bool) string {
	if r == nil {
		return ""
	}
	mask := func(text string) string {
		return name().ReplaceAllStringFunc(text, func(placeholder string) string {
			if m := name().FindStringSubmatch(placeholder); !numbered || m[2] == "" {
				return "<" + m[1] + ">"
			}
			return placeholder
		})
	}
	var requests []string
	for _, e := range r.Requests {
		s := parseEntry(e, true)
		requests = append(requests, mask(fmt.Sprintln(s.method, s.uri, s.fields)))
	}
	slices.Sort(requests)
	return fmt.Sprintln(slices.Compact(requests), squeeze(mask(strings.Join(r.Output, " | "))), r.Exit)
}

// Sorted writes a recording as Agrees compares it.
func (r *Recording) Sorted(b *strings.Builder) {
	fmt.Fprintf(b, "%s\n", strings.Join(asSet(r.Requests), "\n"))
	(&Recording{Output: r.Output, Exit: r.Exit}).write(b)
}

// asSet gives each text once, in an order of its own.
func asSet(entries []Entry) []string {
	var texts []string
	for _, e := range entries {
		texts = append(texts, strings.Join(e.Text, "\n"))
	}
	slices.Sort(texts)
	return slices.Compact(texts)
}

func squeeze(line string) string { return strings.Join(strings.Fields(line), " ") }
