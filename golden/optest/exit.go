package optest

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// An exit is the evidence of why the operator's process ended.
type exit struct {
	status     string
	cause      []string // the start of the last stack trace in its log, if any
	sinceCause int      // lines from there to the end
	end        []string // of the log
}

// exitLines limits both parts of an exit's log.
const exitLines = 8

var (
	// traceStart matches the message of an uncaught error in Go, Java, Rust, .NET, Python and Node.js.
	traceStart = regexp.MustCompile(`^(panic: |fatal error: |Exception in thread |thread '.* panicked|` +
		`Unhandled exception|[\w.]*(Error|Exception)(: | \[))`)

	// incidental matches what differs when one error occurs twice: times, addresses, ports and IDs.
	incidental = regexp.MustCompile(`\w*\d\w*`)
)

// readExit reads the log of the process whose output starts at an offset.
func readExit(status error, log string, offset int64) (*exit, error) {
	f, err := os.Open(log)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if _, err := f.Seek(offset, io.SeekStart); err != nil {
		return nil, err
	}
	e := &exit{status: status.Error()}
	lines := bufio.NewReader(f)
	for {
		line, err := lines.ReadString('\n')
		e.addLine(filepath.Base(log), strings.TrimRight(line, "\r\n"))
		if errors.Is(err, io.EOF) {
			return e, nil
		}
		if err != nil {
			return nil, err
		}
	}
}

func (e *exit) addLine(file, line string) {
	if line == "" {
		return
	}
	shown := fmt.Sprintf("%s: %.1000s", file, line)
	if traceStart.MatchString(line) {
		e.cause = []string{shown}
		e.sinceCause = 0
	} else if e.cause != nil && len(e.cause) < exitLines {
		e.cause = append(e.cause, shown)
	}
	e.sinceCause++
	e.end = append(lastOf(e.end, exitLines-1), shown)
}

func lastOf(lines []string, n int) []string { return lines[max(len(lines)-n, 0):] }

// lines returns the end of the log, after the cause if a long stack trace has pushed that out.
func (e *exit) lines() []string {
	switch {
	case e.cause == nil || e.sinceCause <= exitLines:
		return e.end
	case e.sinceCause <= 2*exitLines:
		return slices.Concat(e.cause, lastOf(e.end, e.sinceCause-exitLines))
	}
	return slices.Concat(e.cause, []string{"..."}, e.end)
}

// signature is the same for exits that seem to have one cause.
func (e *exit) signature() string {
	evidence := strings.Join(slices.Concat(e.cause, lastOf(e.end, 1)), "\n")
	return e.status + "\n" + incidental.ReplaceAllString(evidence, "0")
}

// recovered reports whether the operator exited after the fault, and the run passed nevertheless.
func (res *result) recovered() bool { return res.exit != nil && res.problem == "" }

// printExits prints one note for each cause.
func (t *test) printExits() {
	signature := func(res *result) string {
		if !res.recovered() {
			return ""
		}
		return res.exit.signature()
	}
	for _, alike := range groupBy(t.results, signature) {
		fmt.Fprintf(t.Out, "Note: with %s, %s", alike[0].fault, t.describeExit(alike[0]))
		t.printOthers(alike)
	}
}

func (t *test) describeExit(res *result) string {
	text := fmt.Sprintf("the operator exited (%s), and recovered when it was restarted.\n", res.exit.status)
	return text + indent(res.exit.lines(), maxDetails) + t.explain(res, maxDetails)
}
