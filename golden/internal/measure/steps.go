//go:build unix

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"kuberow/internal/version"
)

// A step is a command whose output the manual quotes.
type step struct {
	name, command string
}

// steps has the suites first. A fix for what they find is a new commit, which starts the run again.
var steps = []step{
	{"pods", ".ci/run make pods"},
	{"windows", ".ci/run make test-windows"},
	{"fault", "make fault"},
	{"scenarios", "make scenarios"},
	{"crossings", ".ci/run make crossings"},
	{"operator", "make operator"},
	{"lessons", "make lessons"},
	{"drills", "make drills"},
	{"test-class", ".ci/run make test-class"},
	{"guest", ".ci/run make guest"},
	{"gateway", "make conformance RUNTIME=docker SUITE=gateway"},
	{"simulated", "make conformance"},
	{"networkpolicy", "make conformance RUNTIME=docker SUITE=networkpolicy"},
	{"docker", "make conformance RUNTIME=docker"},
	{"kubelet", "make conformance RUNTIME=kubelet"},
	{"upstream", "make conformance RUNTIME=kubelet UPSTREAM=bin/node-tools/bin"},
	{"linear", "make linear"},

	{"compare", "make compare && cat bin/comparison.txt"},
	{"scale", "make compare-scale SCALE=500,5000 SYSTEMS=kuberow"},
	{"kwok", "make compare-scale"},
	{"startup", "make bench-simulated FOCUS=Startup ROUNDS=5"},
	{"class", ".ci/run make bench-class"},
	{"load", "make load"},
}

// logs is the directory that has one file for each step that has finished at a commit.
type logs struct {
	dir, commit string
	steps       []step
}

var errNotMeasured = errors.New("not measured")

func (l logs) path(name string) string { return filepath.Join(l.dir, name+".log") }

func (l logs) read(name string) (result, error) {
	i := slices.IndexFunc(l.steps, func(s step) bool { return s.name == name })
	if i < 0 {
		return result{}, fmt.Errorf("unknown step %q", name)
	}
	text, err := os.ReadFile(l.path(name))
	if errors.Is(err, fs.ErrNotExist) {
		err = errNotMeasured
	}
	return result{l.steps[i].command, string(text)}, err
}

// run runs a step unless it has finished. A conformance run has finished even if tests failed: repeating it until
// they pass would publish the best of several runs.
func (l logs) run(ctx context.Context, s step, out io.Writer) error {
	r, err := l.read(s.name)
	if errors.Is(err, errNotMeasured) {
		_, _ = fmt.Fprintf(out, "%s %s: %s\n", time.Now().Format(time.TimeOnly), s.name, s.command)
		if err = l.execute(ctx, s); err == nil {
			r, err = l.read(s.name)
		}
	}
	if err != nil {
		return fmt.Errorf("%s: %w", s.name, err)
	}
	// Upstream's control plane is older than the tests, and fails some.
	if c, err := r.Conformance(); err == nil && c.unexplained > 0 && s.name != "upstream" {
		return fmt.Errorf("%s: tests failed without a known cause; see %s", s.name, l.path(s.name))
	}
	return nil
}

func (l logs) execute(ctx context.Context, s step) error {
	unfinished := l.path(s.name + ".unfinished")
	log, err := os.Create(unfinished)
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, "sh", "-c", s.command)
	cmd.Stdout = log
	cmd.Stderr = log
	// The shell does not forward signals, so the whole process group is told to stop.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM) }
	// The binary names the measured commit even after the manual has changed.
	cmd.Env = append(os.Environ(), "BUILD="+version.Source{Commit: l.commit}.Version())
	failure := cmd.Run()
	if err := errors.Join(log.Close(), ctx.Err()); err != nil {
		return err
	}
	if failure != nil {
		text, _ := os.ReadFile(unfinished) // an unreadable log has no summary either
		if _, err := (result{text: string(text)}).Conformance(); err != nil {
			return fmt.Errorf("%w; see %s", failure, unfinished)
		}
	}
	if commit, err := measuredCommit(ctx); err != nil || commit != l.commit {
		return errors.Join(errors.New("the source changed during the step"), err)
	}
	return os.Rename(unfinished, l.path(s.name))
}
