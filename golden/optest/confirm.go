package optest

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
)

// A run that goes wrong proves little: the machine may be overloaded, or a value may only have looked stable. This file
// decides which further runs it takes to get a finding. It starts them through test.runOnce, which tests replace.

// maxRevisions limits how often one fault is repeated because a new clean run differed.
const maxRevisions = 3

// A baseline is what faulted runs are judged by. It is never modified: a clean run that differs yields a new one.
type baseline struct {
	clean          []*result
	reference      *reference
	lastingWatches map[string]int // open at the end of every clean run, by resource
}

func newBaseline(clean []*result) *baseline {
	b := &baseline{clean: clean, reference: newReference(clean), lastingWatches: maps.Clone(clean[0].openWatches)}
	for _, run := range clean {
		for resource, n := range b.lastingWatches {
			b.lastingWatches[resource] = min(n, run.openWatches[resource])
		}
	}
	return b
}

// rechecks are the clean runs that follow the first ones.
type rechecks struct {
	baseline   atomic.Pointer[baseline]
	rechecking sync.Mutex // held during such a run
	begun      atomic.Int64
	broken     bool     // one of them failed, so more would tell nothing
	recheckErr error    // of the last one
	unstable   []string // how they differed from the runs before them
}

// runClean returns the results of the first clean runs, or nil if they have a finding.
func (t *test) runClean(ctx context.Context) ([]*result, error) {
	t.status("Running without faults")
	results := make([]*result, cleanRuns)
	err := t.each(ctx, cleanRuns, func(ctx context.Context, i int) (err error) {
		results[i], err = t.tryClean(ctx, i)
		return err
	})
	// Clean runs are repetitions of each other, so only one that fails needs confirming.
	for i := 0; err == nil && i < cleanRuns; i++ {
		if results[i], err = t.confirmClean(ctx, results[i]); err == nil && results[i].problem != "" {
			t.add(results[i])
			return nil, nil
		}
	}
	if err != nil {
		return nil, err
	}
	if t.learnCues(results) {
		results[0].discard()
		t.note("The script cleans up after itself, so the state is also compared before each cleanup.")
		return t.runClean(ctx)
	}
	t.add(results[0])
	if t.Keep != "" {
		err = t.keep(results[0], "")
	}
	return results, err
}

// tryClean runs without a fault. An operator that does not even start ends the test. One that has started gets a second
// chance, because on an overloaded machine it can lose its lease.
func (t *test) tryClean(ctx context.Context, nth int) (*result, error) {
	res, err := t.runOnce(ctx, fault{kind: clean, write: write{nth: nth}}, nil)
	if err == nil && res.setup && !res.scriptStarted {
		return nil, t.cannotRun(res)
	}
	return res, err
}

// confirmClean repeats a clean run that had a problem, and returns the second result.
func (t *test) confirmClean(ctx context.Context, first *result) (*result, error) {
	if first.problem == "" {
		return first, nil
	}
	second, err := t.runOnce(ctx, first.fault, nil)
	switch {
	case err != nil:
		return nil, err
	case second.problem == "":
		return second, t.doubt(first, passedAgain)
	case second.setup:
		return nil, t.cannotRun(second)
	}
	first.discard()
	return second, t.keep(second, "")
}

func (t *test) cannotRun(res *result) error {
	if err := t.keep(res, ""); err != nil {
		return err
	}
	failed := &failure{problem: res.problem, details: res.details}
	when := "without any fault"
	if res.fault.kind != clean {
		when = "with " + res.fault.String()
	}
	return fmt.Errorf("%s, %w\nThe database and logs are in %s", when, failed, res.kept)
}

// judge returns the final result of a fault. It is a finding if two runs go wrong after the fault, and a clean run
// that starts after them still matches the baseline of the second. A value such as the current minute is then the same
// before and after that run, so it cannot be the cause.
func (t *test) judge(ctx context.Context, f fault) (*result, error) {
	suspect, err := t.tryFault(ctx, f)
	if err != nil || suspect.problem == "" {
		return suspect, err
	}
	if t.overlapsOnlyInPods() {
		t.confirmingAlone.Add(1)
		defer t.confirmingAlone.Add(-1)
	}
	for revisions := 0; ; revisions++ {
		again, err := t.tryFault(ctx, f)
		if err != nil {
			return nil, err
		}
		if again.problem == "" {
			return again, t.doubt(suspect, whyUnconfirmed(suspect, again))
		}
		suspect.discard()
		if again.outOfTime {
			return nil, t.cannotRun(again)
		}
		suspect = again
		if err := t.recheck(ctx); err != nil {
			if ctx.Err() == nil {
				_ = t.doubt(suspect, cleanFailed) // err says more
			}
			return nil, err
		}
		if suspect.baseline == t.baseline.Load() || revisions == maxRevisions {
			return suspect, t.keep(suspect, "")
		}
	}
}

func whyUnconfirmed(suspect, again *result) string {
	switch {
	case again.skipped != "":
		return notInjectedAgain
	case again.baseline != suspect.baseline:
		return cleanDiffered
	}
	return passedAgain
}

// tryFault runs with a fault, and once more if the run fails before it gets there. If it does so twice, a clean run
// shows whether the test can still run at all.
func (t *test) tryFault(ctx context.Context, f fault) (*result, error) {
	first, err := t.runOnce(ctx, f, t.baseline.Load())
	if err != nil || !first.early {
		return first, err
	}
	if f.kind == upgrade && first.setup && !first.scriptStarted { // as in tryClean
		return nil, t.oldOperatorError(first)
	}
	second, err := t.runOnce(ctx, f, t.baseline.Load())
	if err != nil {
		return nil, err
	}
	if !second.early {
		return second, t.doubt(first, beforeFault)
	}
	first.discard()
	if f.kind == upgrade { // a clean run would say nothing about the old operator
		return nil, t.oldOperatorError(second)
	}
	if err := t.recheck(ctx); err != nil {
		return nil, err
	}
	return &result{fault: f, took: second.took, skipped: failedEarly, details: second.lines()},
		t.doubt(second, beforeFault)
}

// recheck returns when a clean run that started after the call has finished, and has revised the baseline if it
// differs. Callers that wait at the same time share one run.
func (t *test) recheck(ctx context.Context) error {
	before := t.begun.Load()
	t.rechecking.Lock()
	defer t.rechecking.Unlock()
	if t.begun.Load() > before || t.broken {
		return t.recheckErr
	}
	t.recheckErr = t.reviseBaseline(ctx, cleanRuns+int(t.begun.Add(1)))
	return t.recheckErr
}

func (t *test) reviseBaseline(ctx context.Context, nth int) error {
	res, err := t.tryClean(ctx, nth)
	if err == nil {
		res, err = t.confirmClean(ctx, res)
	}
	t.broken = err != nil || res.problem != ""
	if err != nil {
		return err
	}
	if res.problem != "" {
		t.add(res)
		return nil
	}
	old := t.baseline.Load()
	revised := newBaseline(append(slices.Clone(old.clean), res))
	unreplaced := old.reference.states.Unreplaced(res.state)
	differences := t.relevant(append(old.reference.differences(res.state), unreplaced...))
	for _, checkpoint := range res.checkpoints {
		_, found := t.closest(old.reference, checkpoint)
		differences = append(differences, found...)
	}
	if len(differences) > 0 || !maps.Equal(old.lastingWatches, revised.lastingWatches) {
		t.baseline.Store(revised)
		t.unstable = append(t.unstable, differences...)
	}
	return nil
}
