package lab_test

import (
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/play"
)

const webhooks = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: cats.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: cats, kind: Cat}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
  - {name: v1beta1, served: true, storage: false, schema: {openAPIV3Schema: {type: object}}}
  conversion:
    strategy: Webhook
    webhook: {conversionReviewVersions: [v1], clientConfig: {url: "https://%[1]s"}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: secrets}
webhooks:
- name: secrets.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {url: "https://%[1]s"}
  rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [secrets]}]
`

func TestOpenedSubmissionIsInert(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	defer listener.Close()
	var calls atomic.Int32
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			calls.Add(1)
			_ = conn.Close()
		}
	}()
	dir := t.TempDir()
	write(t, filepath.Join(dir, "hooks.yaml"), fmt.Appendf(nil, webhooks, listener.Addr()), nil)
	write(t, filepath.Join(dir, "cat.yaml"), []byte("apiVersion: example.com/v1\nkind: Cat\nmetadata: {name: tom}"), nil)
	student := begin(t, "testdata/scale", "ada", dir)
	rows := submit(t, student, "kubectl create -f hooks.yaml",
		"kubectl wait --for=condition=Established crd/cats.example.com", "kubectl create -f cat.yaml")
	check(t, student.Close())
	file := filepath.Join(dir, "ada.handin")
	write(t, file, rows.packed(), nil)

	const convert = "kubectl get --raw /apis/example.com/v1beta1/cats"
	check(t, lab.Inspect(t.Context(), file, func(d *play.Desk, description string) error {
		contains(t, description, "submitted by ada")
		for line, want := range map[string]string{
			"kubectl get cats,pods":           "tom",
			"kubectl create secret generic s": "read-only",
			"kuberow check":                   "ok: revision",
			convert:                           "cannot call",
			"kuberow at now -- " + convert:    "cannot call",
		} {
			output, _, err := d.Type(t.Context(), line)
			check(t, err)
			contains(t, output, want)
		}
		return nil
	}))
	out, log := runLab(t, 0, "open", file, "--page-port=0", "--", "kuberow", "sql", "SELECT status FROM pods")
	contains(t, out+log, "Running", "http://127.0.0.1:")
	if calls.Load() != 0 || readFile(t, file) != string(rows.packed()) {
		t.Errorf("got %d webhook calls, want none and an unchanged file", calls.Load())
	}

	write(t, file, packed(strings.Join(rows[:len(rows)/2], "")), nil)
	_, log = runLab(t, 1, "open", file)
	contains(t, log, "inconsistent")
}

func TestOpenedSubmissionNamesACrashLoop(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFiles(t, map[string]string{
		"loop/task.md":  "# Loop",
		"loop/lab.yaml": "podSimulation: full\ncriteria: [{name: pod, points: 1, expect: {kind: Pod}}]",
	})
	student := begin(t, "loop", "ada", t.TempDir())
	rows := submit(t, student, "kubectl run web --image=busybox:1.37 -- sh -c 'sleep 200; exit 1'",
		"kubectl wait --for=condition=Ready pod/web", "kuberow clock +230s")
	check(t, student.Close())
	write(t, "ada.handin", rows.packed(), nil)
	check(t, lab.Inspect(t.Context(), "ada.handin", func(_ *play.Desk, description string) error {
		contains(t, description, "Note: Pod default/web does not count as ready")
		return nil
	}))
	l, err := lab.Open(t.Context(), "loop")
	check(t, err)
	handins, err := l.GradeEach(t.Context(), [][]byte{rows.packed()}, time.Minute)
	check(t, err)
	contains(t, strings.Join(handins[0].Unready, ""), "Pod default/web does not count as ready")
}
