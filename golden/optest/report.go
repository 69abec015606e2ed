package optest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"kuberow/golden/internal/endstate"
	"kuberow/golden/junit"
	"kuberow/internal/base/screen"
)

// Why a fault was not injected.
const (
	overBudget  = "the budget ran out"
	notReached  = "the write did not occur in that run"
	failedEarly = "the run failed before the fault; the script may be flaky, or the machine overloaded"
	noEvent     = "no watch had an event to miss"
	noStaleList = "no list of the operator accepted old data"
	untouchable = "another client could not change the object"
	impatient   = "the script gave up on a request that was held; raise its timeouts"
)

var skipReasons = []string{notReached, noEvent, noStaleList, untouchable, impatient, failedEarly, overBudget}

// Why a run that went wrong is not a finding.
const (
	passedAgain      = "a second run passed"
	notInjectedAgain = "a second run did not inject the fault"
	cleanDiffered    = "a later clean run differed too"
	cleanFailed      = "a later clean run failed too"
	beforeFault      = "that was before the fault"
)

var errNoFault = errors.New("no fault was injected, so nothing was tested")

// maxDetails limits the lines of a finding. JUnit XML has them all.
const maxDetails = 20

// result is the outcome of a run.
type result struct {
	fault    fault
	baseline *baseline // that the run was judged by
	target   string    // the object of the write
	took     time.Duration
	skipped  string
	problem  string // "" unless the run went wrong
	details  []string
	exit     *exit // of an operator that exited after the fault, and was restarted

	early           bool // the problem came before the fault
	setup           bool // as in failure
	outOfTime       bool // the problem is only that --timeout is too short
	scriptStarted   bool
	wokeOnTheMinute bool
	unconfirmed     string // why the problem is not a finding

	home string // the run's directory, until it is kept or discarded
	kept string // directory

	// What a clean run contributes to the reference.
	state        state
	checkpoints  []endstate.Checkpoint
	writes       []write
	lastWrites   []write
	rejections   map[rejectionKind]bool
	watches      bool
	openWatches  map[string]int // at the end, by resource
	locks        int
	longestQuiet time.Duration
	homeAdvice   string // names a file of the user's that the commands may have missed
}

func (res *result) lines() []string { return append([]string{res.problem}, res.details...) }

// report collects the results and shows progress.
type report struct {
	began   time.Time
	planned int // faulted runs

	reporting  sync.Mutex
	results    []*result
	doubts     []*result // runs that went wrong, but are not findings
	done       int
	found      int
	lastStatus time.Time
	keepDir    string
}

// status shows progress: in place on a terminal, otherwise every ten seconds.
func (t *test) status(text string) {
	if screen.Of(t.Progress).Width > 0 {
		fmt.Fprintf(t.Progress, "\r%-60s\r", text)
	} else if text != "" && time.Since(t.lastStatus) > 10*time.Second {
		t.lastStatus = time.Now()
		fmt.Fprintln(t.Progress, text)
	}
}

func (t *test) note(text string) {
	t.reporting.Lock()
	defer t.reporting.Unlock()
	t.status("")
	fmt.Fprintln(t.Progress, text)
}

func (t *test) add(res *result) {
	t.reporting.Lock()
	defer t.reporting.Unlock()
	t.results = append(t.results, res)
	if res.problem != "" {
		t.found++
	}
	if kindIndex(res.fault.kind) >= 0 {
		t.done++
		t.status(fmt.Sprintf("Faults: %d of %d, findings: %d", t.done, t.planned, t.found))
	}
}

// doubt records a run that went wrong, but is not a finding. It may be the only trace of a race.
func (t *test) doubt(res *result, why string) error {
	err := t.keep(res, "-unconfirmed")
	t.reporting.Lock()
	defer t.reporting.Unlock()
	res.unconfirmed = why
	t.doubts = append(t.doubts, res)
	return err
}

// finish prints the findings so far, even if err ended the test.
func (t *test) finish(ctx context.Context, err error) (passed bool, _ error) {
	t.status("")
	position := func(r *result) int { return 0 }
	if t.reference != nil {
		position = func(r *result) int { return slices.Index(t.reference.writes, r.fault.write) }
	}
	byFault := func(a, b *result) int {
		return cmp.Or(kindIndex(a.fault.kind)-kindIndex(b.fault.kind), position(a)-position(b))
	}
	slices.SortStableFunc(t.results, byFault)
	slices.SortStableFunc(t.doubts, byFault)
	findings := t.printFindings()
	t.printNotes()
	if ctx.Err() != nil {
		err = errors.New("interrupted")
	}
	if err == nil && findings == 0 && t.selectsFaults() && t.fired() == 0 {
		err = errNoFault
	}
	t.printSummary(findings, err == nil)
	if t.JUnit != "" {
		err = errors.Join(err, t.writeJUnit(err))
	}
	return findings == 0, err
}

func (t *test) selectsFaults() bool {
	return len(t.Only) == 0 || slices.ContainsFunc(t.Only, func(only string) bool { return only != clean })
}

// fired returns the number of faults that were injected.
func (t *test) fired() (n int) {
	for _, res := range t.results {
		if kindIndex(res.fault.kind) >= 0 && res.skipped == "" {
			n++
		}
	}
	return n
}

// printFindings returns their number.
func (t *test) printFindings() int {
	return t.printAlike(t.results, func(res *result) string {
		return fmt.Sprintf("FAIL %s: %s", res.fault, res.problem)
	})
}

// printNotes prints what does not affect the verdict, but may point to a bug.
func (t *test) printNotes() {
	t.printAlike(t.doubts, func(res *result) string {
		return fmt.Sprintf("Not confirmed: with %s, %s, but %s.", res.fault, res.problem, res.unconfirmed)
	})
	if note := t.describeVariation(maxDetails); note != "" {
		fmt.Fprintln(t.Out, note)
	}
	if len(t.unstable) > 0 {
		fmt.Fprintln(t.Out, "Note: a later clean run differed from the first ones, so these were no longer compared:")
		fmt.Fprintln(t.Out, indent(t.unstable, maxDetails))
	}
	t.printExits()
	t.printStandIns()
}

// printAlike prints one entry for all runs with the same problem, and returns the number of entries.
func (t *test) printAlike(results []*result, heading func(*result) string) int {
	groups := groupBy(results, func(res *result) string {
		if res.problem == "" {
			return ""
		}
		return strings.Join(append(res.lines(), res.unconfirmed), "\n")
	})
	for _, alike := range groups {
		fmt.Fprintf(t.Out, "%s\n%s", heading(alike[0]), t.explain(alike[0], maxDetails))
		t.printOthers(alike)
	}
	return len(groups)
}

// groupBy keeps the order of the results, and omits those with an empty key.
func groupBy(results []*result, keyOf func(*result) string) (groups [][]*result) {
	index := map[string]int{}
	for _, res := range results {
		key := keyOf(res)
		if i, known := index[key]; known {
			groups[i] = append(groups[i], res)
		} else if key != "" {
			index[key] = len(groups)
			groups = append(groups, []*result{res})
		}
	}
	return groups
}

// printOthers ends the entry for the first of several results with the other faults that it stands for.
func (t *test) printOthers(alike []*result) {
	var faults []string
	for _, res := range alike {
		if !slices.Contains(faults, res.fault.String()) {
			faults = append(faults, res.fault.String())
		}
	}
	if len(faults) > 1 {
		fmt.Fprintf(t.Out, "  Also with: %s\n", strings.Join(faults[1:], ", "))
	}
	fmt.Fprintln(t.Out)
}

func indent(lines []string, limit int) string {
	var text strings.Builder
	for _, line := range lines[:min(len(lines), limit)] {
		fmt.Fprintf(&text, "    %s\n", screen.Plain(strings.ReplaceAll(line, "\t", " ")))
	}
	if len(lines) > limit {
		fmt.Fprintf(&text, "    ... and %d more\n", len(lines)-limit)
	}
	return text.String()
}

func (t *test) explain(res *result, limit int) string {
	var text strings.Builder
	text.WriteString(indent(res.details, limit))
	only := clean
	if kindIndex(res.fault.kind) >= 0 {
		only = res.fault.String()
		effect := res.fault.describe(cmp.Or(res.target, res.fault.resource))
		fmt.Fprintf(&text, "  Fault:     %s\n", screen.Plain(effect))
	}
	if res.kept != "" {
		fmt.Fprintf(&text, "  Database:  %s, with the logs\n", screen.QuotePath(res.kept))
	}
	fmt.Fprintf(&text, "  Reproduce: %s\n", t.Command(only))
	return text.String()
}

func (t *test) printSummary(findings int, complete bool) {
	skipped := map[string]int{}
	for _, res := range t.results {
		skipped[res.skipped]++
		if res.kept != "" && res.problem == "" && !res.recovered() {
			fmt.Fprintf(t.Out, "A clean run is kept in %s.\n", screen.QuotePath(res.kept))
		}
	}
	for _, reason := range skipReasons {
		if skipped[reason] > 0 {
			fmt.Fprintf(t.Out, "Skipped %s, because %s.\n", screen.Count(skipped[reason], "fault"), reason)
		}
	}
	if t.reference != nil {
		for _, line := range t.reference.inapplicable(t.Only) {
			fmt.Fprintln(t.Out, line)
		}
	}
	verdict := "PASS"
	if findings > 0 {
		verdict = "FAIL"
	} else if !complete {
		verdict = "STOPPED"
	}
	fmt.Fprintf(t.Out, "%s: %s from %s in %s\n", verdict, screen.Count(findings, "finding"),
		screen.Count(t.fired(), "faulted run"), time.Since(t.began).Round(time.Second))
}

// notesOn returns the notes about one fault.
func (t *test) notesOn(res *result) (text string) {
	for _, run := range t.doubts {
		if run.fault.String() == res.fault.String() {
			text += fmt.Sprintf("Not confirmed: %s, but %s.\n", run.problem, run.unconfirmed)
			text += t.explain(run, len(run.details))
		}
	}
	if res.fault.kind == clean {
		text += t.describeVariation(math.MaxInt)
	}
	if res.recovered() {
		text += "Note: " + t.describeExit(res)
	}
	return text
}

// writeJUnit writes one test case for each result, and one for the error that ended the test, if any.
func (t *test) writeJUnit(ended error) error {
	var cases []junit.Case
	for _, res := range t.results {
		c := junit.Case{Name: res.fault.String(), Class: res.fault.kind, Time: junit.Seconds(res.took), Notes: t.notesOn(res)}
		if res.problem != "" {
			c.Failure = &junit.Message{Summary: res.problem, Details: t.explain(res, len(res.details))}
		} else if res.skipped != "" {
			c.Skipped = &junit.Message{Summary: res.skipped, Details: strings.Join(res.details, "\n")}
		}
		cases = append(cases, c)
	}
	if ended != nil {
		message := &junit.Message{Summary: "the test could not run", Details: ended.Error()}
		cases = append(cases, junit.Case{Name: "test", Class: "test", Error: message})
	}
	return junit.Write(t.JUnit, "test", t.Operator, time.Since(t.began), cases)
}
