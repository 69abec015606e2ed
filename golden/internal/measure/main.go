//go:build unix

// Measure runs the benchmarks and suites that the manual quotes, and writes their figures into it. Run it from the
// repository's root, with make measure.
//
// Each step's output is kept under the measured commit, so an interrupted run resumes at its first unfinished step.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

func main() {
	list := flag.Bool("list", false, "print the steps and their commands")
	flag.Parse()
	if *list {
		for _, s := range steps {
			fmt.Printf("%-14s %s\n", s.name, s.command)
		}
		return
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	err := run(ctx, steps, figures, flag.Args(), os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "measure:", err)
		os.Exit(1)
	}
}

// run runs the named steps, or all, unless they have finished before. It then updates the manual. A failed step does
// not stop the others, because a whole run takes hours and is usually unattended.
func run(ctx context.Context, steps []step, figures string, names []string, out io.Writer) error {
	for _, name := range names {
		if !slices.ContainsFunc(steps, func(s step) bool { return s.name == name }) {
			return fmt.Errorf("unknown step %q; make measure STEPS=-list prints them", name)
		}
	}
	commit, err := measuredCommit(ctx)
	if err != nil {
		return err
	}
	logs := logs{filepath.Join("bin", "measure", commit), commit, steps}
	if err := os.MkdirAll(logs.dir, 0o755); err != nil {
		return err
	}
	var failures error
	for _, s := range steps {
		if len(names) > 0 && !slices.Contains(names, s.name) {
			continue
		}
		failures = errors.Join(failures, logs.run(ctx, s, out))
		if ctx.Err() != nil {
			return errors.New("interrupted; run make measure again to resume")
		}
	}
	return errors.Join(failures, publish(logs, figures, out))
}

// source selects the files that are not documentation or its templates.
var source = []string{"--", ".", ":!docs", ":!README.md", ":!golden/internal/measure/figures.tmpl"}

// measuredCommit returns the last commit that changed the source. Later edits of the manual keep its results valid.
func measuredCommit(ctx context.Context) (string, error) {
	git := func(args ...string) (string, error) {
		out, err := exec.CommandContext(ctx, "git", append(args, source...)...).CombinedOutput()
		if err != nil {
			return "", fmt.Errorf("git %s: %w: %s", args[0], err, out)
		}
		return strings.TrimRight(string(out), "\n"), nil
	}
	changes, err := git("status", "--porcelain")
	if err != nil {
		return "", err
	}
	if changes != "" {
		return "", fmt.Errorf("figures must belong to a commit, but these changes are not committed:\n%s", changes)
	}
	return git("log", "-1", "--abbrev=7", "--format=%h")
}
