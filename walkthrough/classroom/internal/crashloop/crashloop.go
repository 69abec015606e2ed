// Package crashloop keeps a submission from earning points for a pod that is ready only between crashes.
//
// A submitted cluster cannot be run any further, so the restarts in its history are all the evidence. The grader's
// copy is changed to what the cluster shows during a crash, which criteria and queries then read like any other state.
package crashloop

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/jmoiron/sqlx"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/kubectl/pkg/util/podutils"
)

const (
	// healthyRun is the time after which a kubelet forgets a container's crashes.
	healthyRun = 10 * time.Minute
	// firstSignalCode is the lowest exit code of a container that was killed.
	firstSignalCode = 128
	maxNotes        = 3
)

// ClearReadiness edits a grader's copy of a submission, so that no pod in a crash loop counts as ready.
// The notes tell the student which pods these are.
func ClearReadiness(ctx context.Context, db *sqlx.DB) (notes []string, err error) {
	return visit(ctx, db, markUnready)
}

// Notes returns the notes of [ClearReadiness], and edits nothing.
func Notes(ctx context.Context, db *sqlx.DB) ([]string, error) {
	return visit(ctx, db, func(context.Context, *sqlx.DB, row[corev1.Pod], []corev1.ContainerStatus) error { return nil })
}

// visit calls do for each pod in a crash loop, and describes these pods.
func visit(
	ctx context.Context, db *sqlx.DB, do func(context.Context, *sqlx.DB, row[corev1.Pod], []corev1.ContainerStatus) error,
) (notes []string, err error) {
	var submitted int64
	if err := db.GetContext(ctx, &submitted, `SELECT coalesce(max(at), 0) FROM request`); err != nil {
		return nil, fmt.Errorf("read the time of the submission: %w", err)
	}
	pods, err := read[corev1.Pod](ctx, db, `SELECT id, value FROM live JOIN kv USING (id)
		WHERE live.key GLOB '/registry/pods/*' AND value GLOB '*"lastState":{"terminated"*' ORDER BY live.key`)
	if err != nil {
		return nil, err
	}
	for _, pod := range pods {
		crashing, err := findCrashing(ctx, db, &pod.object, time.Unix(0, submitted))
		if err != nil {
			return nil, err
		}
		if crashing == nil {
			continue
		}
		if err := do(ctx, db, pod, crashing); err != nil {
			return nil, err
		}
		notes = append(notes, describe(&pod.object, crashing[0]))
	}
	if more := len(notes) - maxNotes; more > 0 {
		notes = append(notes[:maxNotes], fmt.Sprintf("the number of further pods in a crash loop is %d", more))
	}
	return notes, nil
}

// findCrashing returns the containers of a ready pod that are between two crashes.
func findCrashing(
	ctx context.Context, db *sqlx.DB, pod *corev1.Pod, now time.Time,
) (crashing []corev1.ContainerStatus, err error) {
	if !podutils.IsPodReady(pod) {
		return nil, nil
	}
	suspects := slices.DeleteFunc(containersOf(pod), func(c corev1.ContainerStatus) bool { return !mayCrashAgain(c, now) })
	if len(suspects) == 0 {
		return nil, nil
	}
	versions, err := read[corev1.Pod](ctx, db,
		`SELECT id, value FROM kv WHERE key = ? AND value ->> '$.metadata.uid' = ?`,
		"/registry/pods/"+pod.Namespace+"/"+pod.Name, string(pod.UID))
	if err != nil {
		return nil, err
	}
	for _, c := range suspects {
		// If the previous run never became ready, or had another image, this one is not a repetition of it.
		wasReady := func(old corev1.ContainerStatus) bool {
			return old.Name == c.Name && old.RestartCount == c.RestartCount-1 && old.Ready && old.Image == c.Image
		}
		shows := func(v row[corev1.Pod]) bool { return slices.ContainsFunc(containersOf(&v.object), wasReady) }
		if slices.ContainsFunc(versions, shows) {
			crashing = append(crashing, c)
		}
	}
	return crashing, nil
}

func containersOf(pod *corev1.Pod) []corev1.ContainerStatus {
	return slices.Concat(pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses)
}

// mayCrashAgain reports whether a container has crashed, and has not yet clearly outlasted that run. One restart after
// a signal or a clean exit is not a crash loop: a student or the lab may have caused it.
func mayCrashAgain(c corev1.ContainerStatus, now time.Time) bool {
	last := c.LastTerminationState.Terminated
	if c.State.Running == nil || last == nil {
		return false
	}
	hasCrashed := c.RestartCount > 1 || last.ExitCode > 0 && last.ExitCode < firstSignalCode || last.Reason == "OOMKilled"
	return hasCrashed && lastRun(c) < healthyRun && now.Sub(c.State.Running.StartedAt.Time) < enoughRun(c)
}

func lastRun(c corev1.ContainerStatus) time.Duration {
	last := c.LastTerminationState.Terminated
	return last.FinishedAt.Sub(last.StartedAt.Time)
}

// enoughRun allows for runs of varying length, and for timestamps in whole seconds.
func enoughRun(c corev1.ContainerStatus) time.Duration { return 2 * (lastRun(c) + time.Second) }

func describe(pod *corev1.Pod, c corev1.ContainerStatus) string {
	const format = "Pod %s/%s does not count as ready until its container %s has run for %s, " +
		"because it last exited after %s (restart %d)"
	return fmt.Sprintf(format, pod.Namespace, pod.Name, c.Name, enoughRun(c), lastRun(c), c.RestartCount)
}

// A row is a version of an object in kv.
type row[T any] struct {
	id     int64
	object T
}

// read runs a query for the columns id and value.
func read[T any](ctx context.Context, db *sqlx.DB, query string, args ...any) ([]row[T], error) {
	var stored []struct {
		ID    int64
		Value []byte
	}
	if err := db.SelectContext(ctx, &stored, query, args...); err != nil {
		return nil, fmt.Errorf("look for crash loops: %w", err)
	}
	rows := make([]row[T], len(stored))
	for i, s := range stored {
		rows[i].id = s.ID
		if err := json.Unmarshal(s.Value, &rows[i].object); err != nil {
			return nil, fmt.Errorf("look for crash loops: row %d: %w", s.ID, err)
		}
	}
	return rows, nil
}
