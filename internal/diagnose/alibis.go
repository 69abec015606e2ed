package diagnose

// A rule sees only the present, so it guesses that a failing probe or command is wrong. The history can contradict
// that: what has worked in a pod of the same workload, and has not changed since, is not the cause.

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// An alibi clears one part of a container's spec.
type alibi struct {
	part    func(*corev1.Container) any     // what must be unchanged
	worked  func(earlier, failing run) bool // whether an earlier run shows that it worked
	instead string                          // replaces the guess
}

const probePassed = "The same probe has passed before, so the program or something that it needs has likely changed."

// alibis has an entry for each value that a rule can state as "blames".
var alibis = map[string]alibi{
	"readinessProbe": {
		part:    func(c *corev1.Container) any { return c.ReadinessProbe },
		worked:  func(earlier, _ run) bool { return earlier.status.Ready },
		instead: probePassed,
	},
	"startupProbe": {
		part:    func(c *corev1.Container) any { return c.StartupProbe },
		worked:  func(earlier, _ run) bool { return ptr.Deref(earlier.status.Started, false) },
		instead: probePassed,
	},
	"livenessProbe": {
		part:    func(c *corev1.Container) any { return c.LivenessProbe },
		worked:  func(earlier, _ run) bool { return earlier.passedLiveness() },
		instead: probePassed,
	},
	"postStart": {
		part:    func(c *corev1.Container) any { return ptr.Deref(c.Lifecycle, corev1.Lifecycle{}).PostStart },
		worked:  func(earlier, _ run) bool { return earlier.status.Ready },
		instead: "The same hook has succeeded before, so something that it needs has likely changed.",
	},
	"command": {
		part:    func(c *corev1.Container) any { return c.Command },
		worked:  func(earlier, _ run) bool { return earlier.status.State.Running != nil },
		instead: "The same command has started before, so its image, its volumes or its node have likely changed.",
	},
	"lifetime": {
		part:    programOf,
		worked:  run.outlasted,
		instead: "The same command has kept running before, so its input has likely changed.",
	},
	"sidecar": {
		part: programOf,
		worked: func(earlier, _ run) bool {
			return earlier.pod.Status.Phase == corev1.PodSucceeded && earlier.pod.DeletionTimestamp == nil
		},
		instead: "The same command has completed before, so it likely has more work, or waits for something.",
	},
	"memory": {
		part:    func(c *corev1.Container) any { return c.Resources.Limits.Memory().Value() },
		worked:  run.outlasted,
		instead: "It has run within the same limit before, so it likely uses more memory now.",
	},
	"image": {
		part:   func(c *corev1.Container) any { return c.Image },
		worked: func(earlier, _ run) bool { return earlier.status.ImageID != "" },
		instead: "The registry denies access. The same image has run before, so the pod likely lacks valid " +
			"imagePullSecrets.",
	},
}

func programOf(c *corev1.Container) any { return [][]string{{c.Image}, c.Command, c.Args} }

// addAlibi looks for runs that contradict the guess of a problem. The cause and the search for its origin both use the
// result, so that a report never names a write after which it says that the pods worked.
func (r *reader) addAlibi(ctx context.Context, q *inquiry) error {
	a, isGuess := alibis[q.facts.blames]
	failing, exists := runOf(&q.pod, q.facts.Container)
	if !isGuess || !exists {
		return nil
	}
	runs, err := r.runsOf(ctx, q)
	firstUse := map[string]int64{}
	for _, earlier := range runs {
		template := templateOf(earlier.pod)
		firstUse[template] = min(cmp.Or(firstUse[template], earlier.created), earlier.created)
	}
	for _, earlier := range runs {
		if !reflect.DeepEqual(a.part(&earlier.spec), a.part(&failing.spec)) || !a.worked(earlier, failing) {
			continue
		}
		q.hasAlibi = true
		switch template := templateOf(earlier.pod); {
		case template == templateOf(failing.pod):
			q.goodStarts = append(q.goodStarts, earlier.created)
		case firstUse[template] < q.podCreated: // a stuck rollout keeps creating pods from the old template
			q.goodStarts = append(q.goodStarts, firstUse[template])
		}
	}
	return err
}

// clearedByAlibi returns the revision up to which the alibi rules out writes, or 0. That is the creation of a pod that
// worked, because a later write can lie dormant in it.
func (s *search) clearedByAlibi() (revision int64) {
	for _, start := range s.goodStarts {
		mayBeRepair := func(c *candidate) bool { return s.podCreated < c.Revision && c.Revision < start }
		if !slices.ContainsFunc(s.candidates, mayBeRepair) {
			revision = max(revision, min(start, s.podCreated))
		}
	}
	return revision
}

// causeWithHistory returns the cause of a problem, without a guess that the history contradicts.
func (p problem) causeWithHistory() string {
	if !p.origin.hasAlibi {
		return p.Cause
	}
	observed, rest, _ := strings.Cut(p.Cause, ". ")
	cause := observed + ". " + alibis[p.facts.blames].instead
	if _, quotation, quotes := strings.Cut(rest, runtimeReports); quotes {
		cause += runtimeReports + quotation
	}
	return cause
}

const runtimeReports = " The runtime reports: "

// shortestLife is how long a container must have run to count as working.
const shortestLife = 30 * time.Second

// outlasted reports whether a run was ready for much longer than the failing one lasted.
func (r run) outlasted(failing run) bool {
	needed := shortestLife
	for _, state := range []corev1.ContainerState{failing.status.State, failing.status.LastTerminationState} {
		if end := state.Terminated; end != nil && end.StartedAt.Unix() > 0 {
			needed = max(needed, 2*end.FinishedAt.Sub(end.StartedAt.Time))
			break
		}
	}
	state := r.status.State.Running
	return r.status.Ready && state != nil && r.until.Sub(state.StartedAt.Time) >= needed
}

// passedLiveness reports whether a liveness probe must have succeeded, which no status records. It has if the first
// failure came after the first probe, or if the container lived longer than a probe that always fails would let it.
func (r run) passedLiveness() bool {
	probe := r.spec.LivenessProbe
	if probe == nil || r.status.State.Running == nil || !ptr.Deref(r.status.Started, true) {
		return false
	}
	seconds := func(n int32) time.Duration { return time.Duration(n) * time.Second }
	began := r.status.State.Running.StartedAt.Time
	// A busy node can delay a probe or a stop by several periods.
	isEarly := func(t time.Time) bool { return t.Sub(began) < shortestLife }
	if isEarly(r.until) || r.status.RestartCount == 0 && !r.firstFailure.IsZero() && isEarly(r.firstFailure) {
		return false
	}
	if startup := r.spec.StartupProbe; startup != nil { // which delays the others, at most this long
		began = began.Add(seconds(startup.InitialDelaySeconds + startup.PeriodSeconds*startup.FailureThreshold))
	}
	const slack = 2 // timestamps have whole seconds
	began = began.Add(seconds(probe.InitialDelaySeconds + slack))
	attempt := seconds(probe.PeriodSeconds + probe.TimeoutSeconds)
	if r.status.RestartCount == 0 && r.firstFailure.After(began.Add(attempt)) && !r.firstFailure.After(r.until) {
		return true
	}
	grace := ptr.Deref(r.pod.Spec.TerminationGracePeriodSeconds, corev1.DefaultTerminationGracePeriodSeconds)
	grace = ptr.Deref(probe.TerminationGracePeriodSeconds, grace)
	return r.until.After(began.Add(attempt*time.Duration(probe.FailureThreshold) + time.Duration(grace)*time.Second))
}
