//go:build unix

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"kuberow/hack/figures"
	"kuberow/internal/base/version"
)

func (s step) logPath() string { return filepath.Join("bin", "measure", s.name+".log") }

// run runs a step and records its result. Failed tests are a result. Any other failure, such as a missing tool, keeps
// the previous result.
func (s step) run(ctx context.Context, commit string, out io.Writer) error {
	_, _ = fmt.Fprintf(out, "%s %s: %s\n", time.Now().Format(time.TimeOnly), s.name, s.command)
	r := figures.Result{Command: s.command, Origin: figures.Begin(ctx, ".")}
	failure := s.execute(ctx, commit)
	var exit *exec.ExitError
	if failure != nil && !errors.As(failure, &exit) {
		return failure
	}
	output, err := os.ReadFile(s.logPath())
	if err != nil {
		return err
	}
	r.Engines = readEngines(string(output))
	if err := s.read(string(output), &r); err != nil {
		return errors.Join(failure, err)
	}
	if failure != nil && r.Tests == nil && len(r.FailedTests) == 0 {
		return failure
	}
	if after, err := measuredCommit(ctx); err != nil || after != commit || r.Commit != commit {
		return errors.Join(errors.New("the source changed during the run"), err)
	}
	if err := figures.Record(".", s.name, r); err != nil {
		return err
	}
	return s.verdict(r)
}

// execute runs the step's command, and writes its output to the log.
func (s step) execute(ctx context.Context, commit string) error {
	if err := os.MkdirAll(filepath.Dir(s.logPath()), 0o755); err != nil {
		return err
	}
	log, err := os.Create(s.logPath())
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
	cmd.Env = append(os.Environ(), "BUILD="+version.Source{Commit: commit}.Version(), "MEASURING=1")
	failure := cmd.Run()
	if err := errors.Join(log.Close(), ctx.Err()); err != nil {
		return err
	}
	return failure
}

// verdict returns an error if a result needs attention.
func (s step) verdict(r figures.Result) error {
	unexplained := len(r.FailedTests)
	if r.Tests != nil {
		unexplained = r.Tests.Unexplained
	}
	if unexplained > 0 {
		return errors.New("tests failed without a known cause")
	}
	return nil
}
