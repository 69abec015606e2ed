package importer

import (
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/internal/model/importgaps"
	"kuberow/server/datadir"
)

const knownScopes = `SELECT scope FROM known_scopes ORDER BY 1`

// bare returns an object of the core group that has only a name.
func bare(kind, namespace, name string) string {
	return fmt.Sprintf(`{"apiVersion":"v1","kind":%q,"metadata":{"namespace":%q,"name":%q}}`, kind, namespace, name)
}

func listOf(kind string, items ...string) string {
	return `{"apiVersion":"v1","kind":"` + kind + `List","items":[` + strings.Join(items, ",") + "]}\n"
}

func expectRows(t *testing.T, c *Copy, query, want string) {
	t.Helper()
	if got := rows(t, c, query); got != want {
		t.Errorf("%s\n got %s\nwant %s", query, got, want)
	}
}

func TestWhatFilesProve(t *testing.T) {
	podA := bare("Pod", "a", "p")
	podB := bare("Pod", "b", "p")
	const malformed = `{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":"b","name":"bad"},"spec":5}`
	for _, c := range []struct {
		name  string
		files tree
		want  string
	}{
		{"one namespace", tree{"f.json": listOf("", podA, bare("Node", "", "n"))}, "Node/*,Pod/a"},
		{"all namespaces", tree{"f.json": listOf("", podA, bare("Secret", "b", "s"))}, "Pod/*,Secret/*"},
		{"each namespace", tree{
			"namespaces.json": listOf("Namespace", bare("Namespace", "", "a"), bare("Namespace", "", "b")),
			"a.json":          listOf("", podA, bare("Secret", "a", "s")),
			"b.json":          listOf("", podB),
		}, "Namespace/*,Pod/*,Secret/a"},
		{"an array", tree{"f.yaml": "- " + podA + "\n- " + podB}, "Pod/a,Pod/b"},
		{"manifests", tree{"f.json": bare("Pod", "", "p") + bare("Namespace", "", "a")}, ""},
		{"one object", tree{"f.json": podA}, ""},
		{"objects beside lists", tree{
			"f.json": podA + bare("Secret", "a", "s") + bare("Secret", "b", "s"),
			"g.json": listOf("", podA, podB) + listOf("", bare("Secret", "a", "s")),
		}, "Pod/*,Secret/a"},
		{"a backup", tree{
			"resources/pods/namespaces/a/p.json":                     podA,
			"resources/pods/v1-preferredversion/namespaces/b/p.json": podB,
			"resources/persistentvolumes/cluster/v.json":             bare("PersistentVolume", "", "v"),
		}, "Pod/a,Pod/b"},
		{"empty lists", tree{
			"f.json":               podA + listOf("Secret") + listOf("") + listOf("Node"),
			"dump/b/services.json": listOf("Service"),
			"cluster-resources/network-policy/c.json":  "[]",
			"namespaces/d/core/configmaps.yaml":        "apiVersion: v1\nitems: []\nkind: ConfigMapList\n",
			"cluster-scoped-resources/core/pvs/v.json": bare("PersistentVolume", "", "v"),
		}, "ConfigMap/d,NetworkPolicy.networking.k8s.io/c,Node/*,PersistentVolume/*,Service/b"},
		{"a skipped object", tree{"f.json": listOf("", podA, podB, malformed, bare("Secret", "c", "s"))},
			"Pod/a,Pod/c,Secret/*"},
		{"a truncated list", tree{"f.json": strings.TrimSuffix(listOf("", podA, podB), "]}\n")}, ""},
		{"a first page", tree{"f.json": `{"metadata":{"continue":"x"},` + listOf("Pod", podA)[1:]}, ""},
		{"a warning", tree{"f.json": "Warning: old\n" + listOf("Pod", podA)}, "Pod/a"},
		{"a lost file", tree{
			"resources/pods/namespaces/a/p.json":         podA,
			"cluster-scoped-resources/core/nodes/n.json": bare("Node", "", "n"),
			"b.json": `{"kind`,
			"c.json": listOf("", bare("Secret", "a", "s")),
		}, "Secret/a"},
	} {
		t.Run(c.name, func(t *testing.T) {
			imported, _ := runImport(t, Options{Files: []string{c.files.dir(t)}})
			expectRows(t, imported, knownScopes, c.want)
		})
	}
}

func TestReportAndForkKeepWhatIsUnknown(t *testing.T) {
	imported, log := runImport(t, Options{Files: saved(t, listOf("", bare("Service", "a", "web")))})
	contains(t, log, "endpointslices", "services outside namespace a (no list in the input)", "service_backends")
	expectRows(t, imported, `SELECT change FROM history WHERE object = 'services/a/web'`, "imported")
	_, views := new(importgaps.Record{Imported: true}).Summary()
	for _, view := range views {
		expectRows(t, imported, `SELECT name FROM sqlite_schema WHERE name = '`+view+`'`, view)
	}

	fork := newCopy(Options{DataDir: t.TempDir()})
	must(t, datadir.Fork(t.Context(), imported.options.DataDir, fork.options.DataDir, imported.Revision-1))
	expectRows(t, fork, knownScopes, "Service/a")
}

func TestFilteredFiles(t *testing.T) {
	const pie = `{"apiVersion":"food.example/v1","kind":"Pie","metadata":{"namespace":"a","name":"p"}}`
	files := saved(t, listOf("", pie, bare("Node", "", "n"), bare("ConfigMap", "a", "kube-root-ca.crt"),
		bare("Pod", "a", "p"), bare("Pod", "b", "p")))
	filter := Filter{Namespaces: []string{"a", "typo"}, Exclude: []string{"cm", "pies.food.example"}}
	imported, log := runImport(t, Options{Files: files, Filter: filter})
	contains(t, log, "but not found:\n  typo")
	expectRows(t, imported, `SELECT kind || namespace FROM all_objects ORDER BY 1`, "Namespace,Node,Poda")
	expectRows(t, imported, knownScopes, "Node/*,Pod/a,Pod/typo")
	expectRows(t, imported, `SELECT resource || namespace || state FROM import_coverage
		WHERE kind IN ('ConfigMap', 'Pie') ORDER BY 1`, "configmaps*excluded,pies*excluded")

	o := Options{DataDir: filepath.Join(t.TempDir(), "copy"), Files: files, Log: io.Discard}
	o.Filter.Exclude = []string{"secert"}
	_, err := Import(t.Context(), o)
	contains(t, fmt.Sprint(err), `no resource type "secert"`)
}
