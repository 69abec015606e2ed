package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/onsi/ginkgo/v2/types"
)

type outcome int

const (
	notRun outcome = iota // skipped, or never reached
	passed
	failed
	explained // failed, with a cause in the machine or the engine
	outcomes
)

func (o outcome) String() string { return [...]string{"NOT RUN", "passed", "FAILED", "explained"}[o] }

type result struct {
	outcome outcome
	reason  string
}

// report collects the files that internal/e2e writes, one per test.
type report struct {
	dir     string
	names   []string // of the tests that should run
	causes  []cause
	results map[string]result // by test name
}

// follow prints results as they arrive, until done is closed.
func (r *report) follow(done <-chan struct{}) error {
	var errs error
	seen := map[string]bool{}
	for finished := false; !finished; {
		select {
		case <-done:
			finished = true
		case <-time.After(time.Second):
		}
		paths, err := filepath.Glob(filepath.Join(r.dir, "*.json"))
		errs = errors.Join(errs, err)
		for _, path := range paths {
			if !seen[path] {
				seen[path] = true
				errs = errors.Join(errs, r.read(path))
			}
		}
	}
	return errs
}

func (r *report) read(path string) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	var spec types.SpecReport
	if err := json.Unmarshal(data, &spec); err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	name := spec.FullText()
	r.results[name] = r.classify(spec)
	fmt.Printf("%3d/%d %s %.0fs %s\n",
		len(r.results), len(r.names), r.results[name].outcome, spec.RunTime.Seconds(), name)
	return nil
}

func (r *report) classify(spec types.SpecReport) result {
	reason := fmt.Sprintf("%s (%s)", firstLine(spec.Failure.Message), spec.Failure.Location)
	switch spec.State {
	case types.SpecStatePassed:
		return result{outcome: passed}
	case types.SpecStateSkipped, types.SpecStateInterrupted:
		return result{notRun, reason}
	}
	for _, c := range r.causes {
		if c.tests.MatchString(spec.FullText()) {
			return result{explained, c.text}
		}
	}
	return result{failed, reason}
}

func (r *report) allPassed() bool {
	return !slices.ContainsFunc(r.names, func(name string) bool { return r.results[name].outcome != passed })
}

// save writes one line per test, sorted by name: the name, the outcome and any reason, separated by tabs.
func (r *report) save(path string) error {
	if path == "" {
		return nil
	}
	var text []byte
	for _, name := range slices.Sorted(slices.Values(r.names)) {
		text = fmt.Appendf(text, "%s\t%s\t%s\n", name, r.results[name].outcome, r.results[name].reason)
	}
	return os.WriteFile(path, text, 0o644)
}

// summarize prints the tests that did not pass and a table. It returns errFailed unless each of them is explained.
func (r *report) summarize(w io.Writer) error {
	var text strings.Builder
	var total [outcomes]int
	bySIG := map[string][outcomes]int{}
	for _, name := range r.names {
		result, ok := r.results[name]
		if !ok {
			result.reason = "no result; see tests.log"
		}
		if result.outcome != passed {
			fmt.Fprintf(&text, "\n%s %s\n  %s\n", result.outcome, name, result.reason)
		}
		sig, _, _ := strings.Cut(strings.TrimPrefix(name, "[sig-"), "]")
		counts := bySIG[sig]
		counts[result.outcome]++
		bySIG[sig] = counts
		total[result.outcome]++
	}
	const row = "%-16s %7v %7v %10v %8v\n"
	fmt.Fprintf(&text, "\n"+row, "SIG", "PASSED", "FAILED", "EXPLAINED", "NOT RUN")
	for _, sig := range slices.Sorted(maps.Keys(bySIG)) {
		n := bySIG[sig]
		fmt.Fprintf(&text, row, sig, n[passed], n[failed], n[explained], n[notRun])
	}
	fmt.Fprintf(&text, row, "total", total[passed], total[failed], total[explained], total[notRun])
	_, err := io.WriteString(w, text.String())
	if total[failed]+total[notRun] > 0 {
		return errFailed
	}
	return err
}
