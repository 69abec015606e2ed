//go:build unix

// Measure runs the benchmarks and suites that the manual quotes, and writes their figures into it. Run it from the
// repository's root, with make measure.
//
// Each step replaces its file in the folder results, which is committed with the manual. Its whole output is in
// bin/measure. Package figures describes how results become text.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"kuberow/hack/figures"
)

func main() {
	list := flag.Bool("list", false, "print the steps and their commands")
	flag.Parse()
	if *list {
		for _, s := range steps {
			fmt.Printf("%-18s %s\n", s.name, s.command)
		}
		return
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	err := run(ctx, steps, flag.Args(), os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "measure:", err)
		os.Exit(1)
	}
}

// run runs the named steps. Without names, it runs those that have no result at this commit, so an interrupted run
// resumes. A failed step does not stop the others, because a whole run takes hours and is usually unattended.
func run(ctx context.Context, steps []step, names []string, out io.Writer) error {
	for _, name := range names {
		if !slices.ContainsFunc(steps, func(s step) bool { return s.name == name }) {
			return fmt.Errorf("unknown step %q; make measure STEPS=-list prints them", name)
		}
	}
	commit, err := measuredCommit(ctx)
	if err != nil {
		return err
	}
	store, err := figures.Load(".")
	if err != nil {
		return err
	}
	if _, err := store.Outdated(); err != nil { // report a damaged page now, not after hours
		return err
	}
	var failures error
	for _, s := range steps {
		last := store.Results[s.name]
		switch {
		case len(names) > 0 && !slices.Contains(names, s.name):
			continue
		case len(names) == 0 && last.Commit == commit:
			// Repeating failed tests unasked would publish the best of several runs.
			err = s.verdict(last)
		default:
			err = s.run(ctx, commit, out)
		}
		if ctx.Err() != nil {
			return errors.New("interrupted; run make measure again to resume")
		}
		if err != nil {
			failures = errors.Join(failures, fmt.Errorf("%s: %w; see %s", s.name, err, s.logPath()))
		}
	}
	return failures
}

func measuredCommit(ctx context.Context) (string, error) {
	commit, changes, err := figures.Source(ctx, ".")
	if changes != "" {
		return "", fmt.Errorf("figures must belong to a commit, but these changes are not committed:\n%s", changes)
	}
	return commit, err
}
