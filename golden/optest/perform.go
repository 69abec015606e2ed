package optest

import (
	"cmp"
	"context"
	"fmt"
)

// perform runs the operator and the script, and checks the end state.
func (r *run) perform(ctx context.Context) (err error) {
	r.observed = r.cluster.Store().Revision()
	if err := r.startOperator(ctx); err != nil {
		return err
	}
	if err := r.until(ctx, func() bool { return r.quiet >= pause }); err != nil {
		return err
	}
	if err := r.runScript(ctx); err != nil {
		return err
	}
	if r.isClean() {
		r.result.state, _, err = r.settle(ctx, r.Idle, func(state) []difference { return nil })
		return err
	}
	if r.fault.kind == upgrade {
		return r.upgrade(ctx, "")
	}
	before, differences, err := r.settle(ctx, pause, r.endDifferences)
	// Until the fault has been injected, a difference is variation that the clean runs happened not to show.
	if err != nil || r.pending() {
		return err
	}
	if r.kind.afterScript == nil {
		return cmp.Or(failIf("the end state differs", differences),
			failIf("the operator does not reopen an expired watch", r.abandonedWatches()))
	}
	return r.restartAfterScript(ctx, before)
}

// restartAfterScript checks that each of the fault's restarts leaves the state as it was.
func (r *run) restartAfterScript(ctx context.Context, before state) error {
	r.restarted = true
	changes := func(now state) []difference { return r.reference.changes(before, now, r.kind.staleCaches) }
	for _, prepare := range r.restarts() {
		wait := prepare(r, ctx)
		if err := r.startOperator(ctx); err != nil {
			return err
		}
		_, differences, err := r.settle(ctx, wait, changes)
		if err := cmp.Or(err, failIf("the restart changed objects", differences)); err != nil {
			return err
		}
	}
	return nil
}

// runScript returns when the script has exited, or is waiting for something that will not happen.
func (r *run) runScript(ctx context.Context) (err error) {
	script := command(scriptWords(r.Script))
	env, err := r.environment(r.cluster.DataDir(), r.scriptHome)
	if err != nil {
		return err
	}
	r.scriptHome.Wrap(script)
	r.script, err = start(script, env, r.log("script"), nil)
	if err != nil {
		return err
	}
	r.scriptReleased()
	checked := false
	var stopped error
	err = r.until(ctx, func() bool {
		stopped = r.serveCleanups(ctx)
		if r.sharesKubeconfig() {
			stopped = errSharedKubeconfig
		}
		if stopped != nil || len(r.cleanups) > 0 {
			return stopped != nil || r.script.exited()
		}
		r.result.longestQuiet = max(r.result.longestQuiet, r.quiet)
		if r.script.exited() || r.reference != nil {
			return r.script.exited() || r.quiet >= r.reference.longestQuiet+r.Idle
		}
		// A clean run has only the timeout, unless a denial explains the wait.
		due := r.quiet >= r.Idle && !checked
		checked = r.quiet >= r.Idle
		return due && len(r.denials(ctx, r.cluster.Database())) > 0
	})
	r.cleanups = nil
	if err := cmp.Or(err, stopped); err != nil || r.script.exited() && r.script.err == nil {
		return err
	}
	failed := &failure{"the script waits for something that does not happen", tail(r.log("script")), true}
	if r.script.exited() {
		failed.problem = fmt.Sprintf("the script failed (%v)", r.script.err)
		failed.details = r.withHomeAdvice(r.scriptHome, failed.details)
	}
	if r.script.exited() && r.scriptGaveUp() {
		if !r.isClean() {
			return errGaveUp
		}
		failed.details = append(failed.details, "Raise the script's timeouts: "+errGaveUp.Error()+".")
	}
	if r.reference != nil {
		now, err := r.snapshot(ctx)
		r.fail(err)
		failed.details = append(failed.details, "Compared with the end of a clean run:")
		failed.details = append(failed.details, r.relevant(r.reference.differences(now))...)
	}
	return failed
}
