package scenarios

import (
	"fmt"
	"slices"
	"strings"
)

// A history is a list of commands, each with the state that it led to.
type history []step

type step struct {
	command string
	state   []string // sorted
}

func (s step) response() string {
	for _, line := range s.state {
		if response, found := strings.CutPrefix(line, responsePrefix); found {
			return response
		}
	}
	return ""
}

func (h history) commands() (lines []string) {
	for _, s := range h {
		lines = append(lines, s.command)
	}
	return lines
}

// String returns a script, in which each command is followed by the lines that it removes from the state or adds.
func (h history) String() string {
	var text strings.Builder
	var before []string
	for _, s := range h {
		text.WriteString(s.command + "\n" + delta(before, s.state))
		before = s.state
	}
	return text.String()
}

// delta compares two sorted lists, which may have duplicates.
func delta(from, to []string) string {
	var text strings.Builder
	for len(from)+len(to) > 0 {
		switch {
		case len(to) == 0 || len(from) > 0 && from[0] < to[0]:
			text.WriteString("- " + from[0] + "\n")
			from = from[1:]
		case len(from) == 0 || to[0] < from[0]:
			text.WriteString("+ " + to[0] + "\n")
			to = to[1:]
		default:
			from = from[1:]
			to = to[1:]
		}
	}
	return text.String()
}

// parseHistory reads a script. It ignores indentation, so that a script can be pasted from a test's log.
func parseHistory(text string) (h history, err error) {
	var state []string
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		sign, rest, _ := strings.Cut(line, " ")
		at, found := slices.BinarySearch(state, rest)
		switch {
		case line == "" || line[0] == '#':
			continue
		case sign == "+" && len(h) > 0:
			state = slices.Insert(state, at, rest)
		case sign == "-" && found:
			state = slices.Delete(state, at, at+1)
		case sign == "+" || sign == "-":
			return nil, fmt.Errorf("this line does not fit the state before it: %s", line)
		default:
			h = append(h, step{command: line})
			state = slices.Clone(state)
		}
		h[len(h)-1].state = state
	}
	return h, nil
}

// replay runs a history in a new world. It returns the first difference from it, or "" if there is none.
func (c *cluster) replay(h history) (string, error) {
	w, err := c.newWorld(newNamespace())
	if err != nil {
		return "", err
	}
	defer w.close()
	for i, s := range h {
		response, err := w.do(s.command, s.response())
		if err != nil {
			return "", err
		}
		var difference string
		if err := settle(func() bool {
			difference = delta(s.state, w.state(response))
			return difference == ""
		}, w); err != nil {
			return "", err
		}
		entry, err := w.confirmStall(s, difference)
		if err != nil {
			return "", err
		}
		if difference != "" && entry == "" {
			return fmt.Sprintf("step %d: %s\n%s", i+1, s.command, difference), nil
		}
	}
	return "", nil
}
