package server

import (
	"bytes"
	"context"
	"io"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"kuberow/internal/datadir"
	"kuberow/internal/podstore"
)

// HasImportedLogs exempts logs from the check of their node, which a dump of one namespace lacks.
func (r nodeRouter) HasImportedLogs() bool { return r.imported }

// importedLog writes the log that was imported with a pod. It returns false if a kubelet may have one instead.
func (n *virtualNodes) importedLog(
	ctx context.Context, pod *corev1.Pod, o *corev1.PodLogOptions, w io.Writer,
) (handled bool, err error) {
	if n.stored.importedFrom == "" || n.baseline != nil && !n.baseline.isUnchanged(pod) {
		return false, nil
	}
	store, attempt := podstore.Store{DB: n.store.Reader()}, datadir.ImportedLogAttempt(pod, o.Container, o.Previous)
	log, found, err := store.Log(ctx, string(pod.UID), o.Container, attempt)
	if err != nil {
		return true, err
	} else if !found {
		return n.mode != historical, apierrors.NewBadRequest(
			"this log was not imported; kuberow import --include-logs stores the logs that a dump holds")
	}
	now := n.clock.Now()
	if n.stored.pinnedClock != 0 {
		now = time.Unix(n.stored.pinnedClock, 0)
	}
	_, err = w.Write(selectLines(log, o, now))
	return true, err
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
