package reconcile

import (
	"cmp"
	"errors"
	"math"
	"net/http"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// A key whose write failed is retried after a back-off. Settled and Quiet do not wait for that. Once everything else
// is done, they ask for an early retry, and return if it fails too: the failure then holds for the cluster's current
// state. An early retry that fails leaves no Event and does not lengthen the back-off, so waiting has no side effect.

const (
	firstBackoff = 5 * time.Millisecond // doubled after each consecutive failure
	maxBackoff   = 60 * time.Second

	// maxAwaitedFailures ends the wait for a key that keeps failing. Ten back-offs add up to five seconds.
	maxAwaitedFailures = 10
)

// A failureKind says what can end a failure.
type failureKind int

const (
	transient failureKind = iota // time alone, as after a conflict or an election; also a failed Step
	refused                      // a change of the cluster, as when a quota is full
	broken                       // either, as when a webhook is unreachable; each attempt can be slow
)

func kindOfFailure(err error) failureKind {
	var status apierrors.APIStatus
	switch {
	case !errors.As(err, &status), apierrors.IsConflict(err), apierrors.IsTooManyRequests(err):
		return transient
	case apierrors.IsAlreadyExists(err): // it has passed admission, so each further attempt would charge the quota
		return transient
	case status.Status().Code < http.StatusInternalServerError:
		return refused
	case apierrors.IsInternalError(err):
		return broken
	}
	return transient
}

// A writeClass recognizes the retry of a write, whose object may have another generated name.
type writeClass struct {
	verb                  Verb
	resource, subresource string
}

func classOf(w *Write) writeClass { return writeClass{w.Verb, w.Resource.Resource, w.Subresource} }

// A failure describes the consecutive failed attempts of a key.
type failure struct {
	kind     failureKind
	rejected writeClass // of the last write that the server rejected, for a cause other than a race
	count    int        // without early retries
	revision int64      // of the store, when the last attempt began
	held     bool       // see Runner.BackOff
	early    bool       // the attempt that is due is an early retry

	// overtaken counts the consecutive early retries during which the store changed. An attempt that writes something
	// before it fails would otherwise justify the next one forever.
	overtaken int
}

// awaitsBackoff reports whether Settled waits for the key's next regular attempt.
func (f failure) awaitsBackoff() bool { return f.kind == transient && f.count <= maxAwaitedFailures }

// A retryScope selects the keys of an early retry.
type retryScope int

const (
	recentFailures retryScope = iota // for a moving clock, which ends the longer back-offs by itself
	allFailures
	retryScopes
)

func (f failure) retriesEarly(scope retryScope) bool {
	if f.kind == transient || f.held || f.overtaken > maxAwaitedFailures {
		return false
	}
	return f.count <= maxAwaitedFailures || f.kind == refused && scope == allFailures
}

func (f failure) backoff() time.Duration { return min(maxBackoff, firstBackoff<<min(f.count-1, 20)) }

// fail records a failed attempt that began at revision, and puts the key into back-off.
func (l *loop) fail(k Key, attempt failure, revision int64) {
	last := l.failures[k]
	next := failure{kind: attempt.kind, count: last.count, revision: revision, held: last.held}
	next.rejected = cmp.Or(attempt.rejected, last.rejected)
	if !last.early {
		next.count++
	} else if l.r.cfg.Store.Revision() > revision {
		next.overtaken = last.overtaken + 1
	}
	l.failures[k] = next
	l.remind(k, l.r.cfg.Clock.Now().Add(next.backoff()))
}

// takeEarlyRetries makes the keys due that retried asked for.
func (l *loop) takeEarlyRetries() {
	for scope := range retryScopes {
		before := l.retryBefore[scope].Swap(0)
		if before == 0 {
			continue
		}
		for k, f := range l.failures {
			if f.retriesEarly(scope) && f.revision < before && !l.isDue[k] {
				f.early = true
				l.failures[k] = f
				l.again(k)
			}
		}
	}
}

// oldestFailure returns, for each scope, the lowest revision at which one of its keys failed.
func (l *loop) oldestFailure() (oldest [retryScopes]int64) {
	for scope := range retryScopes {
		oldest[scope] = math.MaxInt64
		for _, f := range l.failures {
			if f.retriesEarly(scope) {
				oldest[scope] = min(oldest[scope], f.revision)
			}
		}
	}
	return oldest
}

// retried reports whether every failing key was tried at revision or later. It asks for an early retry of the others.
func (r *Runner) retried(scope retryScope, revision int64) bool {
	all := true
	for _, l := range r.loops {
		l.progress.mu.Lock()
		outdated := l.progress.oldestFailure[scope] < revision
		l.progress.mu.Unlock()
		if outdated && !l.stopped.Load() {
			all = false
			l.retryBefore[scope].Store(revision)
			l.notify()
		}
	}
	return all
}

// BackOff treats the keys that are failing now as if they had failed for five seconds, and ends their early retries.
// Recordings rely on that: a pod that one command could not create is still missing right after the next one.
func (r *Runner) BackOff() {
	for _, l := range r.loops {
		l.mustBackOff.Store(true)
		l.notify()
	}
}

// holdFailures carries out BackOff.
func (l *loop) holdFailures() {
	if !l.mustBackOff.Swap(false) {
		return
	}
	for k, f := range l.failures {
		f.held = true
		if f.count <= maxAwaitedFailures {
			f.count = maxAwaitedFailures + 1
			l.timers[k] = l.r.cfg.Clock.Now().Add(f.backoff())
			l.noteTimer(l.timers[k])
		}
		l.failures[k] = f
	}
}
