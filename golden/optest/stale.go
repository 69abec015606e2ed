package optest

import (
	"context"
	"slices"
	"strings"
	"time"

	"kuberow/api/traffic"
)

// A preparation comes before a restart of the operator. It returns how long the state must then stay unchanged.
type preparation func(*run, context.Context) time.Duration

// restarts lists the restarts that follow the script.
//
// Each resource has its own cache. If all of them lag, an update may conflict and end the reconcile before it gets to a
// harmful deletion. A deletion cannot be undone, so it is worth a second restart in which only its cause is old.
func (r *run) restarts() []preparation {
	switch {
	case r.kind.afterScript == nil:
		return nil
	case r.kind.staleCaches && strings.HasPrefix(r.fault.verb, "delete"):
		return []preparation{r.kind.afterScript, (*run).staleInputsRestart}
	}
	return []preparation{r.kind.afterScript}
}

// noteInput is called before a write of the script is served, because the operator may react before it returns.
func (r *run) noteInput(c *traffic.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	resource := objectOf(c).resource.GroupResource().String()
	if r.target == "" && !slices.Contains(r.inputs, resource) {
		r.inputs = append(r.inputs, resource)
	}
}

func (r *run) staleRestart(ctx context.Context) time.Duration {
	return r.rewindCaches(ctx, allResources)
}

func (r *run) staleInputsRestart(ctx context.Context) time.Duration {
	return r.rewindCaches(ctx, r.inputs...) // final since the fault's write
}

// rewindCaches makes the next process list resources as they were before the write, and catch up only when it is idle.
func (r *run) rewindCaches(ctx context.Context, resources ...string) time.Duration {
	r.operator.kill()
	for _, resource := range resources {
		r.addRule(ctx, traffic.Stale, "list", resource, r.before)
		r.holdWatches(ctx, traffic.Delay, resource)
	}
	r.allowForWaits(r.Idle)
	return pause
}

// fillingCaches reports whether an operator that is to get stale caches has yet to open its first watch. It may sleep
// before that, as client-go does when it throttles discovery, and the fault must not end meanwhile. r.mu is held.
func (r *run) fillingCaches() bool {
	if !r.kind.staleCaches || r.holding == "" {
		return false
	}
	for kind := range r.seen {
		if kind.verb == "watch" {
			return false
		}
	}
	return true
}
