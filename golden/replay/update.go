package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"kuberow/golden/internal/recording"
	"kuberow/internal/base/screen"
)

// An update runs the commands until a run holds no surprise, within these limits.
const (
	fewestRuns = 3
	mostRuns   = 6
)

func (p *Replay) update(ctx context.Context, d *document) (err error) {
	f := d.file
	if err := f.CheckQuotes(); err != nil {
		return err
	}
	mayPass := !d.conflicted && !d.isNewCase && f.Misfit == nil && (p.Seed == "" || p.Seed == f.Seed) && !f.ChecksNothing()
	f.Seed = cmp.Or(p.Seed, f.Seed)
	if f.LacksValues() {
		if _, err := d.hasOriginal(); err != nil {
			return err
		}
	}
	first, err := p.runOnce(ctx, d, nil, 0)
	if first.ended.IsZero() || ctx.Err() != nil {
		return cmp.Or(err, ctx.Err())
	}
	var report recording.Report
	defer func() {
		if err != nil {
			first.noteChangedRules(report.Text("", false), err)
			first.printStandIns() // a server that was taken for a test may be the cause
		}
	}()
	if err == nil && f.LacksValues() {
		err = first.checkStated()
	}
	if err != nil {
		return err
	}
	if mayPass {
		var exposesSecret bool
		if report, exposesSecret = judge(f, first.run); len(report) == 0 && !exposesSecret && !f.NeedsNewResults(first.run) {
			// A mask of format 3 may span several names, which YAML cannot spell. Such a file is recorded again.
			if err := first.keepResults(); !errors.Is(err, errNotRepeatable) {
				return err
			}
		}
	}
	rejected, err := f.CheckRejections(first.run)
	if err != nil {
		return err
	}
	for _, write := range rejected {
		fmt.Fprintf(p.Out, "Recording a rejected write: %s\n", write)
	}
	merged, runs, err := p.learn(ctx, d, first)
	if err != nil {
		return err
	}
	merged.Adopt(f.Assertions(), runs) // the others were the recorder's summaries, and vary
	first.stateAssumptions(merged)
	if !first.cluster.disposable {
		merged.ForgetFindings()
	}
	if err := first.save(merged, runs); err != nil {
		return err
	}
	if len(report) > 0 {
		first.noteChangedRules(report.Text("", false), nil)
	}
	first.printUpdate(merged, len(runs))
	return nil
}

// keepResults is for a file that passes. It is rewritten only if it was converted, or its assumptions or findings
// have changed.
func (s *session) keepResults() error {
	isCurrent := s.file.Origin.Format == recording.CurrentFormat
	changed := s.stateAssumptions(s.file)
	hasOtherFindings := s.file.RecordFindings([]*recording.Run{s.run})
	if changed || hasOtherFindings || !isCurrent {
		if err := s.save(s.file, []*recording.Run{s.run}); err != nil {
			return err
		}
	}
	s.printFindings(s.file)
	switch {
	case changed:
		fmt.Fprintf(s.Out, "Updated the lines assume-success in %s.\n", s.document.title())
	case isCurrent && hasOtherFindings:
		fmt.Fprintf(s.Out, "Updated the findings in %s.\n", s.document.title())
	case isCurrent:
		fmt.Fprintf(s.Out, "%s is up to date.\n", s.document.title())
	}
	s.printStandIns()
	return nil
}

// save writes a file, once each run has passed a replay of its text.
func (s *session) save(f *recording.File, runs []*recording.Run) error {
	d := s.document
	original := ""
	written, err := d.store(f, func(written *recording.File) error {
		for _, run := range runs {
			if report, _ := judge(written, run); len(report) > 0 {
				return errUnstable(s.printable(report.Text("new", false)))
			}
		}
		if !s.file.LacksValues() {
			return nil
		}
		original = " The original is in " + d.path + originalSuffix + "."
		return d.keepOriginal()
	})
	if err != nil {
		return err
	}
	f.Renumber(written)
	d.printConverted(s.Out, original)
	return nil
}

func (s *session) printUpdate(merged *recording.File, runs int) {
	s.document.printNotes(s.Out)
	for i, step := range merged.Steps {
		if was := s.file.Steps[i].Exit(); was != 0 && step.Exit() == 0 {
			fmt.Fprintf(s.Out, "Warning: the command on line %d succeeded, so its \"? %d\" was removed.\n", step.Line, was)
		}
	}
	if !s.cluster.disposable && s.run.ReadPacked() {
		fmt.Fprintln(s.Out, recording.WithheldNotice)
	}
	for _, line := range merged.ExposingLines(s.run) {
		fmt.Fprintf(s.Out, "Warning: the command on line %d contains a secret, which stays in the file.\n", line)
	}
	for _, key := range s.run.PublicPasswords() {
		fmt.Fprintf(s.Out, "Warning: a Secret's %q is not masked elsewhere, because a name or image has the same word.\n",
			key)
	}
	if merged.HasHashes() {
		fmt.Fprintln(s.Out, hashesNotice)
	}
	fmt.Fprint(s.Out, merged.LooseOutput(s.document.path))
	s.printFindings(merged)
	fmt.Fprintf(s.Out, "Updated %s with %s from %s. Review the changes before you commit them.\n",
		s.document.title(), screen.Count(merged.Requests(), "request"), screen.Count(runs, "run"))
	s.printCaveats(merged)
}

// learn repeats the first run if it may, and returns what the runs agree on.
func (p *Replay) learn(ctx context.Context, d *document, first *session) (*recording.File, []*recording.Run, error) {
	f := first.file
	disposable := first.cluster.disposable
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
		if last, err = p.runOnce(ctx, d, merged, len(runs)); err != nil {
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
