// Package replay runs the commands of a recording behind package wire's proxy, and compares or records what they do.
// README.md has a reading order.
package replay

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/golden/internal/recording"
	"kuberow/internal/base/screen"
	"kuberow/server"
)

// Replay holds the settings with which files are replayed. It has no state, so several files can run at once.
type Replay struct {
	Env    []string
	Out    io.Writer
	Update bool // write what the commands do now

	Config    *clientcmdapi.Config // of the user's own server; nil for a new cluster per run
	Seed      string               // of those clusters, in place of the file's; Update stores it
	Configure func(*server.Config) // if set, adjusts each of them

	// Confirm, if set, is asked before Update repeats commands that never contacted their cluster.
	Confirm func(question string) bool

	// For tests
	newCluster       func(context.Context) (*cluster, error)
	divergedPatience time.Duration
}

// File replays or updates a recording for which [ReadCases] has found none. If same is false without an error, it has
// printed the differences.
func (p *Replay) File(ctx context.Context, path string) (same bool, err error) {
	d, err := readDocument(path)
	if err != nil {
		return false, err
	}
	if len(d.file.CasePatterns) > 0 {
		return false, fmt.Errorf("%s has gained cases since it was first read; run the command again", path)
	}
	return p.document(ctx, d)
}

func (p *Replay) document(ctx context.Context, d *document) (same bool, err error) {
	path := d.path
	if p.Update {
		if err := checkWritable(path); err != nil {
			return false, err
		}
	}
	if d.file.OnDocker && p.Seed != "" {
		return false, fmt.Errorf("%s runs on real containers, which --deterministic cannot control", path)
	}
	if d.commands() == 0 {
		return false, fmt.Errorf(`%s has no commands; add a line such as "$ kubectl apply -f web.yaml"`, path)
	}
	if err := p.checkLostChange(d); err != nil {
		return false, err
	}
	d.fillDefaults()
	defer func() {
		if !same && ctx.Err() == nil {
			d.printNotes(p.Out)
		}
	}()
	switch {
	case p.Update:
		if err := p.update(ctx, d); err != nil {
			return false, fmt.Errorf("%s was not updated: %w", d.title(), err)
		}
		return true, nil
	case d.conflicted:
		return false, d.errConflicts()
	case d.file.LacksValues():
		return false, d.errLacksValues()
	case d.file.ChecksNothing():
		return false, fmt.Errorf("%[1]s has commands but no recorded results; run kuberow replay --update %[1]s", path)
	}
	return p.verify(ctx, d)
}

func (p *Replay) verify(ctx context.Context, d *document) (same bool, err error) {
	f := d.file
	s, err := p.runOnce(ctx, d, nil, 0)
	if s.ended.IsZero() || ctx.Err() != nil {
		return false, err
	}
	if errors.Is(err, errCannotRun) && !s.unfinished {
		s.noteChangedRules("", err)
		s.printStandIns()
		return false, err
	}
	report, exposesSecret := judge(f, s.run)
	if exposesSecret && !f.Readable {
		fmt.Fprintf(p.Out, "Warning: %s contains a secret. To mask it, add --update.\n", d.path)
	}
	if err == nil && len(report) == 0 {
		p.printPassed(f.Requests())
		s.printCaveats(f)
		s.printRecordedFindings()
		return true, nil
	}
	text := s.printable(report.Text(d.path, screen.Of(p.Out).Color))
	fmt.Fprint(p.Out, f.ClientNotice(s.run, report), text)
	s.noteChangedRules(text, err)
	s.printStandIns()
	failed := new(commandError)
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
			screen.Count(len(report), "difference"))
	}
	return false, nil
}

// judge compares a run with a file. Every verdict comes from here, in a replay and in an update.
func judge(f *recording.File, run *recording.Run) (report recording.Report, exposesSecret bool) {
	exposesSecret = f.MaskEscaped(run) || f.ShowsCredential(run)
	report = f.Compare(run)
	if len(report) > 0 {
		if passes, showsSecret := f.PassesWithOwnMasks(run); passes {
			return nil, exposesSecret || showsSecret
		}
	}
	return report, exposesSecret
}

func (p *Replay) printPassed(requests int) {
	switch requests {
	case 0:
		fmt.Fprintln(p.Out, "The output is as recorded. The commands sent no request that is compared.")
	case 1:
		fmt.Fprintln(p.Out, "The 1 request is as recorded.")
	default:
		fmt.Fprintf(p.Out, "All %d requests are as recorded.\n", requests)
	}
}
