package reconcile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path"
	"runtime/debug"
	"sync"
	"sync/atomic"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/refusals"
	"kuberow/sqlstore"
)

// Submitting the writes of an Outcome: each key is a lane. A lane's writes run
// in order, in batches of those that go Beside each other; lanes run at the same time. So one
// group commit takes many, and what depends on an earlier write comes after it.
// RunUntilQuiet runs everything one after the other instead: Parallel is 1 there.

// controllerManager is the field manager of the controllers that upstream runs in one process.
const controllerManager = "kube-controller-manager"

// lane is what the writes of one key share.
type lane struct {
	l      *loop
	key    Key
	last   failure // of the previous attempt
	mu     sync.Mutex
	failed bool
	result failure
	own    []int64 // revisions that were written
}

// submit runs writes, and says which keys failed.
func (l *loop) submit(ctx context.Context, writes []Write) map[Key]failure {
	var order []Key
	byKey := map[Key][]Write{}
	for _, w := range writes {
		if _, seen := byKey[w.Key]; !seen {
			order = append(order, w.Key)
		}
		byKey[w.Key] = append(byKey[w.Key], w)
	}
	lanes := make([]*lane, len(order))
	inParallel(l.r.cfg.Parallel, len(order), func(i int) {
		k := order[i]
		lanes[i] = &lane{l: l, key: k, last: l.failures[k]}
		lanes[i].run(ctx, byKey[k])
	})
	failed := map[Key]failure{}
	for _, a := range lanes {
		if a.failed {
			failed[a.key] = a.result
		}
		for _, rev := range a.own {
			l.own[rev] = true
			l.r.pace.reacted.Store(true)
		}
	}
	return failed
}

// run runs the writes of the lane, batch by batch, until one fails.
func (a *lane) run(ctx context.Context, writes []Write) {
	for len(writes) > 0 && !a.failed && ctx.Err() == nil {
		n := 1
		for n < len(writes) && writes[n].Beside {
			n++
		}
		a.batch(ctx, writes[:n])
		writes = writes[n:]
	}
}

// batch runs writes side by side.
func (a *lane) batch(ctx context.Context, writes []Write) {
	inParallel(a.l.r.cfg.Parallel, len(writes), func(i int) { a.one(ctx, &writes[i]) })
}

// inParallel calls do for each index below n, in at most so many goroutines, including the caller's. A write needs a
// deep stack, so a goroutine for each would cost memory and the time to grow it.
func inParallel(workers, n int, do func(i int)) {
	var taken atomic.Int64
	work := func() {
		for i := int(taken.Add(1)); i <= n; i = int(taken.Add(1)) {
			do(i - 1)
		}
	}
	var all sync.WaitGroup
	for range min(workers, n) - 1 {
		all.Go(work)
	}
	work()
	all.Wait()
}

// one runs a write and what follows from it.
func (a *lane) one(ctx context.Context, w *Write) {
	if w.User == nil {
		w.User = a.l.user
	}
	if w.Agent == "" {
		w.Agent, w.Manager = a.l.c.Name, cmp.Or(a.l.c.Manager, controllerManager)
	}
	if w.Verb == Record {
		// Below the level of --verbose: this is for the logs of the control plane's pods.
		e := w.Event
		a.l.r.cfg.Logger.Log(ctx, slog.LevelDebug-1, e.Message, "controller", a.l.c.Name, "reason", e.Reason,
			"object", path.Join(e.Regarding.Kind, e.Regarding.Namespace, e.Regarding.Name))
		a.l.r.recorder.record(w)
		return
	}
	cause := w.Cause
	if classOf(w) == a.last.rejected {
		w.Cause.Reason = Retry
	}
	obj, err := a.call(ctx, w)
	switch {
	case err == nil:
		a.wrote(revisionOf(obj))
		if w.Done != nil {
			a.follow(ctx, cause, w.Done(obj))
		}
	case w.Ignore != nil && w.Ignore(err):
	default:
		a.mu.Lock()
		a.failed = true
		a.result.kind = kindOfFailure(err)
		if a.result.kind != transient && !Gone(err) {
			a.result.rejected = classOf(w)
		}
		a.mu.Unlock()
		if a.last.early {
			return
		}
		a.l.r.cfg.Logger.Log(ctx, failureLevel(ctx, err), "write failed", "controller", a.l.c.Name, "verb", w.Verb,
			"resource", w.Resource, "subresource", w.Subresource, "namespace", w.Namespace, "name", w.Name,
			"error", printable(w, err))
		if w.Failed != nil {
			a.follow(ctx, cause, w.Failed(err))
		}
	}
}

// printable returns the text of a write's error, without what it may quote of a Secret.
func printable(w *Write, err error) string {
	var failure apierrors.APIStatus
	if !refusals.HoldsCredentials(w.Resource.Resource, w.Subresource) || !errors.As(err, &failure) {
		return err.Error()
	}
	return (&refusals.Write{Confidential: true}).Message(new(failure.Status()))
}

// failureLevel is how loudly a failure is told. That somebody else was faster is
// everyday, and the repetition will see it; so is what was under way when the cluster ends. Why a store closed is told once, by its owner.
func failureLevel(ctx context.Context, err error) slog.Level {
	if ctx.Err() != nil || sqlstore.CodeOf(err) == sqlstore.CodeClosed || apierrors.IsConflict(err) || apierrors.IsNotFound(err) || apierrors.IsAlreadyExists(err) || Terminating(err) {
		return slog.LevelDebug
	}
	return slog.LevelWarn
}

// follow runs the writes that come out of another one's end. They share its cause.
func (a *lane) follow(ctx context.Context, cause sqlstore.Cause, writes []Write) {
	for i := range writes {
		writes[i].Cause = cmp.Or(writes[i].Cause, cause)
		a.one(ctx, &writes[i])
	}
}

// wrote remembers a revision as the controller's own.
func (a *lane) wrote(revision int64) {
	a.mu.Lock()
	a.own = append(a.own, revision)
	a.mu.Unlock()
}

// call hands a write to the client, when there is a free slot. A panic, of a Mutate most likely, is the write's failure.
func (a *lane) call(ctx context.Context, w *Write) (obj runtime.Object, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%s %s %s/%s panicked: %v\n%s", w.Verb, w.Resource, w.Namespace, w.Name, p, stack())
		}
	}()
	select {
	case a.l.slots <- struct{}{}:
		defer func() { <-a.l.slots }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	client := a.l.r.cfg.Client
	switch w.Verb {
	case Create:
		return client.Create(ctx, w.Write)
	case Update:
		return client.Update(ctx, w.Write)
	case Mutate:
		return client.Mutate(ctx, w.Write)
	case Delete:
		return client.Delete(ctx, w.Write)
	}
	return nil, fmt.Errorf("submit write of %s: unknown verb %q", w.Resource, w.Verb)
}

// Gone ignores the failures of a write to something that is not there (any more).
func Gone(err error) bool { return apierrors.IsNotFound(err) }

// There ignores the failure of creating what exists.
func There(err error) bool { return apierrors.IsAlreadyExists(err) }

// stack is the calling goroutine's stack, for a log line.
func stack() string { return string(debug.Stack()) }
