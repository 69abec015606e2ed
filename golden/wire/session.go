package wire

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"sync/atomic"
	"time"

	"kuberow/golden/internal/recording"
	"kuberow/internal/base/screen"
)

// A session runs the commands of a file of format 3 or later once.
type session struct {
	*Replay // a copy, which holds the shell and the background commands
	runPlan
	file    *recording.File
	cluster *Cluster
	run     *recording.Run
	pacer   *pacer

	converts bool      // the file may have assertions of an older format
	fallback *fallback // nil except in the first run of a conversion
	older    *outcome  // of the current line, for the fallback

	namespaces *namespaceHold // of the latest foreground command
	cleanup    *cleanupWatch  // likewise

	delayedNamespaces bool // a command has deleted a Namespace by the rules of recording.NamespaceHeader

	ended       time.Time
	newFailures []*commandError // of commands that have no recorded result yet
}

type runPlan struct {
	format  int // whose rules the cluster and the commands' environment follow
	earlier int // runs of this update

	mayPass bool // in an update: the file stays as it is if this run passes
}

// isTrial reports whether the run only decides if an update must convert a file of format 3.
func (s *session) isTrial() bool {
	return s.Update && s.disposable && s.format < recording.NestedFormat
}

// runOnce always returns a session. Its end is zero if no command ran.
func (p *Replay) runOnce(ctx context.Context, d *document, f *recording.File, plan runPlan) (s *session, err error) {
	s = &session{Replay: p.forFile(), runPlan: plan, file: f, run: recording.NewRun(time.Now())}
	s.converts = d.needsFallback()
	if s.cluster, err = p.connect(ctx, plan.format); err != nil {
		return s, err
	}
	defer func() { err = errors.Join(err, s.cluster.stop()) }()
	s.Config = s.cluster.Config
	s.Settled = s.cluster.settleCommand
	s.disposable = s.cluster.Disposable
	s.pacer = &pacer{cluster: s.cluster, deterministic: f.Seed != "" || p.Seed != "", earlier: plan.earlier}
	if err := s.pacer.start(ctx); err != nil {
		return s, err
	}
	defer s.closeShell()
	if err := s.openShell(d, plan.format); err != nil {
		return s, err
	}
	if plan.earlier == 0 && s.disposable && d.needsFallback() {
		s.fallback = s.newFallback(ctx, d)
	}
	surround(s.run, s.Env, s.temp, s.shell.Dir)
	s.run.MaskTemp(f)
	err = s.runSteps(ctx)
	s.ended = time.Now()
	return s, err
}

func (s *session) printable(report string) string {
	if s.cluster.Disposable {
		return abridge(report)
	}
	return abridge(recording.WithoutHashes(report))
}

// slowStep is the running time from which an update reports its progress within a run.
const slowStep = 30 * time.Second

func (s *session) runSteps(ctx context.Context) error {
	var last *recording.Step
	for i, step := range s.file.Steps {
		began := time.Now()
		if err := s.runStep(ctx, step); err != nil {
			return fmt.Errorf("line %d: %w", step.Line, err)
		}
		if took := time.Since(began); s.Update && took > slowStep {
			fmt.Fprintf(s.Out, "Line %d took %s.\n", step.Line, took.Round(time.Second))
		}
		if !step.Setup {
			last = step
		}
		// The "!" lines below a command may wait for a controller's reaction to it.
		if last == nil || i+1 < len(s.file.Steps) && s.file.Steps[i+1].Setup {
			continue
		}
		if err := s.awaitControllers(ctx, last); err != nil {
			return fmt.Errorf("line %d: %w", last.Line, err)
		}
		if s.fallback != nil {
			s.fallback.end()
		}
	}
	return nil
}

var errCannotRun = errors.New("could not run")

// The exit statuses with which sh reports a program that it cannot start.
const (
	exitNotExecutable = 126
	exitNotFound      = 127
)

func (s *session) runStep(ctx context.Context, step *recording.Step) error {
	ctx, cancel := context.WithTimeout(ctx, patienceOfStep)
	defer cancel()
	if !step.Setup {
		s.run.Begin()
		if !s.converts {
			s.run.DropReads(step)
		}
	}
	if s.fallback != nil {
		s.older = s.fallback.begin(step)
	}
	if command, ok := backgroundCommand(step.Runnable()); ok {
		return s.startBackground(step, command)
	}
	if step.Setup {
		return s.runSetup(ctx, step)
	}
	output, exit, err := s.execute(ctx, step)
	if err != nil || exit != 0 && exit != step.Exit() {
		s.adviseOnHome()
	}
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("it did not exit within %s:\n%s%s",
			patienceOfStep, screen.Escape(abridge(s.run.Hide(output))), s.explainWait(ctx))
	}
	if err != nil {
		return fmt.Errorf("%q %w: %w", step.Command, errCannotRun, err)
	}
	s.shell.keepState(exit)
	s.run.End(output, exit)
	s.shell.kept.add([]byte(output))
	if s.older != nil {
		s.older.output = output
		s.older.exit = exit
	}
	if exit == 0 || exit == step.Exit() {
		return s.settle(ctx)
	}
	failure := &commandError{step: step, exit: exit, output: s.run.Hide(output)}
	failure.advice = s.explainFailure(ctx, step.Command, output, exit)
	if exit == exitNotExecutable || exit == exitNotFound {
		remedy := fmt.Sprintf("\nIf a pod should return that status, add \"? %d\" below the command", exit)
		return fmt.Errorf("the command %w: %s%s",
			errCannotRun, failure.describe(), cmp.Or(s.explainMissing(output, exit), remedy))
	}
	// An update would wait for the same timeout in each run, and then record it as the expected result.
	if step.BeginsToFail(exit) || s.Update && timedOut(step.Command, output, exit) {
		return failure
	}
	s.newFailures = append(s.newFailures, failure)
	return s.settle(ctx)
}

// execute runs a command once, behind a proxy of its own.
func (s *session) execute(ctx context.Context, step *recording.Step) (output string, exit int, err error) {
	running, stop := context.WithCancel(ctx)
	defer stop()
	var bypassed atomic.Bool
	namespaces := s.newNamespaceHold(step)
	cleanup := &cleanupWatch{}
	s.namespaces = namespaces
	s.cleanup = cleanup
	o := &observer{
		run:      s.run,
		compares: func(*Exchange) bool { return !step.Setup },
		before: func(e *Exchange) {
			// The trial has failed, and a newly added helm test would wait for minutes.
			if s.isTrial() && e.Method != http.MethodGet && s.file.IsUnrecorded(step) {
				stop()
			}
			if s.kubeconfig.endpoint != nil && s.bypassesCopy(e) {
				bypassed.Store(true)
			}
			cleanup.observe(e)
			namespaces.pace(ctx, e, func() { s.pacer.before(ctx, e) })
		},
	}
	all := witnesses{o}
	if s.older != nil {
		all = append(all, s.older.screen) // last, because it discards bodies
	}
	proxy, env, err := s.openForeground(all)
	if err != nil {
		return "", 0, err
	}
	defer func() {
		_ = proxy.Close() // its listeners have nothing to flush
		s.contacted = s.contacted || proxy.used.Load()
		s.delayedNamespaces = s.delayedNamespaces || namespaces.delays && namespaces.sawDeletion()
		err = errors.Join(err, s.pacer.finish(ctx), namespaces.finish(ctx), s.noteKubeconfig(step.Line))
		if bypassed.Load() {
			err = errors.Join(err, s.noteBypass(step.Line))
		}
		if !step.Setup { // which may be waiting for the server
			err = errors.Join(err, o.err())
		}
	}()
	surroundProxy(s.run, proxy)
	s.shell.Env = env
	output, exit, err = s.shell.Run(running, expandLine(step.Runnable(), proxy.Address()))
	if errors.Is(err, exec.ErrWaitDelay) {
		err = errors.New(`it left a process running; to run the whole line in the background, write "(A; B) &"`)
	}
	return output, exit, err
}

// runSetup repeats a "!" command until it succeeds.
func (s *session) runSetup(ctx context.Context, step *recording.Step) error {
	const patience = 5 * time.Second // before the user learns why nothing happens
	began := time.Now()
	reported := false
	failure := fmt.Sprintf("%q did not exit", step.Command)
	for {
		output, exit, err := s.execute(ctx, step)
		switch {
		case ctx.Err() != nil:
			s.adviseOnHome()
			return fmt.Errorf("gave up after %s: %s%s", time.Since(began).Round(time.Second), failure, s.explainWait(ctx))
		case err != nil:
			return fmt.Errorf("%q %w: %w", step.Command, errCannotRun, err)
		case exit == 0:
			s.shell.keepState(exit) // only now, so that each attempt starts from the same state
			return s.settle(ctx)
		}
		failure = (&commandError{step: step, exit: exit, output: s.run.Hide(output)}).describe()
		if exit == exitNotExecutable || exit == exitNotFound {
			s.adviseOnHome()
			return fmt.Errorf("the command %w: %s", errCannotRun, failure+s.explainMissing(output, exit))
		}
		if !reported && time.Since(began) > patience {
			reported = true
			fmt.Fprintf(s.Out, "Retrying line %d for up to %s, because %s%s\n",
				step.Line, patienceOfStep, failure, s.explainFailure(ctx, step.Command, output, exit))
			if advice := s.shell.homeAdvice(); advice != "" {
				fmt.Fprintln(s.Out, advice)
			}
		}
		_ = sleep(ctx, retryPause(time.Since(began))) // the next attempt notices a timeout
	}
}

// retryPause grows with the wait, so that a "!" command that never succeeds does not keep a core busy.
func retryPause(waited time.Duration) time.Duration {
	return min(max(waited/10, 100*time.Millisecond), 5*time.Second)
}

func (s *session) startBackground(step *recording.Step, command string) error {
	older := &Step{Command: step.Command, Until: step.Setup}
	o := &observer{run: s.run, background: true, compares: (&job{step: older}).collects}
	j, err := s.startJob(older, command, o)
	if err != nil {
		return err
	}
	if step.Setup {
		s.helpers = append(s.helpers, j)
		return nil
	}
	s.jobs = append(s.jobs, j)
	s.run.End("", 0)
	return nil
}

// awaitControllers waits until the background commands have finished reacting to a step.
func (s *session) awaitControllers(ctx context.Context, step *recording.Step) error {
	quiet := quietReplay
	if s.Update {
		quiet = quietUpdate
	}
	began := time.Now()
	checked := began
	var idle time.Duration
	for len(s.jobs) > 0 && idle < quietGiveUp {
		activity, err := s.pollControllers(ctx, step)
		if err != nil {
			return err
		}
		idle += pollInterval
		if activity != "" {
			idle = 0
		}
		if activity != "" && time.Since(began) > patienceOfStep {
			return fmt.Errorf("the background commands did not stop within %s; the last sent %s", patienceOfStep, activity)
		}
		if time.Since(checked) > loopTime {
			if err := s.run.HotLoop(s.file, step); err != nil {
				return err
			}
			checked = time.Now()
		}
		if idle < quiet {
			continue
		}
		if expected, complete := s.file.BackgroundState(s.run); complete || !expected {
			break
		}
	}
	return s.run.HotLoop(s.file, step)
}

// pollControllers waits for one interval, and returns what a background command did in it, or "".
func (s *session) pollControllers(ctx context.Context, step *recording.Step) (activity string, err error) {
	if err := sleep(ctx, pollInterval); err != nil {
		return "", err
	}
	s.pacer.settleBriefly(ctx)
	for _, j := range s.jobs {
		writes, busy := j.take(&s.masks)
		starting, err := j.state(&s.masks)
		if err != nil {
			return "", errors.New(s.run.Hide(err.Error()))
		}
		if busy || starting {
			activity = "a new request"
		}
		for _, e := range writes {
			if route := e.Method + " " + e.path(); !s.file.Ignores(step, route) {
				activity = screen.Plain(route)
			}
			if s.fallback != nil {
				s.fallback.current.screen.add(e)
			}
		}
	}
	return activity, nil
}
