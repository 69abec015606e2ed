package importer

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/diagnose"
)

func web(kind, name string) string {
	return strings.Replace(bare(kind, "a", name), `"name"`, `"labels":{"app":"web"},"name"`, 1)
}

func TestListsWithASharedLabel(t *testing.T) {
	for _, c := range []struct{ path, list, known string }{
		{"dump.json", listOf("", web("Pod", "p"), web("ConfigMap", "c")), ""},
		{"dump.json", listOf("", web("Pod", "p"), web("Service", "s")), ""},
		{"dump.json", listOf("", web("Secret", "s")), ""},
		{"dump.json", listOf("", web("ConfigMap", "c"), bare("ConfigMap", "a", "kube-root-ca.crt")), "ConfigMap/a"},
		{"dump.json", listOf("ConfigMap", web("ConfigMap", "c"), web("ConfigMap", "d")), "ConfigMap/a"},
		{"namespaces/a/core/pods.yaml", listOf("", web("Pod", "p"), web("Pod", "q")), "Pod/a"},
	} {
		imported, report := runImport(t, Options{Files: []string{tree{c.path: c.list}.dir(t)}})
		expectRows(t, imported, knownScopes, c.known)
		if strings.Contains(report, "app=web") != (c.known == "") {
			t.Errorf("the report of %s is:\n%s", c.list, report)
		}
	}
}

func TestListWithoutTheObjectsOfEveryNamespace(t *testing.T) {
	list := listOf("", bare("ConfigMap", "a", "c"), bare("ServiceAccount", "a", "default"))
	imported, report := runImport(t, Options{Files: saved(t, list)})
	expectRows(t, imported, knownScopes, "")
	contains(t, report, "lacks the ConfigMap kube-root-ca.crt")
}

func TestClaimInUseShowsThatAListIsPartial(t *testing.T) {
	const pod = `{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":"a","name":"p"},
		"spec":{"nodeName":%q,"volumes":[{"name":"v","persistentVolumeClaim":{"claimName":%q}}]},"status":{"phase":%q}}`
	const exists = `SELECT quote(target_exists) FROM object_references WHERE target_kind = 'PersistentVolumeClaim'`
	const all = "PersistentVolumeClaim/a,Pod/a,Secret/a"
	for _, c := range []struct{ node, claim, phase, exists, known string }{
		{"n", "omitted", "Running", "NULL", ""},
		{"n", "listed", "Running", "1", all},
		{"", "missing", "Pending", "0", all},
		{"n", "missing", "Succeeded", "0", all},
	} {
		list := listOf("", fmt.Sprintf(pod, c.node, c.claim, c.phase),
			bare("PersistentVolumeClaim", "a", "listed"), bare("Secret", "a", "s"))
		imported, _ := runImport(t, Options{Files: saved(t, list)})
		expectRows(t, imported, exists, c.exists)
		expectRows(t, imported, knownScopes, c.known)

		imported, _ = runImport(t, Options{Files: saved(t, list), Filter: Filter{Exclude: []string{"pvc"}}})
		expectRows(t, imported, knownScopes, "Pod/a,Secret/a")
	}
}

// The newest object sets the clock of an import, so it never gets older.
func TestTheNewestObjectOfADumpIsDiagnosed(t *testing.T) {
	const service = `{"apiVersion":"v1","kind":"Service",
		"metadata":{"namespace":"a","name":"lost","creationTimestamp":"2026-05-01T12:00:00Z"},
		"spec":{"selector":{"app":"lost"},"ports":[{"port":80}]}}`
	const deployment = `{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"namespace":"a","name":"web"}}`
	const node = `{"apiVersion":"v1","kind":"Node","metadata":{"name":"n"},
		"status":{"conditions":[{"type":"Ready","status":"True","lastHeartbeatTime":"2026-05-01T11:59:00Z"}]}}`
	imported, _ := runImport(t, Options{Files: saved(t, listOf("", node, service, deployment, bare("Pod", "a", "p")))})
	db, err := datadir.OpenToRead(imported.options.DataDir)
	must(t, err)
	defer func() { must(t, db.Close()) }()
	report, err := diagnose.Run(t.Context(), db, diagnose.Options{})
	must(t, err)
	if !slices.ContainsFunc(report.Findings, func(f diagnose.Finding) bool { return f.Rule == "selector" }) {
		t.Errorf("the Service is not among %+v", report.Findings)
	}
}
