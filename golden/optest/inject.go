package optest

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/traffic"
	"kuberow/golden/internal/endstate"
)

// An injection is the progress of a run's fault. requests.mu guards it.
type injection struct {
	target          string // the object of the write at which the fault was injected
	targetNamespace string
	before          int64  // the revision before that write
	overtaken       bool   // the script has written something since
	dropDue         bool   // the watches are to be dropped when the operator is idle
	holding         string // the action because of which the operator's watches deliver nothing, if any
	missed          string // why the fault had no effect, although its write occurred
	killed          *child // the process that the fault has killed
	matched         bool   // a request has matched one of the fault's rules

	inputs []string // the resources that the script wrote before the fault's write
}

// reached reports whether the operator has sent the fault's write.
func (r *run) reached() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.target != ""
}

// pending reports whether the fault still waits for its write.
func (r *run) pending() bool { return r.fault.verb != "" && !r.reached() }

// injected reports whether the fault can have affected the run.
func (r *run) injected() bool {
	if r.kind.afterScript != nil {
		return r.restarted
	}
	return r.reached()
}

func (r *run) scriptWrote(c *traffic.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.overtaken = r.target != ""
	r.input = r.input || c.Revision > 0
}

// due reports whether a request is the fault's write, provided that it changes something.
func (r *run) due(c *traffic.Request) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.dueLocked(c)
}

func (r *run) dueLocked(c *traffic.Request) bool {
	if r.target != "" || r.next(c) != r.fault.write {
		return false
	}
	electing := len(r.locks) == 0 && r.reference.locks > 0 && c.Revision == 0 // this may be the creation of the lock
	mayBeLock := r.locks[objectOf(c)] || electing && c.Resource == "configmaps"
	return !mayBeLock
}

// claim spends the fault on a request that changes something, if it is due. Of concurrent requests, only one succeeds.
func (r *run) claim(c *traffic.Request, object string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.dueLocked(c) {
		return false
	}
	r.target = object
	r.targetNamespace = c.Namespace
	r.before = c.Revision - 1
	return true
}

// inject applies the fault to the write that claimed it, and reports whether it has responded.
func (r *run) inject(ctx context.Context, c *traffic.Request, w http.ResponseWriter, req *http.Request) bool {
	if r.kind.atWrite != nil {
		r.kind.atWrite(r, ctx, c)
	}
	if r.kind.rejects {
		c.Reject(w, req, traffic.Rule{Action: r.kind.name})
	}
	return r.kind.rejects
}

func (r *run) killOperator(_ context.Context, c *traffic.Request) {
	c.Fault = crash
	r.mu.Lock()
	operator := r.operator
	r.killed = operator
	r.mu.Unlock()
	operator.kill()
}

func (r *run) delayWatches(ctx context.Context, _ *traffic.Request) {
	r.holdWatches(ctx, traffic.Delay, allResources)
}

func (r *run) dropEvents(ctx context.Context, _ *traffic.Request) {
	if !slices.Contains(r.reference.lastWrites, r.fault.write) {
		r.holdWatches(ctx, traffic.Drop, allResources)
		return
	}
	// An operator that misses its own write keeps retrying, and that would repair what it misses of the script.
	r.mu.Lock()
	defer r.mu.Unlock()
	r.dropDue = true
}

// plainRestart needs no preparation. An operator that polls needs all of --idle to show what it does.
func (r *run) plainRestart(context.Context) time.Duration { return r.Idle }

// touch gives an object a new resource version, and leaves it as it was. A made-up 409 would be unfair: an operator
// may ignore a conflict, because the change that caused it triggers another reconcile.
func (r *run) touch(ctx context.Context, c *traffic.Request) {
	c.Fault = traffic.Conflict
	o := objectOf(c)
	for i, value := range []string{`"true"`, "null"} {
		patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%s}}}`, endstate.ConflictAnnotation, value)
		_, err := r.client.Resource(o.resource).Namespace(o.namespace).
			Patch(ctx, o.name, types.MergePatchType, patch, metav1.PatchOptions{})
		if err != nil && i == 0 { // the object does not exist yet, or a webhook objects
			r.mu.Lock()
			r.missed = untouchable
			r.mu.Unlock()
			return
		}
	}
}

const allResources = "*"

// addRule applies a fault to all of the operator's requests with a verb and resource, until release.
func (r *run) addRule(ctx context.Context, action, verb, resource string, revision int64) {
	rule := traffic.NewRule(action)
	rule.User = r.user
	rule.Verb = verb
	rule.Resource = resource
	rule.Revision = revision
	rule.Times = 0
	rule.Seconds = 3600
	_, err := traffic.AddRule(ctx, r.cluster.Store(), rule)
	r.fail(err)
}

func (r *run) holdWatches(ctx context.Context, action, resource string) {
	r.addRule(ctx, action, "watch", resource, 0)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.holding = action
	r.dropDue = false
	r.active = true
}

// release lets the watches continue or expire.
func (r *run) release(ctx context.Context) {
	var matched bool
	const query = `SELECT EXISTS (SELECT 1 FROM fault_rule WHERE action = ? AND matched > 0)`
	r.fail(r.cluster.Database().GetContext(ctx, &matched, query, r.kind.name))
	r.mu.Lock()
	if r.holding == traffic.Drop {
		r.watches.expire(time.Now())
	}
	r.matched = r.matched || matched
	r.missed = ""
	if !r.matched {
		r.missed = r.kind.unmatched
	}
	r.holding = ""
	r.mu.Unlock()
	_, err := traffic.DeleteRules(ctx, r.cluster.Store(), "")
	r.fail(err)
	r.interrupt()
}
