package diagnose

// A rule sees only the present, so it guesses that a failing probe or command is wrong. The history can contradict
// that: what has worked with the same program in a pod of the same workload is not the cause.

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// blamedPart returns what must be unchanged for a run to contradict a guess: the program, and what the rule blames.
func blamedPart(c corev1.Container, blames string) []any {
	parts := map[string]any{
		"readinessProbe": c.ReadinessProbe, "startupProbe": c.StartupProbe, "livenessProbe": c.LivenessProbe,
		"postStart": c.Lifecycle, "memory": c.Resources.Limits.Memory().Value(),
	}
	return []any{c.Image, c.Command, c.Args, c.Ports, parts[blames]}
}

// addAlibi looks for runs that contradict the guess of a problem.
func (r *reader) addAlibi(ctx context.Context, q *inquiry) error {
	blames := q.facts.blames
	failing, exists := runOf(&q.pod, q.facts.Container)
	if blames == "" || !exists {
		return nil
	}
	runs, err := r.runsOf(ctx, q)
	for _, earlier := range runs {
		isSame := reflect.DeepEqual(blamedPart(earlier.spec, blames), blamedPart(failing.spec, blames))
		if isSame && earlier.contradicts(blames, failing) {
			q.hasAlibi = true
			if templateOf(earlier.pod) == templateOf(failing.pod) {
				q.goodStarts = append(q.goodStarts, earlier.created)
			}
		}
	}
	return err
}

// contradicts reports whether a run shows that the blamed part has worked.
func (r run) contradicts(blames string, failing run) bool {
	switch blames {
	case "readinessProbe", "startupProbe", "postStart", "command":
		return r.status.Ready
	case "image":
		return r.status.ImageID != ""
	case "livenessProbe":
		return r.passedLiveness()
	case "sidecar":
		return r.pod.Status.Phase == corev1.PodSucceeded && r.pod.DeletionTimestamp == nil
	}
	return r.status.Ready && r.lasted(2*lastLife(failing.status))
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
	observed, rest, hasGuess := strings.Cut(p.Cause, ". ")
	if !p.origin.hasAlibi || !hasGuess {
		return p.Cause
	}
	if i := strings.Index(rest, " The runtime reports: "); i >= 0 {
		return observed + "." + rest[i:]
	}
	return observed + "."
}

// shortestLife is how long a container must have run to count as working. A busy node is late to probe or stop one.
const shortestLife = 30 * time.Second

func (r run) lasted(d time.Duration) bool {
	state := r.status.State.Running
	return state != nil && r.until.Sub(state.StartedAt.Time) >= max(d, shortestLife)
}

// passedLiveness reports whether a liveness probe must have succeeded, which no status records. It has if the first
// failure came after the first probe, or if the container lived longer than a probe that always fails would let it.
func (r run) passedLiveness() bool {
	seconds := int64(3) // timestamps have whole seconds
	attempts := func(p *corev1.Probe, n int32) int64 {
		return int64(p.InitialDelaySeconds + (p.PeriodSeconds+p.TimeoutSeconds)*n)
	}
	if startup := r.spec.StartupProbe; startup != nil {
		seconds += attempts(startup, startup.FailureThreshold)
	}
	probe := r.spec.LivenessProbe
	if probe == nil {
		return false
	}
	if r.status.RestartCount == 0 && !r.firstFailure.IsZero() && !r.firstFailure.After(r.until) {
		r.until = r.firstFailure
		return r.lasted(time.Duration(seconds+attempts(probe, 1)) * time.Second)
	}
	grace := ptr.Deref(r.pod.Spec.TerminationGracePeriodSeconds, corev1.DefaultTerminationGracePeriodSeconds)
	seconds += attempts(probe, probe.FailureThreshold) + ptr.Deref(probe.TerminationGracePeriodSeconds, grace)
	return r.lasted(time.Duration(seconds) * time.Second)
}
