package lab

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"
	corev1 "k8s.io/api/core/v1"

	"kuberow/server/datadir"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

// TestUndoneTemplatesLosePoints plays the first right answer of every lab and exam. Then it undoes each change to a pod
// template in turn, while the pods keep running. CI runs a sample; KUBEROW_ALL_ANSWERS=1 runs everything.
func TestUndoneTemplatesLosePoints(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	names := []string{"repair", "revision-audit"}
	if os.Getenv("KUBEROW_ALL_ANSWERS") != "" {
		names = Names()
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			l := mustOpen(t, name)
			start := filepath.Join(t.TempDir(), "start")
			_, err := l.tryStart(t.Context(), "ada", start)
			must(t, err)
			solved := t.TempDir()
			must(t, l.try(t.Context(), &l.answers()[0], "ada", start, filepath.Join(solved, "work"+submission.Suffix)))

			workloads := changedWorkloads(t, solved)
			changesNone := slices.Contains([]string{"detective", "split", "stuck-deletion"}, name)
			if changesNone != (len(workloads) == 0) {
				t.Fatalf("the answer changes %d templates", len(workloads))
			}
			if lost := l.lostWith(t, solved, workloads...); len(lost) > 0 {
				t.Fatalf("writing the same templates again loses %q", lost)
			}
			for _, w := range workloads {
				undone := w.undoEach(t)
				for _, field := range slices.Sorted(maps.Keys(undone)) {
					t.Run(w.Name+"-"+field, func(t *testing.T) {
						spec, err := json.Marshal(undone[field])
						must(t, err)
						w.Now = spec
						lost := l.lostWith(t, solved, w)
						t.Logf("it loses %q", lost)
						if len(lost) == 0 {
							t.Error("it earns all points")
						}
					})
				}
			}
		})
	}
}

// changedWorkload has the pod spec of a template before and after an answer. Was is nil for a new workload.
type changedWorkload struct {
	Resource, Namespace, Name, UID string
	Was, Now                       []byte
}

func changedWorkloads(t *testing.T, dir string) (all []changedWorkload) {
	members, err := datadir.MemberDirs(filepath.Join(dir, ".kuberow"))
	must(t, err)
	db, err := datadir.OpenReadOnly(members[0])
	must(t, err)
	defer func() { must(t, db.Close()) }()
	must(t, db.SelectContext(t.Context(), &all, `
		SELECT resource, namespace, name, uid, value -> path AS now, (
			SELECT value -> path FROM kv, lab WHERE key = w.key AND mod_revision <= revision ORDER BY id DESC) AS was
		FROM (
			SELECT *, iif(resource = 'cronjobs', '$.spec.jobTemplate', '$') || '.spec.template.spec' AS path
			FROM live WHERE resource IN ('deployments', 'statefulsets', 'daemonsets', 'cronjobs')) AS w
		JOIN kv USING (id) WHERE now IS NOT was ORDER BY w.key`))
	return all
}

// undoEach returns, for each changed field of the pod or its first container, the spec without that change.
// A new workload is compared with one that has nothing but another image.
func (w changedWorkload) undoEach(t *testing.T) map[string]*corev1.PodSpec {
	var was, now corev1.PodSpec
	must(t, json.Unmarshal(w.Now, &now))
	if w.Was == nil {
		was.Containers = []corev1.Container{{Name: now.Containers[0].Name, Image: "httpd"}}
	} else {
		must(t, json.Unmarshal(w.Was, &was))
	}
	// The API server fills these in. The containers are compared field by field.
	skipped := strings.Fields(`Containers DeprecatedServiceAccount DNSPolicy ImagePullPolicy RestartPolicy
		SchedulerName TerminationGracePeriodSeconds TerminationMessagePath TerminationMessagePolicy`)
	if was.SecurityContext == nil {
		was.SecurityContext = &corev1.PodSecurityContext{}
	}
	undone := map[string]*corev1.PodSpec{}
	for _, part := range []func(*corev1.PodSpec) reflect.Value{
		func(spec *corev1.PodSpec) reflect.Value { return reflect.ValueOf(spec).Elem() },
		func(spec *corev1.PodSpec) reflect.Value { return reflect.ValueOf(&spec.Containers[0]).Elem() },
	} {
		for field, old := range part(&was).Fields() {
			spec := now.DeepCopy()
			part(spec).FieldByName(field.Name).Set(old)
			if reflect.DeepEqual(spec, &now) || slices.Contains(skipped, field.Name) {
				continue
			}
			spec.DeprecatedServiceAccount = ""
			if field.Name == "Volumes" { // a mount needs its volume
				spec.InitContainers = was.InitContainers
				spec.Containers[0].VolumeMounts = was.Containers[0].VolumeMounts
			}
			undone[part(spec).Type().Name()+"."+field.Name] = spec
		}
	}
	if len(undone) == 0 {
		t.Fatalf("found no change to undo in %s", w.Name)
	}
	return undone
}

// lostWith writes templates into a copy of a solved cluster, and returns the criteria that then fail.
func (l *Lab) lostWith(t *testing.T, solved string, workloads ...changedWorkload) (lost []string) {
	rewrite := answer{typed: "rewrite", by: func(ctx context.Context, d *play.Desk, _ string) error {
		for _, w := range workloads {
			before := w.pods(t, d.Database())
			for _, command := range w.rewriteCommands(t, d.Database()) {
				must(t, typeLine(ctx, d, "kubectl -n "+w.Namespace+" "+command))
			}
			if after := w.pods(t, d.Database()); !slices.Equal(before, after) {
				t.Fatalf("the pods changed from %q to %q", before, after)
			}
		}
		return nil
	}}
	file := filepath.Join(t.TempDir(), "work"+submission.Suffix)
	must(t, l.try(t.Context(), &rewrite, "ada", solved, file))
	results, err := l.gradeFile(t.Context(), file)
	must(t, err)
	for _, r := range results {
		if !r.Passed {
			lost = append(lost, r.Criterion+": "+r.Seen)
		}
	}
	return lost
}

func (w changedWorkload) pods(t *testing.T, db *sqlx.DB) (uids []string) {
	must(t, db.SelectContext(t.Context(), &uids, `
		SELECT uid FROM live JOIN kv USING (id) WHERE resource = 'pods' AND namespace = ? AND name GLOB ? || '-*'
			AND value -> '$.metadata.deletionTimestamp' IS NULL ORDER BY 1`, w.Namespace, w.Name))
	return uids
}

// rewriteCommands set the template without a rollout. A Deployment's ReplicaSet gets it too, so that the status reports
// a finished rollout, as it does when a student edits only the pods.
func (w changedWorkload) rewriteCommands(t *testing.T, db *sqlx.DB) []string {
	object := w.Resource + "/" + w.Name
	patch := func(objects, path, value string) string {
		return fmt.Sprintf(`patch %s --type json -p '[{"op":"add","path":%q,"value":%s}]'`, objects, path, value)
	}
	spec := strings.ReplaceAll(string(w.Now), "'", `\u0027`)
	if w.Resource == "cronjobs" {
		return []string{patch(object, "/spec/jobTemplate/spec/template/spec", spec)}
	}
	if w.Resource != "deployments" {
		return []string{
			patch(object, "/spec/updateStrategy", `{"type":"OnDelete"}`),
			patch(object, "/spec/template/spec", spec),
		}
	}
	var sets []string // the current one first
	must(t, db.SelectContext(t.Context(), &sets, `
		SELECT 'replicasets/' || name FROM owner JOIN live USING (key) JOIN kv USING (id)
		WHERE owner.uid = ? ORDER BY value ->> '$.spec.replicas' DESC`, w.UID))
	commands := []string{"rollout pause " + object}
	if len(sets) > 1 { // the controller would return to one that has the template
		commands = append(commands, "delete "+strings.Join(sets[1:], " "))
	}
	return append(commands, patch(object+" "+sets[0], "/spec/template/spec", spec), "rollout resume "+object)
}
