package scenario

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/scenario/format"
	"kuberow/walkthrough/classroom/submission"
)

// retryDelays give pods time to start after a solution, as a student would.
var retryDelays = []time.Duration{time.Second, 4 * time.Second, 10 * time.Second, 25 * time.Second}

// ErrFailed is returned by [Test] after it has printed the reasons.
var ErrFailed = errors.New("the scenario failed its test")

// trial is an attempt in which the author's commands stand in for a student.
type trial struct {
	*attempt
	typist typist
	out    io.Writer
	failed bool
}

// Test runs a scenario's setup, the commands in its text and its checks. It stops at the first page that fails.
func Test(ctx context.Context, s *format.Scenario, verbose bool, out io.Writer) error {
	a, err := newAttempt(ctx, s, "")
	if err != nil {
		return err
	}
	a.patience = 2 * time.Minute
	t := &trial{attempt: a, typist: typist{cluster: a.cluster, shells: map[string]*console{}}, out: out}
	if verbose {
		a.log = t.printOutput
	}
	fmt.Fprintf(out, "%s: %s\n", screen.Plain(s.Name), s.Title)
	t.report("needs", a.Needs...)
	t.report("note", s.Warnings...)
	for ; t.Page < len(s.Pages) && !t.failed && ctx.Err() == nil; t.Page++ {
		t.tryPage(ctx)
	}
	if err := errors.Join(ctx.Err(), a.close()); err != nil || !t.failed {
		return err
	}
	return ErrFailed
}

func (t *trial) report(label string, lines ...string) {
	for _, line := range lines {
		fmt.Fprintf(t.out, "  %-7s %s\n", label, screen.Plain(line))
	}
}

func (t *trial) fail(label string, lines ...string) {
	t.report(label, lines...)
	t.failed = t.failed || len(lines) > 0
}

func (t *trial) printOutput(output string) {
	for line := range strings.Lines(output) {
		t.report("", "| "+strings.ReplaceAll(strings.TrimSuffix(line, "\n"), "\t", "  "))
	}
}

func (t *trial) tryPage(ctx context.Context) {
	page := t.page()
	doubts := len(t.Doubts)
	gaps := len(t.Gaps)
	t.setUp(ctx)
	t.report("note", t.Doubts[doubts:]...)
	t.report("note", t.Gaps[gaps:]...)
	t.fail("BROKEN", t.Incomplete...)
	// The commands on other pages are examples, unless there are no steps.
	if t.failed || t.finished() || page.Step == 0 && t.scenario.Steps > 0 {
		return
	}
	name := stepFact(max(1, page.Step))
	if page.Verify == nil {
		t.fail("BROKEN", t.follow(ctx, name)...)
		if !t.failed {
			t.report("ran", name+" has no check")
		}
		return
	}
	before, output := t.runCheck(ctx)
	t.log("# " + page.Verify.File + "\n" + output)
	if len(page.Commands()) == 0 { // so this result is final
		before = t.judge(ctx, before)
	}
	switch {
	case before.Broken:
		t.fail("BROKEN", name+": "+before.Seen)
	case !before.Passed && len(page.Commands()) == 0:
		t.report("ran", name+": its check fails, and the text has no solution to try")
	default:
		t.trySolution(ctx, name, before)
	}
}

func (t *trial) trySolution(ctx context.Context, name string, before submission.Result) {
	problems := t.follow(ctx, name)
	after, output := t.awaitCheck(ctx)
	t.report("note", problems...)
	switch {
	case after.Passed && before.Passed:
		t.report("ran", name+": its check passes without a solution")
	case after.Passed:
		t.report("ok", name+": its check fails before the solution, and passes after it")
	case after.Broken:
		t.fail("BROKEN", name+": "+after.Seen)
	case len(problems) > 0:
		t.fail("BROKEN", name+": its check fails, but a part of the solution could not run")
	default:
		t.fail("FAIL", name+": after the solution, "+after.Seen)
	}
	if t.failed {
		t.printOutput(lastLines(output, outputLines))
		t.report("note", t.otherCauses(ctx)...)
	} else {
		t.report("note", t.unsimulatedPods(ctx)...)
	}
}

func (t *trial) awaitCheck(ctx context.Context) (result submission.Result, output string) {
	for _, delay := range retryDelays {
		if result, output = t.runCheck(ctx); result.Passed || result.Broken {
			return t.judge(ctx, result), output
		}
		select {
		case <-time.After(delay):
		case <-ctx.Done():
		}
	}
	return t.verify(ctx)
}

// follow runs the page's commands, and returns those that the simulator could not run. One that merely fails gets a
// note, because texts show errors on purpose.
func (t *trial) follow(ctx context.Context, name string) (problems []string) {
	t.typist.turnPage(ctx)
	for _, block := range t.page().Commands() {
		for _, s := range statements(block) {
			o := t.typist.enter(ctx, s.text)
			t.log("$ " + s.text + "\n" + o.output)
			firstLine, _, _ := strings.Cut(s.text, "\n")
			command := fmt.Sprintf("%s: `%s`", name, screen.Cut(firstLine, 60))
			if problem := o.problem(); problem != "" {
				problems = append(problems, command+" "+problem)
			} else if o.status != 0 {
				t.report("note", fmt.Sprintf("%s exited with status %d: %s", command, o.status, lastLines(o.output, 1)))
			}
		}
	}
	return problems
}
