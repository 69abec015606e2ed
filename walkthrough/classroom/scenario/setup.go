package scenario

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/walkthrough/classroom/scenario/format"
)

const (
	foregroundLimit = 5 * time.Minute
	// failureGrace is how long a foreground script may go on after the background script has failed. Most only wait
	// for a file that the other one creates last.
	failureGrace = 15 * time.Second
)

// Killercoda types a foreground script into the student's terminal, so its variables, aliases, functions and directory
// outlast it. Here it has its own shell, and these files pass them on.
const (
	profileFile = nodeDir + "/.profile" // from all pages so far, for a new shell
	pendingFile = nodeDir + "/.pending" // what the running shell has not read yet

	readProfile = "if [ -s " + profileFile + " ]; then . " + profileFile + "; fi"
	readPending = "if [ -s " + pendingFile + " ]; then . " + pendingFile + "; : >" + pendingFile + "; fi"
	bashrc      = "\nHISTFILE=~/.bash_history\n" + readProfile + "\nPROMPT_COMMAND='" + readPending + "'\n"
)

// job is a background script.
type job struct {
	file    string
	done    chan struct{}
	outcome outcome // valid once done is closed
}

// setUp runs the scripts of the current page, and returns the output of its foreground script. Some background
// scripts never exit, so it waits for one only for a.patience.
func (a *attempt) setUp(ctx context.Context) (output string) {
	page := a.page()
	foreground, abandon := context.WithCancelCause(ctx)
	defer abandon(nil)
	var background *job
	if page.Background != nil {
		background = a.startJob(page.Background, abandon)
	}
	var shown outcome
	if page.Foreground != nil {
		shown = a.runForeground(foreground, page.Foreground)
	}
	if background != nil {
		select {
		case <-background.done:
		case <-time.After(a.patience):
		case <-ctx.Done():
		}
	}
	a.collectJobs()
	if page.Foreground != nil {
		a.recordSetup(page.Foreground.File, shown)
	}
	a.settle(ctx)
	if len(a.Gaps)+len(a.Running)+len(a.Doubts) > 0 && page.Verify != nil {
		first, _ := a.runCheck(ctx)
		a.FailedAtFirst = !first.Passed && !first.Broken
	}
	return shown.output
}

func (a *attempt) startJob(script *format.Script, abandonForeground func(error)) *job {
	j := &job{file: script.File, done: make(chan struct{})}
	a.jobs = append(a.jobs, j)
	con := a.openConsole(format.ControlPlane, "bash")
	a.consoles.Go(func() {
		defer close(j.done)
		j.outcome = a.runScript(a.lifetime, con, "bash", script)
		if j.outcome.status != 0 || j.outcome.err != nil {
			time.AfterFunc(failureGrace, func() { abandonForeground(errors.New(j.file + " failed")) })
		}
	})
	return j
}

// collectJobs records the background scripts that have exited.
func (a *attempt) collectJobs() {
	a.Running = nil
	a.jobs = slices.DeleteFunc(a.jobs, func(j *job) bool {
		select {
		case <-j.done:
			a.recordSetup(j.file, j.outcome)
			return true
		default:
			a.Running = append(a.Running, j.file)
			return false
		}
	})
}

// recordSetup only warns about an exit status. Killercoda ignores it, so working scenarios have scripts that fail.
func (a *attempt) recordSetup(file string, o outcome) {
	a.log("# " + file + "\n" + o.output)
	switch problem := o.problem(); {
	case problem != "" && o.status == 0 && o.err == nil:
		a.Gaps = append(a.Gaps, file+" "+problem)
	case problem != "":
		a.Incomplete = append(a.Incomplete, file+" "+problem)
	case o.status != 0:
		a.Doubts = append(a.Doubts, fmt.Sprintf("%s exited with status %d: %s", file, o.status, lastLines(o.output, 1)))
	}
}

func (a *attempt) runForeground(ctx context.Context, script *format.Script) outcome {
	ctx, cancel := withLimit(ctx, foregroundLimit)
	defer cancel()
	con := a.openConsole(format.ControlPlane, "bash")
	con.run(ctx, readProfile)
	before := shellState(ctx, con)
	o := a.runScript(ctx, con, "source", script)
	if con.hasExited() || o.err != nil {
		return o
	}
	changes := slices.DeleteFunc(shellState(ctx, con), func(s string) bool { return slices.Contains(before, s) })
	for _, s := range statements(script.Source) {
		if _, isFunction := s.command.(*syntax.FuncDecl); isFunction {
			changes = append(changes, s.text)
		}
	}
	if len(changes) > 0 {
		text := strings.Join(changes, "\n") + "\n"
		_, o.err = a.exec(ctx, format.ControlPlane, "tee -a "+profileFile+" >>"+pendingFile, []byte(text))
	}
	return o
}

// shellState returns the commands that restore a shell's exported variables, aliases and directory.
func shellState(ctx context.Context, con *console) (commands []string) {
	for _, s := range statements(con.run(ctx, `export -p; alias; echo "cd '$PWD'"`).output) {
		name, _, _ := strings.Cut(s.text, " ")
		if slices.Contains([]string{"export", "declare", "alias", "cd"}, name) { // a job's output can be mixed in
			commands = append(commands, s.text)
		}
	}
	return commands
}
