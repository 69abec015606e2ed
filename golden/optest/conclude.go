package optest

import (
	"context"
	"errors"
	"strings"
)

// A failure is an error that is the operator's fault, and so a finding.
type failure struct {
	problem string
	details []string
	setup   bool // without a fault, it means that the test cannot run
}

func (f *failure) Error() string {
	return strings.Join(append([]string{f.problem}, f.details...), "\n  ")
}

func failIf(problem string, details []string) error {
	if len(details) == 0 {
		return nil
	}
	return &failure{problem: problem, details: details}
}

// conclude turns the outcome of a run into its result, once the cluster has stopped and recorded every request.
func (r *run) conclude(ctx context.Context, outcome error) (*result, error) {
	failed, ok := errors.AsType[*failure](outcome)
	gaveUp := errors.Is(outcome, errGaveUp)
	if outcome != nil && !ok && !gaveUp {
		return nil, outcome
	}
	denials, err := r.storedDenials(ctx)
	if err != nil {
		return nil, err
	}
	res := r.result // a copy, so that the result does not keep the cluster in memory
	res.scriptStarted = r.script != nil
	if len(denials) > 0 {
		failed = &failure{problem: "the operator lacks a permission", details: denials}
		res.outOfTime = false
	} else if failed != nil {
		res.early = !r.isClean() && !r.injected()
	}
	if failed != nil {
		res.problem = failed.problem
		res.details = failed.details
		res.setup = failed.setup
		res.skipped = ""
	} else if gaveUp {
		res.skipped = impatient
	} else if r.pending() {
		res.skipped = notReached
	}
	keptClean := r.fault == (fault{kind: clean}) && r.Keep != ""
	if failed != nil || keptClean || res.recovered() {
		res.home = r.home
	}
	return &res, nil
}
