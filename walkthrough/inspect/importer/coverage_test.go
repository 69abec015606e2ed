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

const pie = `{"apiVersion":"food.example/v1","kind":"Pie","metadata":{"namespace":"a","name":"p"}}`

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
	namespaces := []string{bare("Namespace", "", "a"), bare("Namespace", "", "b")}
	const podsOfA = "cluster-resources/pods/a.json"
	const malformed = `{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":"b","name":"bad"},"spec":5}`
	for _, c := range []struct {
		name  string
		files tree
		want  string
	}{
		{"kubectl get", tree{"f.json": listOf("", podA, podB, bare("Node", "", "n"))}, ""},
		{"kubectl get --raw", tree{"f.json": listOf("Pod", podA) + listOf("Node"), "a/pods.json": listOf("Pod", podA)}, ""},
		{"folders like a bundle's", tree{
			"namespaces/a/core/pods.yaml":              listOf("", podA),
			"cluster-scoped-resources/core/nodes.yaml": listOf("", bare("Node", "", "n")),
			"cluster-resources/pods.json":              listOf("Pod", podA),
			"cluster-resources/secrets.json":           listOf("Secret"),
		}, ""},
		{"an array", tree{"f.yaml": "- " + podA + "\n- " + podB}, ""},
		{"manifests", tree{"f.json": bare("Pod", "", "p") + bare("Namespace", "", "a")}, ""},
		{"a file per object", tree{
			"resources/pods/namespaces/a/p.json":         podA,
			"cluster-scoped-resources/core/nodes/n.json": bare("Node", "", "n"),
		}, ""},
		{"a support bundle", tree{
			"cluster-resources/namespaces.json":                           listOf("Namespace", namespaces...),
			"cluster-resources/nodes.json":                                "[" + bare("Node", "", "n") + "]",
			podsOfA:                                                       listOf("Pod", podA),
			"cluster-resources/pods/b.json":                               listOf("Pod"),
			"cluster-resources/services/a.json":                           listOf("Service", bare("Service", "a", "s")),
			"cluster-resources/custom-resources/pies.food.example/a.json": "[" + pie + "]",
		}, "Namespace/*,Node/*,Pie.food.example/a,Pod/*,Service/a"},
		{"a bundle of some namespaces", tree{
			"cluster-resources/namespaces.json": "[" + namespaces[0] + "]",
			podsOfA:                             listOf("Pod", podA),
		}, "Pod/a"},
		{"a must-gather", tree{
			"namespaces/a/core/pods.yaml":                          listOf("Pod", podA),
			"namespaces/d/core/configmaps.yaml":                    "apiVersion: v1\nitems: []\nkind: ConfigMapList\n",
			"cluster-scoped-resources/core/persistentvolumes.yaml": listOf("PersistentVolume"),
		}, "ConfigMap/d,PersistentVolume/*,Pod/a"},
		{"a dump beside a bundle", tree{
			podsOfA: listOf("Pod", podA), "f.json": listOf("", podA, podB),
			"cluster-resources/network-policy/c.json": "[]",
		}, "NetworkPolicy.networking.k8s.io/c,Pod/a"},
		{"a skipped object", tree{
			podsOfA: listOf("Pod", podA), "cluster-resources/pods/b.json": listOf("Pod", podB, malformed),
		}, "Pod/a"},
		{"a truncated list", tree{podsOfA: strings.TrimSuffix(listOf("Pod", podA), "]}\n")}, ""},
		{"a first page", tree{podsOfA: `{"metadata":{"continue":"x"},` + listOf("Pod", podA)[1:]}, ""},
		{"a warning", tree{podsOfA: "Warning: old\n" + listOf("Pod", podA)}, "Pod/a"},
	} {
		t.Run(c.name, func(t *testing.T) {
			imported, _ := runImport(t, Options{Files: []string{c.files.dir(t)}})
			expectRows(t, imported, knownScopes, c.want)
		})
	}
}

func TestReportAndForkKeepWhatIsUnknown(t *testing.T) {
	imported, log := runImport(t, Options{Files: []string{tree{
		"cluster-resources/services/a.json": listOf("Service", bare("Service", "a", "web")),
		"dump.json":                         listOf("", bare("Pod", "a", "p")),
	}.dir(t)}})
	contains(t, log, "pods (not known to be complete)", "endpointslices", "service_backends",
		"services outside namespace a (no list in the input)")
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
	files := []string{tree{
		"dump.json":                     listOf("", pie, bare("ConfigMap", "a", "c")),
		"cluster-resources/nodes.json":  listOf("Node", bare("Node", "", "n")),
		"cluster-resources/pods/a.json": listOf("Pod", bare("Pod", "a", "p")),
		"cluster-resources/pods/b.json": listOf("Pod", bare("Pod", "b", "p")),
	}.dir(t)}
	filter := Filter{Namespaces: []string{"a", "typo"}, Exclude: []string{"cm", "pies.food.example"}}
	imported, log := runImport(t, Options{Files: files, Filter: filter})
	contains(t, log, "but not found:\n  typo")
	expectRows(t, imported, `SELECT kind || namespace FROM all_objects ORDER BY 1`, "Namespace,Node,Poda")
	expectRows(t, imported, knownScopes, "Node/*,Pod/a")
	expectRows(t, imported, `SELECT resource || namespace || state FROM import_coverage
		WHERE kind IN ('ConfigMap', 'Pie') ORDER BY 1`, "configmaps*excluded,pies*excluded")

	o := Options{DataDir: filepath.Join(t.TempDir(), "copy"), Files: files, Log: io.Discard}
	o.Filter.Exclude = []string{"secert"}
	_, err := Import(t.Context(), o)
	contains(t, fmt.Sprint(err), `no resource type "secert"`)
}
