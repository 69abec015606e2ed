package optest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"kuberow/api/traffic"
)

// until drives the run, tick by tick, until done returns true.
func (r *run) until(ctx context.Context, done func() bool) error {
	for {
		select {
		case <-time.After(r.interval):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		if err := r.supervise(ctx); err != nil {
			return err
		}
		if done() {
			return context.Cause(ctx)
		}
	}
}

// supervise observes one tick, and carries out the supervisor's step.
func (r *run) supervise(ctx context.Context) error {
	o, err := r.observe(ctx)
	if err != nil {
		return err
	}
	err = r.refreshVolumes(ctx)
	if err == nil && r.isClean() { // early, or an operator that waits for a connection would take all of --timeout
		err = r.checkReach()
	}
	if err != nil {
		return err
	}
	if wakesOnTheMinute(r.quiet, o, time.Now()) {
		r.result.wokeOnTheMinute = true
	}
	switch next := r.supervisor.next(o); next {
	case reportHotLoop:
		r.mu.Lock()
		defer r.mu.Unlock()
		return &failure{problem: "the operator never converges", details: []string{r.hot}}
	case restartOperator, reportExit:
		return r.handleExit(ctx, next == restartOperator)
	case reportTimeout:
		return r.timedOut(ctx)
	case releaseWatches:
		r.release(ctx)
	case dropWatches:
		r.holdWatches(ctx, traffic.Drop, allResources)
		r.interrupt()
	case releaseScript:
		r.offerTurn()
	}
	return nil
}

// handleExit restarts an operator that has exited, or returns the reason not to.
func (r *run) handleExit(ctx context.Context, mayRestart bool) error {
	// After a restart, the port may still belong to the previous process.
	firstProcess := r.starts == 1 && !r.reached()
	clash := portClash(r.log("operator"), r.logOffset)
	if clash != nil && (firstProcess || !mayRestart) {
		return clash
	}
	status := cmp.Or(r.operator.err, errors.New("exit status 0"))
	evidence, err := readExit(status, r.log("operator"), r.logOffset)
	if err != nil {
		return err
	}
	if !mayRestart {
		details := r.withHomeAdvice(r.operatorHome, evidence.lines())
		return &failure{fmt.Sprintf("the operator does not keep running (%v)", status), details, true}
	}
	r.mu.Lock()
	byItself := r.operator != r.killed
	r.mu.Unlock()
	if byItself && clash == nil && r.injected() && r.result.exit == nil {
		r.result.exit = evidence
	}
	return r.startOperator(ctx)
}

// offerTurn releases a command of the script, if one is waiting.
func (r *run) offerTurn() {
	r.mu.Lock()
	lastWrite := r.writes[max(len(r.writes)-1, 0):]
	r.mu.Unlock()
	select {
	case r.turn <- struct{}{}:
		r.scriptReleased()
		r.result.lastWrites = append(r.result.lastWrites, lastWrite...)
	default:
	}
}

func (r *run) timedOut(ctx context.Context) error {
	// A process can outlive the thread that failed to listen.
	if clash := portClash(r.log("operator"), r.logOffset); clash != nil && !r.up {
		return clash
	}
	limit := fmt.Sprintf(" within --timeout=%s", r.Timeout)
	log := tail(r.log("operator"))
	var latest []string
	r.fail(r.cluster.Database().SelectContext(ctx, &latest, `
		SELECT object || ': changed ' || count(*) || ' times' FROM history JOIN kv USING (id)
		WHERE revision > ? AND user = ? AND NOT `+heartbeat+` GROUP BY object ORDER BY count(*) DESC LIMIT 3`,
		r.revision, r.user))
	switch {
	case !r.up && r.servesWebhooks():
		return &failure{"the operator sent no request" + limit + " (does it read KUBECONFIG?)", log, true}
	case !r.up:
		return &failure{fmt.Sprint("the operator did not listen on port ", r.silentPort(), limit), log, true}
	case r.cutShort(r.Timeout, r.Idle):
		r.result.outOfTime = true
		problem := "the run did not finish" + limit + ", but was still making progress; raise --timeout"
		return &failure{problem, tail(r.log("script")), true}
	case r.scriptRunning() && (r.elapsed-r.lastWrite >= r.Idle || len(latest) == 0):
		return &failure{"the script did not finish" + limit, tail(r.log("script")), true}
	}
	return &failure{problem: "the operator never converges" + limit, details: latest}
}

func (r *run) scriptRunning() bool { return r.script != nil && !r.script.exited() }
