package importer

import (
	"strings"
	"testing"
)

func TestListsWithASharedLabel(t *testing.T) {
	web := func(kind, name string) string {
		return strings.Replace(bare(kind, "a", name), `"name"`, `"labels":{"app":"web"},"name"`, 1)
	}
	for _, c := range []struct{ list, known, report string }{
		{listOf("", web("Pod", "p"), web("ConfigMap", "c")), "", "Incomplete, because it was listed with a selector"},
		{listOf("", web("Pod", "p"), web("Service", "s")), "Pod/a,Service/a", "all objects have the label app=web"},
		{listOf("", web("ConfigMap", "c"), bare("ConfigMap", "a", "kube-root-ca.crt")), "ConfigMap/a", ""},
		{listOf("ConfigMap", web("ConfigMap", "c"), web("ConfigMap", "d")), "ConfigMap/a", ""},
	} {
		imported, report := runImport(t, Options{Files: saved(t, c.list)})
		expectRows(t, imported, knownScopes, c.known)
		contains(t, report, c.report)
		if c.report == "" && strings.Contains(report, "app=web") {
			t.Errorf("the report suspects a selector:\n%s", report)
		}
	}
}
