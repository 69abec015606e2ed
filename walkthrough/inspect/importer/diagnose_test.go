package importer

import (
	"slices"
	"strings"
	"testing"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/diagnose"
)

func diagnosis(t *testing.T, files tree) *diagnose.Report {
	t.Helper()
	imported, _ := runImport(t, Options{Files: []string{files.dir(t)}})
	db, err := datadir.OpenToRead(imported.options.DataDir)
	must(t, err)
	defer func() { must(t, db.Close()) }()
	report, err := diagnose.Run(t.Context(), db, diagnose.Options{})
	must(t, err)
	return report
}

func TestOnlyABundleProvesThatAServiceIsMissing(t *testing.T) {
	const ingress = `{"apiVersion":"networking.k8s.io/v1","kind":"Ingress","metadata":{"namespace":"a","name":"front"},
		"spec":{"defaultBackend":{"service":{"name":"three","port":{"number":80}}}}}`
	services := listOf("", bare("Service", "a", "one"), bare("Service", "a", "two"))
	for path, want := range map[string]string{
		"cluster-resources/services/a.json": "service/three, which does not exist",
		"a/services.json":                   "service/three in a, which ingress/front names, is not in the dump",
	} {
		text := diagnosis(t, tree{"ingress.json": ingress, path: services}).Text(screen.Screen{Width: 200})
		contains(t, text, want)
		if strings.Contains(text, "does not exist") == strings.Contains(text, "not in the dump") {
			t.Errorf("the report on %s says both:\n%s", path, text)
		}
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
	report := diagnosis(t, tree{
		"dump.json":                            listOf("", node, service),
		"cluster-resources/deployments/a.json": "[" + deployment + "]",
		"cluster-resources/pods/a.json":        listOf("Pod", bare("Pod", "a", "p")),
	})
	if !slices.ContainsFunc(report.Findings, func(f diagnose.Finding) bool { return f.Rule == "selector" }) {
		t.Errorf("the Service is not among %+v", report.Findings)
	}
}
