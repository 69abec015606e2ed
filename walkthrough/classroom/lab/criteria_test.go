package lab

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const clientPod = "kubectl run client --image=busybox:1.37 -- sleep infinity"

// handedOut returns the lab as students get it.
func handedOut(t *testing.T, l *Lab) *Lab {
	packed, err := l.Packed()
	must(t, err)
	file := filepath.Join(t.TempDir(), "lab.zip")
	must(t, os.WriteFile(file, packed, 0o600))
	return mustOpen(t, file)
}

const hidingLab = `
manifests: true
check: true
names: {SECRET: "SELECT 'login'"}
criteria:
  - name: private
    points: 2
    hidden: true
    run: [kubectl delete configmap page, kubectl delete secret SECRET, kubectl exec client -- cat /tmp/note]
    output: kept
  - name: public
    points: 1
    run: kubectl exec client -- sh -c 'echo kept > /tmp/note'
    expect: {kind: ConfigMap, metadata: {name: page}}
`

func TestHiddenCriteriaStayWithTheTeacher(t *testing.T) {
	l := labOf(t, clientPod, hidingLab,
		`SELECT 'query' AS criterion, 1 AS points, EXISTS (SELECT * FROM configmaps WHERE name = 'page') AS passed`)
	students := handedOut(t, l)
	if text := string(students.files["lab.yaml"]); strings.Contains(text, "private") || strings.Contains(text, "login") {
		t.Errorf("students get:\n%s", text)
	}
	public, _, hides := strings.Cut(l.Digest(), "+")
	if students.Digest() != public || !hides || students.CanGrade() {
		t.Errorf("the teacher's digest is %s, and the students' %s", l.Digest(), students.Digest())
	}
	dir := writeRepositories(t, map[string]string{"ada": pageManifest + "---\n" + loginManifest})
	for _, source := range []*Lab{l, students} {
		h, err := source.CheckFolder(t.Context(), dir)
		must(t, err)
		if outcome(h) != "++" {
			t.Errorf("the check: %+v", h)
		}
	}
	class, err := l.GradeOne(t.Context(), dir, Grading{Timeout: 10 * time.Minute})
	must(t, err)
	var out strings.Builder
	must(t, class.Gradescope(&out))
	var results struct {
		Tests []struct{ Name, Status, Visibility string }
	}
	must(t, json.Unmarshal([]byte(out.String()), &results))
	const want = "[{private passed after_published} {public passed } {query passed }]"
	if got := fmt.Sprint(results.Tests); got != want {
		t.Errorf("got %s, want %s\n%s", got, want, &out)
	}
}

func TestCriteriaAreHandedOutOnlyWithACheck(t *testing.T) {
	const one = "criteria: [{name: a, points: 1, expect: {kind: Pod}}]\n"
	for settings, gets := range map[string]bool{one: false, one + "check: true": true} {
		l := labOf(t, "", settings, "")
		students := handedOut(t, l)
		if students.OffersCheck() != gets || students.CanGrade() || (l.Digest() == students.Digest()) != gets {
			t.Errorf("%s: the digest is %s, and students get:\n%s", settings, l.Digest(), students.files["lab.yaml"])
		}
		exam, err := l.PackedForExam()
		must(t, err)
		without, err := labOf(t, "", "", "").Packed()
		must(t, err)
		if string(exam) != string(without) {
			t.Errorf("%s: an exam has criteria", settings)
		}
	}
}

// f26ae011 printed this digest. The zip file's bytes are not compared, because they depend on the release of Go.
func TestLabWithAQueryKeepsItsDigest(t *testing.T) {
	l := mustOpen(t, queryLab)
	for _, got := range []string{l.Digest(), handedOut(t, l).Digest()} {
		if got != "bed94a3c8a86" {
			t.Errorf("got %s", got)
		}
	}
}

func TestCriteriaInALabOnACluster(t *testing.T) {
	const setup = "kubectl create deployment heron --image=nginx:1.27\nkubectl create service nodeport old --tcp=80"
	l := labOf(t, setup, `
check: true
names: {heron: [otter, lynx]}
criteria:
  - {name: heron is scaled, points: 1, expect: {kind: Deployment, metadata: {name: heron}, spec: {replicas: 2}}}
  - {name: exposed, points: 1, expect: {kind: Service, spec: {type: NodePort}}}
  - {name: key, points: 1, hidden: true, expect: {kind: Secret, data: {key: {present: true}}}}
right:
  - |
    kubectl scale deployment heron --replicas=2
    kubectl expose deployment heron --port=80 --type=NodePort
    kubectl create secret generic any --from-literal=key=a
wrong:
  - {type: kubectl expose deployment heron --port=80, red: [heron is scaled, exposed, key]}
`, "")
	var out strings.Builder
	if err := l.Try(t.Context(), "", &out); err != nil || strings.Contains(out.String(), "heron") {
		t.Errorf("%v\n%s", err, &out)
	}
	expectText(t, "the summary", out.String(), "wrong1: as expected, 0 of 3 points\n")
	must(t, l.Try(t.Context(), "wrong1", &out))
	expectText(t, "the feedback", out.String(), "spec.type is ClusterIP, expected NodePort")

	dir := t.TempDir()
	d, err := handedOut(t, l).Begin(t.Context(), "ada", dir)
	must(t, err)
	defer func() { must(t, d.Close()) }()
	output, status, err := d.Type(t.Context(), "kuberow lab check")
	must(t, err)
	if status != 1 || !strings.Contains(output, "spec.replicas is 1, expected 2") || !strings.Contains(output, "0 of 2") {
		t.Errorf("status %d:\n%s", status, output)
	}
}
