package lab

// The expected results come from docs/grading-manifests.md. These clusters have no pods, which keeps them quick.

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"kuberow/walkthrough/internal/manifests"
)

func TestGradingOfManifests(t *testing.T) {
	const query = `WITH page AS (SELECT namespace FROM configmaps WHERE name = 'page')
		SELECT 'in default' AS criterion, 1 AS points, 'default' IN page AS passed, '' AS seen
		UNION ALL SELECT 'in shop', 1, 'shop' IN page, ''
		UNION ALL SELECT 'in depot', 1, 'depot' IN page, ''`
	l := &Lab{Name: "shop", files: map[string][]byte{
		"task.md": {}, "lab.yaml": []byte("manifests: true"), "grade.sql": []byte(query),
	}}
	withReadme := map[string][]byte{
		"page.yaml": []byte("{apiVersion: v1, kind: ConfigMap, metadata: {name: page}}"),
		"README.md": []byte("kubectl apply -f page.yaml --namespace shop\n"),
	}
	repository := func(text string) manifests.Submission {
		return manifests.One(writeRepositories(t, map[string]string{"ada": text}))
	}
	for _, c := range []struct {
		name string
		task manifestTask
		want string
	}{
		{"namespace in a README", manifestTask{Answer: withReadme}, "+-?-"},
		{"invalid manifest", manifestTask{Submission: repository("{apiVersion: v1, kind: ConfigMap}")}, "---"},
		{"Compose file", manifestTask{Submission: repository("services: {}")}, "no manifests found"},
		{"lab test without an answer", manifestTask{Answer: map[string][]byte{}}, "---"},
	} {
		c.task.Dir = t.TempDir()
		h := judged(t.Context(), ManifestTimeout, &task{Lab: l.Name, Files: l.files, Manifests: &c.task}).Handin
		if got := outcome(&h) + h.Refused; got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestGradingNeedsAValidQueryButOpeningDoesNot(t *testing.T) {
	l := &Lab{files: map[string][]byte{"grade.sql": []byte("SELECT typo")}}
	for keep, want := range map[string]string{"": "no such column", filepath.Join(t.TempDir(), "open.db"): "<nil>"} {
		job := manifestTask{Dir: t.TempDir(), Keep: keep}
		_, err := job.try(t.Context(), l, nil)
		expectText(t, "saving to "+keep, err, want)
	}
}

func TestGradingKeepsTheFirstReasonForAReview(t *testing.T) {
	best := &planTrial{results: []Result{{Criterion: "responds"}}}
	best.mark("a guessed port decided it", isFailed)
	best.mark("a script did not run", isFailed)
	// Nothing is left to mark, so no cluster is needed. None could start in a missing folder.
	job := manifestTask{Dir: filepath.Join(t.TempDir(), "missing")}
	must(t, job.question(t.Context(), new(Lab), best, manifests.Alternative{Reason: "it passes on one node"}))
	expectText(t, "the reason", best.results[0].Review, "guessed port")
}

func TestGradingShortensLongFeedback(t *testing.T) {
	for files, want := range map[int]string{maxFindings: ".yaml", maxFindings + 2: "2 more"} {
		var findings []manifests.Finding
		for i := range files {
			findings = append(findings, manifests.Finding{Type: manifests.Rejected, Subject: fmt.Sprint(i, ".yaml")})
		}
		listed := summarize(findings)
		expectText(t, "the last finding", listed[len(listed)-1], want)
	}
}

// A pod that fits no node is tried again, because it may fit the nodes of the student's own cluster.
func TestGradingOnAnyNode(t *testing.T) {
	planOf := func(t *testing.T, spec string) manifests.Plan {
		t.Helper()
		pod := "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {" + spec + "}}"
		files := manifests.Files{Content: map[string][]byte{"pod.yaml": []byte(pod)}}
		set, err := manifests.Parse(files, manifests.Options{})
		must(t, err)
		plans, _ := set.Plans()
		return plans[0]
	}
	affinity := func(terms string) string {
		return "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [" +
			terms + "]}}}"
	}
	const ownNode = "{matchExpressions: [{key: disk, operator: Exists}]}"
	const everyNode = "{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}"
	for name, c := range map[string]struct{ spec, want string }{
		"node name":     {"hostname: a, nodeName: minikube", "hostname: a"},
		"node selector": {"hostname: a, nodeSelector: {disk: mine}", "hostname: a"},
		"node affinity": {affinity(ownNode), affinity(ownNode + ", " + everyNode)},
	} {
		t.Run(name, func(t *testing.T) {
			if got := planOf(t, c.spec).OnAnyNode(); !got.Equal(planOf(t, c.want)) {
				t.Errorf("got the spec %v, want %s", got[0][0].Object["spec"], c.want)
			}
		})
	}
}

func TestGradingCountsTheLastFileTowardsTheLimit(t *testing.T) {
	const fileMiB = 4
	const limitMiB = 64
	dir := t.TempDir()
	first := filepath.Join(dir, "0")
	must(t, os.WriteFile(first, bytes.Repeat([]byte("x"), fileMiB<<20), 0o600))
	for i := 1; i < limitMiB/fileMiB; i++ {
		must(t, os.Link(first, filepath.Join(dir, fmt.Sprint(i))))
	}
	must(t, os.WriteFile(filepath.Join(dir, "last"), []byte("x"), 0o600))
	_, err := manifests.One(dir).Read(t.Context(), t.TempDir())
	expectText(t, "one byte too many", err, "64 MiB")
}
