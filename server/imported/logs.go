package imported

import (
	"bytes"
	"context"
	"io"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"kuberow/server/datadir"
	"kuberow/simulator/podstore"
)

// Logs serves the container logs that were imported.
type Logs struct {
	Store    podstore.Store
	Baseline *Baseline // nil unless the cluster is a running fork
	Now      func() time.Time
}

// ErrNoLog reports a pod that is as it was imported, and whose log was not.
var ErrNoLog error = apierrors.NewBadRequest(
	"this log was not imported; kuberow import --include-logs stores the logs that a dump holds")

// Covers reports whether a pod's log is the imported one, and not a kubelet's.
func (l Logs) Covers(pod *corev1.Pod) bool { return l.Baseline == nil || l.Baseline.isUnchanged(pod) }

// Write writes the log that was imported with a pod.
func (l Logs) Write(ctx context.Context, pod *corev1.Pod, o *corev1.PodLogOptions, w io.Writer) error {
	attempt := datadir.ImportedLogAttempt(pod, o.Container, o.Previous)
	log, found, err := l.Store.Log(ctx, string(pod.UID), o.Container, attempt)
	if err != nil {
		return err
	} else if !found {
		return ErrNoLog
	}
	_, err = w.Write(selectLines(log, o, l.Now()))
	return err
}

// selectLines applies the options of kubectl logs. A line whose time is unknown starts with a space, and is never too
// old.
func selectLines(log []byte, o *corev1.PodLogOptions, now time.Time) (out []byte) {
	var since time.Time
	if o.SinceTime != nil {
		since = o.SinceTime.Time
	} else if o.SinceSeconds != nil {
		since = now.Add(-time.Duration(*o.SinceSeconds) * time.Second)
	}
	lines := slices.Collect(bytes.Lines(log))
	if o.TailLines != nil {
		lines = lines[max(0, int64(len(lines))-*o.TailLines):]
	}
	for _, line := range lines {
		stamp, text, _ := bytes.Cut(line, []byte(" "))
		at, err := time.Parse(time.RFC3339, string(stamp))
		if err == nil && o.Timestamps {
			text = line
		}
		if err != nil || !at.Before(since) {
			out = append(out, text...)
		}
	}
	if o.LimitBytes != nil {
		out = out[:min(int64(len(out)), *o.LimitBytes)]
	}
	return out
}
