package wire

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"kuberow/golden/internal/recording"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/ripple"
)

// An update runs the commands until a run holds no surprise, within these limits.
const (
	fewestRuns = 3
	mostRuns   = 6
)

func (p *Replay) update(ctx context.Context, d *document) (err error) {
	f := d.current
	var assertions []recording.Assertion
	if f == nil {
		if f, assertions, err = convert(d); err != nil {
			return err
		}
	}
	mayPass := d.current != nil && !d.conflicted && (p.Seed == "" || p.Seed == f.Seed) && !f.ChecksNothing()
	seed := cmp.Or(p.Seed, f.Seed)
	f.RandomKeys = seed != "" && !d.needsKeysFromSeed(seed)
	f.Seed = seed
	first, passes, err := p.firstRun(ctx, d, f, mayPass)
	defer func() {
		if err != nil && !first.ended.IsZero() { // a server that was taken for a test may be the cause
			first.printSkippedTests()
		}
	}()
	if err != nil {
		return err
	}
	if passes {
		fmt.Fprintf(p.Out, "%s is up to date.\n", d.path)
		first.printSkippedTests()
		return nil
	}
	f.DelaysNamespaces = first.delayedNamespaces && f.Seed == ""
	merged, runs, err := p.learn(ctx, d, first)
	var dropped []recording.Assertion
	var written *document
	if err == nil {
		dropped = merged.Adopt(assertions, runs)
		written, err = first.checkResult(*d, merged, runs)
	}
	if errors.Is(err, errNotRepeatable) && first.fallback != nil && ctx.Err() == nil {
		return first.fallback.save(d, err)
	}
	if err != nil {
		return err
	}
	if err := d.replaceWith(written); err != nil {
		return err
	}
	if f.Format < merged.Format || d.needsFallback() {
		fmt.Fprintf(p.Out, "Converted %s to format %d, so lines changed even where the requests did not.\n",
			d.path, merged.Format)
	}
	if d.isNew() && merged.Format == recording.SharedShellFormat {
		fmt.Fprintf(p.Out, "A line changes its shell, so %s has format %d, in which the lines share a shell.\n",
			d.path, merged.Format)
	}
	if len(first.newFailures) > 0 || first.shell.home.PrivateDir() != "" {
		d.printHomeAdvice(p.Out)
	}
	for i, step := range merged.Steps {
		if was := f.Steps[i].Exit(); was != 0 && step.Exit() == 0 {
			fmt.Fprintf(p.Out, "Warning: the command on line %d succeeded, so its \"? %d\" was removed.\n", step.Line, was)
		}
	}
	if !first.disposable && first.run.ReadPacked() {
		fmt.Fprintln(p.Out, recording.WithheldNotice)
	}
	for _, line := range merged.ExposingLines(first.run) {
		fmt.Fprintf(p.Out, "Warning: the command on line %d contains a Secret's value, which stays in the file.\n", line)
	}
	for _, a := range dropped {
		fmt.Fprintf(p.Out, "Dropped %q below %s, because it is not an assertion that holds.\n",
			a.Text, screen.Plain(a.Route))
	}
	fmt.Fprint(p.Out, merged.LooseOutput(d.path))
	fmt.Fprintf(p.Out, "Updated %s with %s from %s. Review the changes before you commit them.\n",
		d.path, ripple.Count(merged.Requests(), "request"), ripple.Count(len(runs), "run"))
	first.printCaveats(merged)
	return nil
}

// firstRun checks whether a file passes under the rules of its own format. If not, it returns a run for the format
// that an update writes.
func (p *Replay) firstRun(
	ctx context.Context, d *document, f *recording.File, mayPass bool,
) (s *session, passes bool, err error) {
	plan := runPlan{format: f.UpdatedFormat()}
	if mayPass {
		plan = runPlan{format: f.Format, mayPass: true}
	}
	if s, err = p.runOnce(ctx, d, f, plan); err == nil {
		report, exposesSecret := judge(f, s.run)
		passes = mayPass && len(report) == 0 && !exposesSecret
	}
	if !passes && s.isTrial() && s.contacted && ctx.Err() == nil { // test pods may end differently
		if failed := new(commandError); errors.As(err, &failed) && failed.advice != "" {
			fmt.Fprintf(p.Out, "Trying format %d, because %s\n", f.UpdatedFormat(), failed.describe())
		}
		s, err = p.runOnce(ctx, d, f, runPlan{format: f.UpdatedFormat()})
	}
	return s, passes, err
}

// checkResult returns the document that an update will write, once each run has passed a replay of its text.
func (s *session) checkResult(d document, merged *recording.File, runs []*recording.Run) (*document, error) {
	d.current = merged
	written, err := d.reparse()
	if err != nil {
		return nil, err
	}
	for _, run := range runs {
		if report, _ := judge(written.current, run); len(report) > 0 {
			return nil, errUnstable(s.printable(report.Text("new", false)))
		}
	}
	return written, nil
}

// learn repeats the first run if it may, and returns what the runs agree on.
func (p *Replay) learn(ctx context.Context, d *document, first *session) (*recording.File, []*recording.Run, error) {
	f := first.file
	disposable := first.cluster.Disposable
	runs := []*recording.Run{first.run}
	merged, err := f.Merge(runs, disposable)
	if err != nil {
		return nil, nil, err
	}
	if merged.ChecksNothing() {
		return nil, nil, errors.New("it would check nothing, because the commands have no request or output to compare")
	}
	if len(first.newFailures) == d.commands() && !first.run.HasRejection() {
		return nil, nil, fmt.Errorf("no command succeeded: %w", first.newFailures[0])
	}
	for _, failure := range first.newFailures {
		fmt.Fprintf(p.Out, "Recording a failure: %s\n", failure.describe())
	}
	if disposable && !first.contacted && !p.confirmRepetition() {
		return nil, nil, errors.New("you chose not to repeat the commands")
	}
	for last, stable := first, !disposable; !stable; {
		// What derives from the clock, such as an expiry date, must differ between the runs.
		if err := sleep(ctx, time.Until(last.ended.Truncate(time.Second).Add(time.Second))); err != nil {
			return nil, nil, err
		}
		fmt.Fprintf(p.Out, "Run %d, to find what varies...\n", len(runs)+1)
		if last, err = p.runOnce(ctx, d, f, runPlan{format: f.UpdatedFormat(), earlier: len(runs)}); err != nil {
			if failed := new(commandError); errors.As(err, &failed) { // expecting the failure would not help
				err = fmt.Errorf("line %d: %s", failed.step.Line, failed.describe())
			}
			return nil, nil, fmt.Errorf("%w: run %d, on a new cluster: %w", errNotRepeatable, len(runs)+1, err)
		}
		runs = append(runs, last.run)
		if len(runs) >= fewestRuns {
			surprises, _ := judge(merged, last.run)
			stable = len(surprises) == 0
			if !stable && len(runs) == mostRuns {
				return nil, nil, errUnstable(surprises.Text("new", false))
			}
		}
		if merged, err = f.Merge(runs, true); err != nil {
			for _, failure := range last.newFailures {
				err = fmt.Errorf("%w\n%s", err, failure.describe())
			}
			return nil, nil, fmt.Errorf("%w: %w", errNotRepeatable, err)
		}
	}
	return merged, runs, nil
}

// confirmRepetition is for commands that sent no request, and so may have found a route to another cluster.
func (p *Replay) confirmRepetition() bool {
	fmt.Fprintln(p.Out, "Warning: no command contacted replay's cluster. If they use another cluster, "+
		"repeating them changes it again; see kuberow docs environment.")
	return p.Confirm == nil || p.Confirm("Repeat the commands?")
}

var errNotRepeatable = errors.New("the commands are not repeatable")

func errUnstable(report string) error {
	return fmt.Errorf("%w: the runs keep differing; add a \"!\" line that waits, or an ignore rule:\n%s",
		errNotRepeatable, abridge(strings.TrimSpace(report)))
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}
