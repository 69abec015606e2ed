package wire

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/inspect/ripple"
)

// This file replays and updates recordings of formats 1 and 2.

// beginOlder prepares to compare a run with p.file, and reports whether an update gives the file format 2.
func (p *Replay) beginOlder(version string) (upgrade bool) {
	p.file.seed = cmp.Or(p.Seed, p.file.seed)
	// The recordings of other kubectl versions are not rewritten, so a file that has any keeps its format.
	upgrade = p.Update && p.file.format < strictFormat && slices.Equal(p.file.versions(), []string{version})
	if upgrade {
		p.file.format = strictFormat
	}
	p.compare = newComparison()
	p.fresh = map[*Step]*Recording{}
	p.changed = map[*Step]bool{}
	return upgrade
}

// olderFile replays or updates a file of format 1 or 2.
func (p *Replay) olderFile(ctx context.Context, d *document) (same bool, err error) {
	cluster, err := p.connect(ctx, max(d.file.format, 1))
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, cluster.stop()) }()
	p = p.forFile()
	p.Config = cluster.Config
	p.Settled = cluster.settleCommand
	p.disposable = cluster.Disposable
	p.file = d.file
	path := d.path
	defer p.closeShell()
	if err := p.openShell(d, d.file.format); err != nil {
		return false, err
	}
	p.shell.failed = p.adviseOnHome
	version, err := p.version(ctx)
	if err != nil {
		return false, err
	}
	before := p.file.String()
	upgrade := p.beginOlder(version)
	if err := p.steps(ctx, version); err != nil {
		return false, err
	}
	if p.Update {
		if err = p.write(d, version, before); err == nil && upgrade {
			fmt.Fprintf(p.Out, "It now has format %d: unrecorded writes and added fields fail the replay.\n", strictFormat)
		}
		return err == nil, err
	}
	// With strict rules, a file that has only ignore rules still checks that there is no other write.
	hasRules := len(p.file.ignore) > 0 ||
		slices.ContainsFunc(p.file.Steps, func(s *Step) bool { return len(s.ignore) > 0 })
	checksWrites := hasRules && (p.Strict || p.file.format >= strictFormat)
	if !expectation().Match(d.archive.Comment) && !checksWrites {
		return false, d.errUnrecorded()
	}
	if same = len(p.compare.differences) == 0; same {
		p.printPassed(p.compare.total)
	} else {
		p.compare.print(filepath.Base(path), p.Out)
	}
	return same, nil
}

var minorVersion = lazyregexp.New(`GitVersion:"v(1\.\d+)|Client Version: v(1\.\d+)`)

// version finds which of a file's recordings holds, by the kubectl that is there.
func (p *Replay) version(ctx context.Context) (string, error) {
	if len(p.file.Versions) == 0 {
		return anyVersion, nil
	}
	p.shell.Env = p.Env
	out, _, err := p.shell.Run(ctx, "kubectl version --client")
	m := minorVersion().FindStringSubmatch(out)
	if err != nil || m == nil {
		return "", fmt.Errorf("get the kubectl version: %w", cmp.Or(err, fmt.Errorf("unexpected output %q", out)))
	}
	if v := m[1] + m[2]; p.Update || slices.Contains(p.file.Versions, v) {
		return v, nil
	}
	return "", fmt.Errorf("the file was recorded with kubectl %s, but the installed version is %s%s",
		strings.Join(p.file.Versions, ", "), m[1], m[2])
}

var madeUp = lazyregexp.New(`<secret:?(\d*)>`)

// outcome is what the command of a "$" line did.
type outcome struct {
	step   *Step
	screen *Screen
	output string
	exit   int
}

// steps runs and compares each step.
func (p *Replay) steps(ctx context.Context, version string) error {
	var last *outcome
	for i, step := range p.file.Steps {
		o, err := p.step(ctx, step, version)
		if err != nil {
			return err
		}
		// The "!" lines below a command may wait for a controller's reaction to it.
		waiting := len(p.jobs) > 0 && i+1 < len(p.file.Steps) && p.file.Steps[i+1].Until
		if last = cmp.Or(o, last); last == nil || waiting {
			continue
		}
		if err := p.check(ctx, last, version); err != nil {
			return err
		}
		last = nil
	}
	return nil
}

// newScreen returns the witness that describes a command in the format of p.file.
func (p *Replay) newScreen(command string) *Screen {
	screen := NewScreen(io.Discard, strings.Fields(command))
	screen.keep = true
	screen.inFile = p.file.style()
	screen.teller.masks = &p.masks
	p.masks.LearnCommand(screen.Command)
	return screen
}

// step runs a command. A "!" line has no outcome.
func (p *Replay) step(ctx context.Context, step *Step, version string) (*outcome, error) {
	ctx, cancel := context.WithTimeout(ctx, patienceOfStep)
	defer cancel()
	command := madeUp().ReplaceAllString(step.Command, "made-up-secret-$1")
	screen := p.newScreen(command)
	if command, ok := backgroundCommand(command); ok {
		j, err := p.startJob(step, command)
		if err != nil {
			return nil, err
		}
		if step.Until {
			p.helpers = append(p.helpers, j)
			return nil, nil
		}
		p.jobs = append(p.jobs, j)
		return &outcome{step: step, screen: screen}, nil
	}
	proxy, env, err := p.openForeground(screen)
	if err != nil {
		return nil, err
	}
	defer proxy.Close()
	defer func() { _ = p.noteKubeconfig(step.Line) }() // which can only warn in these formats
	p.shell.Env = env
	command = expandLine(command, proxy.Address())
	output, exit, err := p.shell.Run(ctx, command)
	// Earlier releases replaced every {}. A command that relies on that cannot have reached the server.
	expectsRequests := step.Recordings[version] != nil && len(step.Recordings[version].Requests) > 0
	if old := expandBare(command, proxy.Address()); old != command && err == nil && !proxy.used.Load() &&
		(expectsRequests || step.Until && exit != 0) {
		command = old
		output, exit, err = p.shell.Run(ctx, command)
	}
	if step.Until && !errors.Is(err, errTooMuchOutput) {
		if err == nil && exit == 0 {
			return nil, nil
		}
		return nil, p.shell.Until(ctx, command)
	}
	if errors.Is(err, context.Canceled) || errors.Is(err, errTooMuchOutput) {
		return nil, fmt.Errorf("run %q: %w", step.Command, err)
	}
	if err != nil {
		return nil, fmt.Errorf("run %q: %w; a recorded command must exit on its own within 5 minutes", step.Command, err)
	}
	if err := p.settle(ctx); err != nil {
		return nil, fmt.Errorf("wait for the cluster to settle after %q: %w", step.Command, err)
	}
	p.shell.kept.add([]byte(output))
	return &outcome{step, screen, output, exit}, nil // closing the proxy completes the screen
}

// check compares an outcome with its recording, and keeps it for Update.
func (p *Replay) check(ctx context.Context, o *outcome, version string) error {
	ctx, cancel := context.WithTimeout(ctx, patienceOfStep)
	defer cancel()
	if len(p.jobs) > 0 {
		recorded := cmp.Or(o.step.Recordings[version], &Recording{})
		if err := p.awaitJobs(ctx, o.screen, p.matcherOf(o), recorded); err != nil {
			return fmt.Errorf("line %d: wait for the background commands: %w", o.step.Line, err)
		}
	}
	return p.compareOutcome(o, version)
}

func (p *Replay) matcherOf(o *outcome) matcher {
	return matcher{strict: p.Strict || o.screen.inFile.strict, ignore: slices.Concat(p.file.ignore, o.step.ignore)}
}

func (p *Replay) compareOutcome(o *outcome, version string) error {
	step := o.step
	screen := o.screen
	m := p.matcherOf(o)
	recorded := step.Recordings[version]
	before := len(p.compare.differences)
	if recorded == nil && !m.strict && !p.Update {
		return nil
	}
	recorded = cmp.Or(recorded, &Recording{})
	now := screen.run(p.compare.values, m, o.output, o.exit)
	p.compare.hold(m, recorded, step.Line, now)
	if !p.Update {
		return nil
	}
	if err := now.setupError(recorded); err != nil {
		return fmt.Errorf("the recording was not updated because %q could not run: %w", step.Command, err)
	}
	p.fresh[step] = screen.recording(m.ignore, o.output, o.exit, len(p.fresh) > 0)
	p.readPacked = p.readPacked || screen.teller.readPacked
	if p.readPacked && !p.disposable {
		p.fresh[step].withholdOutput(p.Out)
	}
	p.changed[step] = len(p.compare.differences) > before
	return nil
}

// setupError reports a missing program or an unreachable server. Such a run must not replace a good recording.
func (r *run) setupError(recorded *Recording) error {
	if r.exit != recorded.Exit && (r.exit == exitNotExecutable || r.exit == exitNotFound) {
		return fmt.Errorf("exit status %d: %s", r.exit, abridge(strings.Join(r.output, "\n")))
	}
	for _, s := range r.requests {
		if s.fact.Err != nil && !s.superseded {
			return s.fact.Err
		}
	}
	return nil
}

// write puts what the commands did now into the file, whose text was before. A command that behaves as recorded keeps
// its lines. If any does not, placeholders must have one numbering throughout, so those of other commands may change.
func (p *Replay) write(d *document, version, before string) error {
	var fresh []*Recording
	for _, step := range p.file.Steps {
		if r := p.fresh[step]; r != nil {
			fresh = append(fresh, r)
		}
	}
	NewNames("").name(p.file.style(), fresh...)
	differs := func(step *Step, numbered bool) bool {
		r := p.fresh[step]
		return r != nil && (p.changed[step] || r.behavior(numbered) != step.Recordings[version].behavior(numbered))
	}
	renumber := slices.ContainsFunc(p.file.Steps, func(step *Step) bool { return differs(step, false) })
	updated := 0
	for i, step := range p.file.Steps {
		if !differs(step, renumber) {
			continue
		}
		updated++
		r := p.fresh[step]
		p.file.Set(step, version, r)
		if p.changed[step] { // Set overlooks a change in the order or number of requests
			step.Recordings[version] = r
		}
		if next := p.file.Steps[i+1:]; len(next) > 0 && !slices.Contains(next[0].Prose, "") && r.open() {
			next[0].Prose = slices.Concat([]string{""}, next[0].Prose)
		}
	}
	if p.file.String() == before {
		fmt.Fprintf(p.Out, "%s is up to date.\n", d.path)
		return nil
	}
	if err := d.save(); err != nil {
		return err
	}
	fmt.Fprintf(p.Out, "Updated %s in %s. Review the changes before you commit them.\n",
		ripple.Count(updated, "command"), d.path)
	return nil
}
