package lab

// The expected results come from docs/grading-manifests.md. These clusters have no pods, which keeps them quick.

import (
	"path/filepath"
	"testing"

	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/manifestgrade"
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
		task manifestgrade.Task
		want string
	}{
		{"namespace in a README", manifestgrade.Task{Answer: withReadme}, "+--"},
		{"invalid manifest", manifestgrade.Task{Submission: repository("{apiVersion: v1, kind: ConfigMap}")}, "---"},
		{"Compose file", manifestgrade.Task{Submission: repository("services: {}")}, "no manifests found"},
		{"lab test without an answer", manifestgrade.Task{Answer: map[string][]byte{}}, "---"},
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
		job := manifestgrade.Task{Answer: map[string][]byte{}, Dir: t.TempDir(), Keep: keep}
		_, err := job.Grade(t.Context(), l.forManifests(), nil)
		expectText(t, "saving to "+keep, err, want)
	}
}
