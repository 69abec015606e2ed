package wire

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/golden/internal/recording"
	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/redact"
	"kuberow/walkthrough/inspect/ripple"
)

// Replay runs the commands of a file again, and says what is not as recorded.
type Replay struct {
	Config *clientcmdapi.Config // of the server
	Env    []string
	Update bool // write what the commands do now
	Strict bool // reject unrecorded writes and added fields even in a recording of format 1
	Out    io.Writer
	Seed   string // of the server, if it is deterministic; Update stores it in the file
	// Settled waits until a server has done all that the commands so far began; nil for a server that cannot say so.
	Settled func(context.Context) error
	// Connect, if set, replaces Config and Settled, and is called for each run of the commands with the format whose
	// rules apply. Update then converts older files to format 4, and gives new ones format 5 or 6.
	Connect func(ctx context.Context, format int) (*Cluster, error)
	// Confirm, if set, is asked before Update repeats commands that never contacted their cluster.
	Confirm func(question string) bool

	disposable bool // see Cluster
	contacted  bool // a command has sent a request
	readPacked bool // a command has read a compressed Secret

	document   *document
	kubeconfig commandKubeconfig

	file    *File
	shell   Shell
	temp    string
	masks   redact.Masks
	compare *comparison
	fresh   map[*Step]*Recording
	changed map[*Step]bool

	jobs     []*job            // background commands whose writes are compared
	helpers  []*job            // those of "!" lines
	statuses map[string]string // the last status that the jobs wrote, by statusOwner
}

// patienceOfStep bounds one command, and the wait for a "!" command to succeed.
const patienceOfStep = 5 * time.Minute

// expectation matches a line that states what a command does.
var expectation = lazyregexp.New(`(?m)^[>|?] `)

// forFile returns a copy with the settings and none of the state.
func (p *Replay) forFile() *Replay {
	return &Replay{
		Config: p.Config, Env: slices.Clone(p.Env), Update: p.Update, Strict: p.Strict, Out: p.Out, Seed: p.Seed,
		Settled: p.Settled, statuses: map[string]string{},
	}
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
	if _, changes := d.firstChange(); changes && !p.Update && d.isNew() && d.isUnrecorded() {
		return false, d.errUnrecorded() // now, because format 1 would run the commands in the wrong shell first
	}
	// The recordings of several kubectl versions cannot be converted with one kubectl.
	converts := p.Update && p.Connect != nil && len(d.file.Versions) <= 1
	if err := d.checkContinued(p.Out, p.Update); err != nil {
		return false, err
	}
	if err := d.checkShellChanges(p.Out, converts || p.Update && d.current != nil); err != nil {
		return false, err
	}
	defer func() {
		if !same && ctx.Err() == nil {
			d.printHomeAdvice(p.Out)
		}
	}()
	switch {
	case d.current == nil && !converts:
		return p.olderFile(ctx, d)
	case p.Update:
		if err := p.update(ctx, d); err != nil {
			return false, fmt.Errorf("%s was not updated: %w", path, err)
		}
		return true, nil
	case d.conflicted:
		return false, d.errConflicts()
	case d.current.ChecksNothing():
		return false, d.errUnrecorded()
	}
	return p.verify(ctx, d)
}

func (p *Replay) verify(ctx context.Context, d *document) (same bool, err error) {
	f := d.current
	s, err := p.runOnce(ctx, d, f, runPlan{format: f.Format})
	failed := new(commandError)
	if s.ended.IsZero() || ctx.Err() != nil {
		return false, err
	}
	if errors.Is(err, errCannotRun) {
		s.printSkippedTests()
		return false, err
	}
	report, exposesSecret := judge(f, s.run)
	if exposesSecret {
		fmt.Fprintf(p.Out, "Warning: %s contains a Secret's value. To mask it, add --update.\n", d.path)
	}
	if err == nil && len(report) == 0 {
		if f.Requests() == 0 {
			fmt.Fprintln(p.Out, "The output is as recorded. The commands sent no request that is compared.")
		} else {
			p.printPassed(f.Requests())
		}
		s.printCaveats(f)
		return true, nil
	}
	fmt.Fprint(p.Out, f.ClientNotice(s.run, report))
	fmt.Fprint(p.Out, s.printable(report.Text(d.path, screen.Of(p.Out).Color)))
	s.printSkippedTests()
	switch {
	case errors.As(err, &failed):
		fmt.Fprintf(p.Out, "The replay stopped at line %d, because the command failed.%s\n", failed.step.Line, failed.advice)
	case err != nil:
		return false, err
	default:
		for _, failure := range s.newFailures {
			if failure.advice != "" {
				fmt.Fprintf(p.Out, "Line %d failed.%s\n", failure.step.Line, failure.advice)
			}
		}
		fmt.Fprintf(p.Out, "%s (- recorded, + now). If the new behavior is right, add --update.\n",
			ripple.Count(len(report), "difference"))
	}
	return false, nil
}

// judge compares a run with a file. Every verdict on formats 3 to 6 comes from here, in a replay and in an update.
func judge(f *recording.File, run *recording.Run) (report recording.Report, exposesSecret bool) {
	exposesSecret = f.MaskEscaped(run)
	report = f.Compare(run)
	if len(report) > 0 && f.PassesUnmasked(run) {
		return nil, true
	}
	return report, exposesSecret
}

func (p *Replay) printPassed(requests int) {
	if requests == 1 {
		fmt.Fprintln(p.Out, "The 1 request is as recorded.")
	} else {
		fmt.Fprintf(p.Out, "All %d requests are as recorded.\n", requests)
	}
}
