package crossings

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"kuberow/server/feature"
)

type invariant string

const (
	writesExist     invariant = "acknowledged writes exist"
	dependentsStay  invariant = "nothing with a live owner is deleted"
	honestSuccess   invariant = "no container succeeds unless its command does"
	noPlainSecret   invariant = "an encrypting cluster writes no plain Secret"
	watchesResume   invariant = "a resumed watch gets every event or a 410"
	checkPasses     invariant = "kuberow check passes"
	sameCluster     invariant = "the cluster keeps its settings"
	readersOnlyRead invariant = "a reader changes neither the database nor its WAL"
)

// violate fails the test and lets the run continue, so that one fault does not hide another.
func (r *run) violate(broken invariant, format string, args ...any) {
	r.t.Helper()
	message := fmt.Sprintf("violated %q: %s", broken, fmt.Sprintf(format, args...))
	if !r.reported[message] {
		r.reported[message] = true
		r.note("VIOLATED: %s", broken)
		r.t.Error(message)
	}
}

func (r *run) checkInvariants() {
	r.settle()
	for _, m := range r.running() {
		r.checkObjects(m)
	}
	m := r.anyMember()
	r.checkContainers(m)
	r.checkSettings(m)
	r.checkWatches(m)
	r.checkFiles()
	r.checkDatabase(m)
	r.observeDependents(m)
}

func (r *run) checkObjects(m *member) {
	finished := map[string]bool{} // namespaces; the model lists each before its contents
	for _, o := range r.model {
		answer := r.request(m, http.MethodGet, o.path(), "")
		switch {
		case answer.code == http.StatusNotFound:
			finished[o.name] = o.kind == namespaces
			if r.model.live(o.uid) {
				r.reportLoss(o)
			}
		case finished[o.namespace]:
			r.violate(writesExist, "%s outlived its namespace", o)
		case r.excused(o.path(), answer):
		case !answer.ok():
			r.violate(sameCluster, "%s is unreadable: %s", o, answer)
		default:
			var got stored
			r.decode(answer, &got)
			r.compare(o, got)
		}
	}
}

func (r *run) compare(o object, got stored) {
	terminating := got.DeletionTimestamp != nil
	switch {
	case o.deleted && !terminating:
		r.violate(writesExist, "%s exists after its deletion", o)
	case !r.model.live(o.uid):
	case terminating || got.UID != o.uid:
		r.reportLoss(o)
	case got.Data.Value != o.value:
		r.violate(writesExist, "%s has the value %q, want %q", o, got.Data.Value, o.value)
	}
}

func (r *run) reportLoss(o object) {
	if len(o.owners) > 0 {
		r.violate(dependentsStay, "%s was deleted", o)
	} else {
		r.violate(writesExist, "%s is gone", o)
	}
}

// observeDependents adds the ReplicaSets and pods of live owners to the model. Nothing in a run replaces them.
func (r *run) observeDependents(m *member) {
	for _, k := range []kind{replicaSets, pods} {
		var list struct{ Items []stored }
		r.get(m, k.path("default"), &list)
		for _, item := range list.Items {
			if len(item.OwnerReferences) == 0 || item.DeletionTimestamp != nil || r.model.find(item.UID) != nil {
				continue
			}
			o := object{kind: k, namespace: "default", name: item.Name, uid: item.UID, offLimits: true}
			o.owners = append(o.owners, item.OwnerReferences[0].UID)
			r.model = append(r.model, o)
		}
	}
}

func (r *run) checkContainers(m *member) {
	for _, pod := range r.listPods(m) {
		if pod.DeletionTimestamp != nil {
			continue // the simulator documents exit code 0 for some containers that it stops
		}
		for _, c := range containerStatuses(pod) {
			for _, state := range []corev1.ContainerState{c.State, c.LastTerminationState} {
				exit := state.Terminated
				if exit == nil || exit.ExitCode != 0 || c.Name == succeeds {
					continue
				}
				if c.Name != signs || exit.Message != signature {
					r.violate(honestSuccess, "the container %q of %s exited with 0", c.Name, pod.Name)
				}
			}
		}
	}
	var list batchv1.JobList
	r.get(m, jobs.path("default"), &list)
	for _, job := range list.Items {
		if job.Status.Succeeded > 0 && !strings.HasPrefix(job.Name, succeeds) && r.model.live(job.UID) {
			r.violate(honestSuccess, "the Job %s succeeded", job.Name)
		}
	}
}

// checkSettings looks for signs of a forgotten flag. Those of encryption show in the other checks.
func (r *run) checkSettings(m *member) {
	exists := func(node string) bool { return r.request(m, http.MethodGet, nodes.path("")+"/"+node, "").ok() }
	if exists("node-3") {
		r.violate(sameCluster, "the cluster has the default number of nodes")
	}
	if r.has(feature.SystemPods) && !exists("control-plane") {
		r.violate(sameCluster, "the cluster has no control plane node")
	}
	answer := r.request(m, http.MethodGet, secrets.path(""), "")
	if !answer.ok() && !r.excused(secrets.path(""), answer) {
		r.violate(sameCluster, "Secrets cannot be listed: %s", answer)
	}
}

// checkWatches resumes watches from a recent write and from any earlier one.
func (r *run) checkWatches(m *member) {
	if len(r.changes) == 0 {
		return
	}
	const recent = 8
	for _, from := range []int{max(0, len(r.changes)-recent), int(r.random.Float64() * float64(len(r.changes)))} {
		for r.changes[from].revision == 0 {
			from--
		}
		for _, k := range []kind{configMaps, secrets} {
			wanted := slices.DeleteFunc(slices.Clone(r.changes[from+1:]), func(c change) bool { return c.kind != k })
			if err := r.watch(m, k, r.changes[from].revision, wanted); err != nil {
				r.violate(watchesResume, "the watch of %s from %d %v", k.resource, r.changes[from].revision, err)
			}
		}
	}
}

// watch reads events until it has seen the wanted ones in order. Controllers' writes may come between them.
func (r *run) watch(m *member, k kind, from int64, wanted []change) error {
	acceptable := func(failure response) error {
		if failure.code == http.StatusGone || r.excused(k.path(""), failure) {
			return nil
		}
		return fmt.Errorf("failed: %s", failure)
	}
	ctx, cancel := context.WithCancel(r.t.Context())
	defer cancel()
	stream, err := m.api.open(ctx, http.MethodGet, fmt.Sprintf("%s?watch=1&resourceVersion=%d", k.path(""), from), "")
	if err != nil {
		return fmt.Errorf("failed: %w", err)
	}
	defer func() { _ = stream.Body.Close() }()
	if stream.StatusCode != http.StatusOK {
		body, _ := io.ReadAll(stream.Body) // only for the message
		return acceptable(response{stream.StatusCode, body})
	}
	for events := json.NewDecoder(stream.Body); len(wanted) > 0; {
		next := wanted[0]
		var event struct {
			Type   string
			Object struct {
				stored
				Code    int // of an ERROR event, as is Message
				Message string
			}
		}
		if err := events.Decode(&event); err != nil {
			return fmt.Errorf("ended before %s %s: %w", next.eventType, next.object, err)
		}
		switch got := event.Object; {
		case event.Type == "ERROR":
			return acceptable(response{got.Code, []byte(got.Message)})
		case event.Type == next.eventType && got.UID == next.uid && got.Data.Value == next.value:
			wanted = wanted[1:]
		case next.revision != 0 && got.revision() > next.revision:
			return fmt.Errorf("skipped %s %s at %d", next.eventType, next.object, next.revision)
		}
	}
	return nil
}

// checkFiles searches everything that kuberow wrote, including logs and snapshots, for the marker of Secret values.
func (r *run) checkFiles() {
	if !r.has(feature.Encryption) {
		return
	}
	marker := []byte(r.keys.marker())
	encoded := base64.StdEncoding.AppendEncode(nil, marker)
	r.must(filepath.WalkDir(r.dir, func(path string, entry fs.DirEntry, err error) error {
		var content []byte
		if err == nil && entry.Type().IsRegular() {
			content, err = os.ReadFile(path)
		}
		if bytes.Contains(content, marker) || bytes.Contains(content, encoded) {
			r.violate(noPlainSecret, "%s contains a Secret's value", path)
		}
		if errors.Is(err, fs.ErrNotExist) { // a temporary file
			return nil
		}
		return err
	}))
}

func (r *run) checkDatabase(m *member) {
	check := r.launchQuietly(m.binary, r.dir, "check", "--data-dir", m.dir)
	if !r.succeeds(check) {
		r.violate(checkPasses, "%s", check.output())
	}
}
