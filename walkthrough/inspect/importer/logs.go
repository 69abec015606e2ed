package importer

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"sort"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/api/wire"
	"kuberow/server/datadir"
	"kuberow/simulator/podstore"
	"kuberow/sqlstore"
	"kuberow/walkthrough/inspect/redact"
)

const (
	// logBudget is what the table container_log retains, less a margin; logOverhead is what it charges for a row.
	logBudget   = 31 << 20
	logOverhead = 256
	// inspectedLogBytes is more than is kept, so that a Secret is recognized even if its beginning is cut off.
	inspectedLogBytes = 2 * podstore.MaxLogBytes

	secretsInLogs = "Some values replaced in logs, but other passwords may remain; --include-secret-values keeps all"
)

// spooledLog is the end of a container's log, in the format of the table container_log.
type spooledLog struct {
	namespace, pod, container string
	previous                  bool
	hasTimes                  bool // the file's lines start with the kubelet's timestamps
	cut                       bool
	extent
}

func (l *spooledLog) String() string {
	name := path.Join(l.namespace, l.pod, l.container)
	if l.previous {
		return name + " (previous)"
	}
	return name
}

func (r *fileReader) readLog(log spooledLog, in io.Reader) error {
	if !r.options.Logs {
		if n, _ := in.Read(make([]byte, 1)); n > 0 {
			r.unasked++
		}
		return nil
	}
	r.report.progress("Reading logs (%d so far)", len(r.logs))
	var end tail
	size, readErr := io.Copy(&end, in)
	text := lastLines(end, inspectedLogBytes)
	log.cut = size > int64(len(text))
	if !r.options.Secrets {
		if hidden := withoutCredentials(text); !bytes.Equal(hidden, text) {
			r.report.add(secretsInLogs, log.String())
			text = hidden
		}
	}
	var stored []byte
	for line := range bytes.Lines(text) {
		stamp, _, _ := bytes.Cut(line, []byte(" "))
		if _, err := time.Parse(time.RFC3339, string(stamp)); !log.hasTimes || err != nil {
			stored = append(stored, ' ') // after a time that is unknown
		}
		stored = append(stored, line...)
	}
	var err error
	if log.extent, err = r.into.put(stored); err != nil {
		r.walker.Stop(err)
	}
	r.logs = append(r.logs, &log)
	return cmp.Or(err, readErr)
}

// tail keeps more than inspectedLogBytes of the end of what is written.
type tail []byte

func (t *tail) Write(p []byte) (int, error) {
	if len(*t) > 2*inspectedLogBytes {
		*t = slices.Delete(*t, 0, len(*t)-inspectedLogBytes-1)
	}
	*t = append(*t, p...)
	return len(p), nil
}

// lastLines returns the complete lines at the end of text that fit in limit.
func lastLines(text []byte, limit int) []byte {
	if len(text) > limit {
		_, text, _ = bytes.Cut(text[len(text)-limit-1:], []byte("\n"))
	}
	return text
}

func withoutCredentials(text []byte) []byte {
	if holdsSecret(text) {
		text = withoutSecrets(text)
	}
	return []byte(redact.CredentialsInText(string(text), redact.Hide))
}

func holdsSecret(text []byte) (found bool) {
	redact.ValueFunc("", text, func(value string) string {
		found = found || value != ""
		return ""
	})
	return found
}

// withoutSecrets hides each line that holds a whole Secret. Where one spans lines its end is unknown, so then it
// hides the log.
func withoutSecrets(text []byte) (kept []byte) {
	const hidden = redact.Hidden + "\n"
	for line := range bytes.Lines(text) {
		if bytes.Count(line, []byte("{")) == bytes.Count(line, []byte("}")) && holdsSecret(line) {
			line = []byte(hidden)
		}
		kept = append(kept, line...)
	}
	if holdsSecret(kept) {
		return []byte(hidden)
	}
	return kept
}

// storeLogs stores the logs of the imported pods. If they do not all fit, the longest lose their first lines.
func (w *writer) storeLogs(ctx context.Context, from *spool) error {
	byName := map[string]*spooledLog{}
	for _, log := range w.logs { // a must-gather has empty files for logs that do not exist
		if log.length > 0 || !log.previous && byName[log.String()] == nil {
			byName[log.String()] = log
		}
	}
	limit := sort.Search(podstore.MaxLogBytes, func(limit int) bool {
		total := 0
		for _, log := range byName {
			total += min(log.length, limit+1) + logOverhead
		}
		return total > logBudget
	})
	var rows []podstore.Log
	// In descending order, a previous log precedes the current one, as SaveLogs requires.
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(byName))) {
		log := byName[name]
		row, found, err := w.logRow(ctx, log)
		if err == nil {
			row.Log, err = from.get(log.extent)
		}
		if err != nil {
			return err
		}
		if !found {
			w.report.add("Skipped, logs of pods that are not in the input", name)
			continue
		}
		whole := w.hideCopiesInLog(name, row.Log)
		if row.Log = lastLines(whole, limit); log.cut || len(row.Log) < len(whole) {
			w.report.add(fmt.Sprintf("Logs cut to their last %d KiB", limit>>10), name)
		}
		rows = append(rows, row)
	}
	w.Logs = len(rows)
	store := podstore.Store{Propose: func(ctx context.Context, data *sqlstore.PodData) error {
		_, err := w.raft.Propose(ctx, &sqlstore.Command{PodData: data})
		return err
	}}
	return store.SaveLogs(ctx, rows)
}

// logRow finds the pod and the attempt that a log belongs to.
func (w *writer) logRow(ctx context.Context, log *spooledLog) (row podstore.Log, found bool, err error) {
	stored, found, err := w.store.ByKey(ctx, w.registry.ForKind(podKind).Key(log.namespace, log.pod))
	var pod corev1.Pod
	if err != nil || !found || wire.DecodeStored(stored.Value, &pod) != nil || len(pod.Spec.Containers) == 0 {
		return row, false, err
	}
	row = podstore.Log{Namespace: pod.Namespace, Pod: pod.Name, PodUID: string(pod.UID)}
	row.Container = cmp.Or(log.container, pod.Spec.Containers[0].Name)
	row.Attempt = datadir.ImportedLogAttempt(&pod, row.Container, log.previous)
	return row, true, nil
}
