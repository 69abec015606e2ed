package replay

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"kuberow/golden/internal/recording"
	"kuberow/golden/internal/script"
	"kuberow/golden/wire"
	"kuberow/internal/base/clusterenv"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/diagnose"
)

// A session runs the commands of a file once.
type session struct {
	*Replay
	document *document
	file     *recording.File
	learned  *recording.File // from the earlier runs of this update; nil in the first

	cluster *cluster
	pacer   *pacer
	run     *recording.Run

	env        []string // before it leads to a cluster
	temp, dir  string   // for replay's own files, and in which the commands start
	home       *clusterenv.Home
	kubeconfig commandKubeconfig
	shell      *shell // nil before the first command
	jobs       []*job

	latestOutput string             // as the latest foreground command wrote it
	cleanup      *cleanupWatch      // of that command
	contacted    bool               // a command has sent a request
	retried      bool               // a "!" line that may change its shell has failed
	unfinished   bool               // replay gave up waiting for a "$" command, whose requests so far are still compared
	newFailures  []*commandError    // of commands that have no recorded result yet
	findings     []diagnose.Finding // after the last command
	ended        time.Time
}

// patienceOfStep bounds one command, and the wait for a "!" command to succeed.
const patienceOfStep = 5 * time.Minute

// runOnce always returns a session. Its end is zero if no command ran.
func (p *Replay) runOnce(ctx context.Context, d *document, learned *recording.File, earlier int) (s *session, err error) {
	s = &session{Replay: p, document: d, file: d.file, learned: learned}
	s.run = recording.NewRun(time.Now())
	if s.cluster, err = p.connect(ctx, d); err != nil {
		return s, err
	}
	defer func() { err = errors.Join(err, s.cluster.close()) }()
	if s.file.Readable && s.cluster.disposable {
		s.run.ShowSecrets()
	}
	s.pacer = &pacer{cluster: s.cluster, deterministic: s.file.Seed != "" || p.Seed != "", earlier: earlier}
	if err := s.pacer.start(ctx); err != nil {
		return s, err
	}
	defer s.closeEnvironment()
	if err := s.openEnvironment(ctx); err != nil {
		return s, err
	}
	began := time.Now()
	if err = s.runSteps(ctx); err == nil {
		err = s.examine(ctx)
	}
	s.ended = time.Now()
	if p.Update && !s.cluster.disposable {
		var typed []string
		for _, step := range s.file.Steps {
			typed = append(typed, step.Command)
		}
		s.run.ReadInput(s.dir, began, nil, strings.Join(typed, "\n"))
	}
	return s, errors.Join(err, s.endShell(ctx))
}

func (s *session) printable(report string) string {
	if s.cluster.disposable {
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
	}
	return s.judgeJobs(ctx)
}

var errCannotRun = errors.New("could not run")

// isMissing recognizes the exit statuses with which a shell reports a program that it cannot start.
func isMissing(exit int) bool { return exit == 126 || exit == 127 }

func (s *session) runStep(ctx context.Context, step *recording.Step) error {
	ctx, cancel := context.WithTimeout(ctx, patienceOfStep)
	defer cancel()
	if !step.Setup {
		s.run.Begin()
		if !s.file.LacksValues() { // such a file may state a field of any response
			s.run.DropReads(step)
		}
	}
	if script.IsBackground(step.Runnable()) {
		return s.startJob(ctx, step)
	}
	ctx, waits, release := s.stopAtUnsimulated(ctx, step)
	defer release()
	if step.Setup {
		return s.runSetup(ctx, step, waits)
	}
	ctx, releaseCompared := s.stopIfDiverged(ctx)
	defer releaseCompared()
	return s.runCompared(ctx, step, waits)
}

// runCompared runs a "$" line in the foreground.
func (s *session) runCompared(ctx context.Context, step *recording.Step, waits *waitWatch) error {
	if _, err := s.shell.ask(ctx, noteDirectory); err != nil {
		return s.cannotRun(ctx, step, "", err)
	}
	s.cluster.unanswered.Store(nil)
	output, exit, err := s.execute(ctx, step, step.Runnable(), waits)
	isExpected := err == nil && (exit == 0 || exit == step.Exit())
	if !isExpected {
		s.adviseOnHome(step)
	}
	endedShell := errors.Is(err, errShellEnded)
	if s.unfinished = isUnfinished(err); s.unfinished {
		err = errors.Join(err, s.learnTemplateHashes(ctx))
		s.run.End(output, step.Exit())
	}
	if err != nil && !endedShell {
		return s.cannotRun(ctx, step, output, err)
	}
	if err := s.learnTemplateHashes(ctx); err != nil {
		return err
	}
	s.run.End(output, exit)
	s.shell.kept.add([]byte(output))
	if what := s.cluster.unanswered.Load(); what != nil { // the output may have only the status of that error
		return fmt.Errorf("the command %w: %s is not simulated.\n%s", errCannotRun, screen.Plain(*what), programRemedy)
	}
	if isExpected && exit == 0 && abandoned().MatchString(output) { // a pipe or a later command has dropped the status
		failure := commandError{step: step, output: s.run.Hide(output), advice: "\n" + programRemedy}
		return fmt.Errorf("the command %w: %s", errCannotRun, failure.describe())
	}
	if isExpected {
		return s.cluster.settleCommand(ctx)
	}
	failure := s.describeFailure(ctx, step, output, exit, endedShell)
	if err := s.stopAt(ctx, failure); err != nil {
		return err
	}
	s.newFailures = append(s.newFailures, failure)
	return s.cluster.settleCommand(ctx)
}

// stopAt returns nil if the run may continue after a failure that the file does not state.
func (s *session) stopAt(ctx context.Context, failure *commandError) error {
	step := failure.step
	switch {
	case failure.endedShell:
		return failure
	case notSimulated().MatchString(s.latestOutput):
		return fmt.Errorf("the command %w: %s", errCannotRun, failure.describe())
	case isMissing(failure.exit):
		return fmt.Errorf("the command %w: %s\nIf that status is intended, add \"? %d\" below the command",
			errCannotRun, failure.describe(), failure.exit)
	case script.ChangesDirectory(step.Runnable()):
		advice, err := s.explainDirectory(ctx)
		if err != nil {
			return err
		}
		if advice != "" {
			failure.advice += advice
			return failure
		}
	}
	// An update would wait for the same timeout in each run, and then record it as the expected result.
	if step.BeginsToFail(failure.exit) || s.Update && timedOut(step.Command, s.latestOutput, failure.exit) {
		return failure
	}
	return nil
}

func (s *session) cannotRun(ctx context.Context, step *recording.Step, output string, err error) error {
	output = screen.Escape(abridge(s.run.Hide(output)))
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		err = fmt.Errorf("it did not exit within %s:\n%s%s", patienceOfStep, output, s.explainWait(ctx))
	case errors.Is(err, errDiverged):
		err = fmt.Errorf("%w:\n%s%s", err, output, s.explainWait(context.WithoutCancel(ctx)))
	case errors.Is(err, errSyntax), errors.Is(err, errShellEnded):
		err = fmt.Errorf("%w:\n%s%s", err, output, s.explainCommand(step))
	}
	return fmt.Errorf("%q %w: %w", step.Title(), errCannotRun, err)
}

// execute runs a command once, behind a proxy of its own.
func (s *session) execute(
	ctx context.Context, step *recording.Step, command string, waits *waitWatch,
) (output string, exit int, err error) {
	var bypassed atomic.Bool
	namespaces := s.newNamespaceHold()
	cleanup := &cleanupWatch{}
	s.cleanup = cleanup
	o := &observer{
		run: s.run, home: s.home, compares: func(*wire.Exchange) bool { return !step.Setup },
		before: func(e *wire.Exchange) {
			if s.bypassesCopy(e) {
				bypassed.Store(true)
			}
			cleanup.observe(e)
			namespaces.pace(ctx, e, func() { s.pacer.before(ctx, e) })
		},
	}
	proxy, _, err := s.openForeground(witnesses{o, waits})
	if err != nil {
		return "", 0, err
	}
	surroundProxy(s.run, proxy)
	s.latestOutput, exit, err = s.shell.run(ctx, expandLine(command, proxy.Address()))
	cleanup.end(time.Now())
	_ = proxy.Close() // its listeners have nothing to flush
	s.contacted = s.contacted || proxy.Used()
	if ctx.Err() == nil {
		err = errors.Join(err, s.pacer.finish(ctx), namespaces.finish(ctx), s.noteKubeconfig(step.Line))
	}
	if bypassed.Load() {
		err = errors.Join(err, s.noteBypass(step.Line))
	}
	if !step.Setup { // which may be waiting for the server
		err = errors.Join(err, o.err())
	}
	return s.home.RealPaths(s.latestOutput), exit, err
}

// runSetup repeats a "!" command until it succeeds. Each attempt starts in the same directory.
func (s *session) runSetup(ctx context.Context, step *recording.Step, waits *waitWatch) error {
	const patience = 5 * time.Second // before the user learns why nothing happens
	began := time.Now()
	reported := false
	failure := fmt.Sprintf("%q did not exit", step.Title())
	prepare := noteDirectory
	for {
		var output string
		var exit int
		_, err := s.shell.ask(ctx, prepare)
		if err == nil {
			output, exit, err = s.execute(ctx, step, asAttempt(step.Runnable()), waits)
		}
		switch {
		case errors.Is(ctx.Err(), context.DeadlineExceeded):
			s.adviseOnHome(step)
			return fmt.Errorf("gave up after %s: %s%s", time.Since(began).Round(time.Second), failure, s.explainWait(ctx))
		case err != nil:
			return s.cannotRun(ctx, step, output, err)
		case exit == 0:
			return s.cluster.settleCommand(ctx)
		}
		failed := &commandError{step: step, exit: exit, output: s.run.Hide(output), advice: s.explainCommand(step)}
		failure = failed.describe()
		if isMissing(exit) {
			s.adviseOnHome(step)
			return fmt.Errorf("the command %w: %s", errCannotRun, failure)
		}
		if !reported && time.Since(began) > patience {
			reported = true
			fmt.Fprintf(s.Out, "Retrying line %d for up to %s, because %s%s\n",
				step.Line, patienceOfStep, failure, s.explainFailure(ctx, step.Command, output, exit))
			if advice := s.home.Advice(s.latestOutput, step.Runnable()); advice != "" {
				fmt.Fprintln(s.Out, advice)
			}
		}
		s.retried = s.retried || script.MayChangeShell(step.Runnable())
		prepare = `\command test "$PWD" = "$kuberow_dir" || \command cd "$kuberow_dir"`
		_ = sleep(ctx, retryPause(time.Since(began))) // the next attempt notices a timeout
	}
}

// retryPause grows with the wait, so that a "!" command that never succeeds does not keep a core busy.
func retryPause(waited time.Duration) time.Duration {
	return min(max(waited/10, 100*time.Millisecond), 5*time.Second)
}

// endShell gives an EXIT trap a proxy, because on the user's own server it may have to clean up. It is not compared.
func (s *session) endShell(ctx context.Context) error {
	if !s.shell.isRunning() || s.kubeconfig.lost != nil {
		return nil
	}
	proxy, _, err := s.openForeground(witnesses{})
	if err != nil {
		return err
	}
	defer func() { _ = proxy.Close() }() // its listeners have nothing to flush
	ctx, cancel := context.WithTimeout(ctx, patienceOfStep)
	defer cancel()
	if err := s.shell.end(ctx); err != nil {
		return fmt.Errorf("run the shell's EXIT trap: %w", err)
	}
	return nil
}
