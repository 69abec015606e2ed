package wire

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/internal/escape"
	"kuberow/walkthrough/ripple"
	"kuberow/walkthrough/wire/internal/recording"
)

// A Cluster is the server for one run of a recording's commands. Only Config is required.
type Cluster struct {
	Config *clientcmdapi.Config
	// Disposable means that the cluster was started for this run. Only then may an update run the commands several
	// times, and store the hashes of Secrets.
	Disposable bool
	// Settled waits until the controllers have reacted to all writes so far. It must be safe for concurrent use.
	Settled func(context.Context) error
	// BackOff delays the next retry of the writes that are still refused after a command. It may be nil.
	BackOff func()
	// KeepJobs suspends or resumes the deletion of finished Jobs.
	KeepJobs func(ctx context.Context, keep bool) error
	Stop     func() error
}

func (p *Replay) connect(ctx context.Context, format int) (*Cluster, error) {
	if p.Connect == nil {
		return &Cluster{Config: p.Config, Settled: p.Settled}, nil
	}
	return p.Connect(ctx, format)
}

func (c *Cluster) stop() error {
	if c.Stop == nil {
		return nil
	}
	return c.Stop()
}

// File replays or updates a recording. If same is false without an error, it has printed the differences.
func (p *Replay) File(ctx context.Context, path string) (same bool, err error) {
	d, err := readDocument(path)
	if err == nil && p.Update {
		err = checkWritable(path)
	}
	if err != nil {
		return false, err
	}
	if d.commands() == 0 {
		return false, fmt.Errorf(`%s has no commands; add a line such as "$ kubectl apply -f web.yaml"`, path)
	}
	// The recordings of several kubectl versions cannot be converted with one kubectl.
	converts := p.Update && p.Connect != nil && len(d.file.Versions) <= 1
	switch {
	case d.current == nil && !converts:
		return p.olderFile(ctx, d)
	case p.Update:
		if err := p.update(ctx, d); err != nil {
			return false, fmt.Errorf("%s was not updated: %w", path, err)
		}
		return true, nil
	case d.current.ChecksNothing():
		return false, fmt.Errorf("%s has commands but no recorded results; run kuberow replay --update %s", path, path)
	}
	return p.verify(ctx, d)
}

func (p *Replay) verify(ctx context.Context, d *document) (same bool, err error) {
	f := d.current
	s, err := p.runOnce(ctx, d, f, 0)
	failed := new(commandError)
	if s == nil || ctx.Err() != nil {
		return false, err
	}
	report := f.Compare(s.run)
	if err == nil && len(report) == 0 {
		if f.Requests() == 1 {
			fmt.Fprintln(p.Out, "The 1 request is as recorded.")
		} else if f.Requests() == 0 {
			fmt.Fprintln(p.Out, "The output is as recorded. The commands sent no request that is compared.")
		} else {
			fmt.Fprintf(p.Out, "All %d requests are as recorded.\n", f.Requests())
		}
		p.printUncompared(f)
		return true, nil
	}
	fmt.Fprint(p.Out, s.printable(report.Text(d.path, screen.Of(p.Out).Color)))
	switch {
	case errors.As(err, &failed):
		fmt.Fprintf(p.Out, "The replay stopped at line %d, because the command failed.\n", failed.step.Line)
	case err != nil:
		return false, err
	default:
		fmt.Fprintf(p.Out, "%s (- recorded, + now). If the new behavior is right, add --update.\n",
			ripple.Count(len(report), "difference"))
	}
	return false, nil
}

func (p *Replay) printUncompared(f *recording.File) {
	if names := f.Uncompared(); names != "" {
		fmt.Fprintf(p.Out, "Not compared in full: %s.\n", names)
	}
}

// An update runs the commands until a run holds no surprise, within these limits.
const (
	fewestRuns = 3
	mostRuns   = 6
)

func (p *Replay) update(ctx context.Context, d *document) (err error) {
	f := d.current
	var assertions []recording.Assertion
	if f == nil {
		if f, assertions, err = convert(d.file); err != nil {
			return err
		}
	}
	sameSeed := p.Seed == "" || p.Seed == f.Seed
	f.Seed = cmp.Or(p.Seed, f.Seed)
	first, err := p.runOnce(ctx, d, f, 0)
	if err != nil {
		return err
	}
	if d.current != nil && sameSeed && !f.ChecksNothing() && len(f.Compare(first.run)) == 0 {
		fmt.Fprintf(p.Out, "%s is up to date.\n", d.path)
		return nil
	}
	merged, runs, err := p.learn(ctx, d, first)
	if errors.Is(err, errNotRepeatable) && first.fallback != nil && ctx.Err() == nil {
		return first.fallback.save(d, err)
	}
	if err != nil {
		return err
	}
	dropped := merged.Adopt(assertions, runs)
	d.current = merged
	if err := d.save(); err != nil {
		return err
	}
	for _, failure := range first.newFailures {
		fmt.Fprintf(p.Out, "Recorded a failure: %s\n", failure.describe())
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
	fmt.Fprintf(p.Out, "Updated %s with %s from %s. Review the changes before you commit them.\n",
		d.path, ripple.Count(merged.Requests(), "request"), ripple.Count(len(runs), "run"))
	p.printUncompared(merged)
	return nil
}

// learn repeats the first run if it may, and returns a file that all runs pass.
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
	if len(first.newFailures) == d.commands() && !merged.HasRejection() {
		return nil, nil, fmt.Errorf("no command succeeded: %w", first.newFailures[0])
	}
	if disposable && !first.contacted && !p.confirmRepetition() {
		return nil, nil, errors.New("you chose not to repeat the commands")
	}
	for last, stable := first, !disposable; !stable; {
		// What derives from the clock, such as an expiry date, must differ between the runs.
		if err := sleep(ctx, time.Until(last.ended.Truncate(time.Second).Add(time.Second))); err != nil {
			return nil, nil, err
		}
		if screen.Of(p.Out).Terminal {
			fmt.Fprintf(p.Out, "Run %d, to find what varies...\n", len(runs)+1)
		}
		if last, err = p.runOnce(ctx, d, f, len(runs)); err != nil {
			if failed := new(commandError); errors.As(err, &failed) { // expecting the failure would not help
				err = fmt.Errorf("line %d: %s", failed.step.Line, failed.describe())
			}
			return nil, nil, fmt.Errorf("%w: run %d, on a new cluster: %w", errNotRepeatable, len(runs)+1, err)
		}
		runs = append(runs, last.run)
		if len(runs) >= fewestRuns {
			surprises := merged.Compare(last.run)
			stable = len(surprises) == 0
			if !stable && len(runs) == mostRuns {
				return nil, nil, errUnstable(surprises.Text("new", false))
			}
		}
		if merged, err = f.Merge(runs, true); err != nil {
			for _, failure := range slices.Concat(first.newFailures, last.newFailures) {
				err = fmt.Errorf("%w\n%s", err, failure.describe())
			}
			return nil, nil, fmt.Errorf("%w: %w", errNotRepeatable, err)
		}
	}
	for _, run := range runs {
		if report := merged.Compare(run); len(report) > 0 {
			return nil, nil, errUnstable(first.printable(report.Text("new", false)))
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

// A commandError is about a command that has begun to fail. The commands after it would only add noise.
type commandError struct {
	step   *recording.Step
	exit   int
	output string
}

func (e *commandError) describe() string {
	output := escape.Text(abridge(e.output))
	return strings.TrimSpace(fmt.Sprintf("%q exited with status %d:\n%s", e.step.Command, e.exit, output))
}

// Error implements error.
func (e *commandError) Error() string {
	return fmt.Sprintf("%s\nIf it should fail, end its recorded lines with \"? %d\".", e.describe(), e.exit)
}

var olderAssertion = regexp.MustCompile(`^ {1,4}([\w./\[\]-]+: [^→]+)$`)

// convert returns what the user wrote in a file of format 1 or 2, and each command's exit status.
func convert(old *File) (*recording.File, []recording.Assertion, error) {
	var assertions []recording.Assertion
	bare := &File{Trailer: old.Trailer, simulation: old.simulation, seed: old.seed}
	for _, step := range old.Steps {
		was := cmp.Or(step.Recordings[old.versions()[0]], &Recording{})
		for _, e := range was.Requests {
			request := parseEntry(e, true)
			for _, text := range e.Text[responseStart(e.Text):] {
				if m := olderAssertion.FindStringSubmatch(text); m != nil && !request.isVersion() {
					a := recording.Assertion{Command: bare.Commands(), Route: request.about(), Text: m[1]}
					assertions = append(assertions, a)
				}
			}
		}
		kept := &Recording{Exit: was.Exit}
		if len(was.Requests)+len(was.Output) > 0 {
			kept.Output = []string{"(recorded)"} // so that a new failure is not taken for a new command's
		}
		copied := *step
		copied.Recordings = map[string]*Recording{anyVersion: kept}
		bare.Steps = append(bare.Steps, &copied)
	}
	f, err := recording.Parse(bare.String())
	if err != nil {
		return nil, nil, err
	}
	for i, step := range f.Steps {
		step.Line = old.Steps[i].Line
	}
	return f, assertions, nil
}

// settleCommand waits for the effects of a command that has ended.
func (c *Cluster) settleCommand(ctx context.Context) error {
	if c.Settled == nil {
		return nil
	}
	err := c.Settled(ctx)
	if c.BackOff != nil {
		c.BackOff()
	}
	return err
}
