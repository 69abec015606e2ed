package test

import (
	"fmt"
	"slices"
	"strings"
)

// commandResult is what one command did.
type commandResult struct {
	Requests []string
	Output   []string
	Exit     int
}

func (r *commandResult) write(b *strings.Builder) {
	for _, line := range r.Requests {
		fmt.Fprintln(b, line)
	}
	for _, line := range r.Output {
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
func (r *commandResult) Agrees(other *commandResult) bool {
	return r.Exit == other.Exit && slices.Equal(asSet(r.Requests), asSet(other.Requests)) &&
		slices.EqualFunc(r.Output, other.Output, func(a, b string) bool { return squeeze(a) == squeeze(b) })
}

// Sorted writes a recording as Agrees compares it.
func (r *commandResult) Sorted(b *strings.Builder) {
	fmt.Fprintf(b, "%s\n", strings.Join(asSet(r.Requests), "\n"))
	(&commandResult{Output: r.Output, Exit: r.Exit}).write(b)
}

// asSet gives each text once, in an order of its own.
func asSet(texts []string) []string { return slices.Compact(slices.Sorted(slices.Values(texts))) }

func squeeze(line string) string { return strings.Join(strings.Fields(line), " ") }
