package manifestgrade_test

// The grader must treat manifests as kubectl apply does, and leave its process as it found it.

import (
	"net/http"
	"os"
	"testing"

	"kuberow/walkthrough/classroom/internal/manifests"
)

func TestGradingRejectsMisspelledFields(t *testing.T) {
	const query = `WITH labeled AS (SELECT live.name FROM live JOIN label USING (key) WHERE label.name = 'answer')
		SELECT 'new' AS criterion, 1 AS points, 'new' IN labeled AS passed, '' AS seen
		UNION ALL SELECT 'existing', 1, 'default' IN labeled, ''`
	accounts := func(field string) tree {
		account := func(name string) string {
			return "{apiVersion: v1, kind: ServiceAccount, metadata: {name: " + name +
				", labels: {answer: a}}, " + field + ": false}"
		}
		return tree{"new.yaml": account("new"), "existing.yaml": account("default")}
	}
	expectGrades(t, labOf(t, "", "manifests: true", query), map[string]gradeCase{
		"correct":    {accounts("automountServiceAccountToken"), "++", ""},
		"misspelled": {accounts("automountServiceAcountToken"), "--", ""},
	})
}

func TestGradingExplainsInvalidMetadata(t *testing.T) {
	page := func(metadata string) tree { return tree{"page.yaml": "apiVersion: v1\nkind: ConfigMap\n" + metadata} }
	const nameless = ": ConfigMap: resource name may not be empty"
	l := labOf(t, "", "manifests: true",
		`SELECT 'page' AS criterion, 1 AS points, EXISTS (SELECT * FROM configmaps WHERE name = 'page') AS passed`)
	expectGrades(t, l, map[string]gradeCase{
		"unindented":        {page("metadata:\nname: page"), "-", nameless},
		"no metadata":       {page(""), "-", nameless},
		"capitalized":       {page("metadata: {Name: page}"), "-", nameless},
		"no space":          {page("metadata:\n  name:page"), "-", ":3: ConfigMap: metadata must be a map"},
		"numeric name":      {page("metadata: {name: 1}"), "-", "metadata.name must be a string, not an integer"},
		"numeric namespace": {page("metadata: {name: page, namespace: 1}"), "-", "metadata.namespace must be a string"},
		"generated name":    {page("metadata: {generateName: a}\nimmutable: 1"), "-", "immutable must be a boolean"},
	})
}

// Kustomize runs without PATH and the network, which the lab's steps need afterward.
func TestGradingRestoresItsEnvironmentAfterKustomize(t *testing.T) {
	for name, kustomization := range map[string]string{
		"valid": "resources: [page.yaml]", "invalid": "resources: [missing.yaml]",
	} {
		t.Run(name, func(t *testing.T) {
			programs := t.TempDir()
			t.Setenv("PATH", programs)
			transport := http.DefaultTransport
			_, err := manifests.Parse(manifests.Files{Content: map[string][]byte{
				"kustomization.yaml": []byte(kustomization),
				"page.yaml":          []byte("{apiVersion: v1, kind: ConfigMap, metadata: {name: page}}"),
			}}, manifests.Options{})
			must(t, err)
			if got := os.Getenv("PATH"); got != programs || http.DefaultTransport != transport {
				t.Errorf("PATH is %q, and the default transport is a %T", got, http.DefaultTransport)
			}
		})
	}
}
