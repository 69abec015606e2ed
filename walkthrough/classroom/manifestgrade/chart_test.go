package manifestgrade_test

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"
)

const chartLab = `
manifests: true
nodes: 1
chart: shop
release: demo
criteria: [{name: page, points: 1, expect: {kind: ConfigMap, metadata: {name: demo}, data: {"*": {matches: ^v1.38}}}}]`

func chartWith(value string) tree {
	return tree{
		"shop/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}",
		"shop/templates/page.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: {{ .Release.Name }}}\n" +
			"data:\n  text: {{ " + value + " | quote }}\n",
	}
}

func TestAMissingHelmIsNoScore(t *testing.T) {
	dir := t.TempDir()
	writeTree(t, dir, chartWith("1"))
	_, err := labOf(t, "", chartLab, "").Grade(t.Context(), dir, time.Minute)
	expectText(t, "the error", err, "install Helm")
}

func TestCharts(t *testing.T) {
	helm := os.Getenv("HELM")
	if helm == "" {
		t.Skip("set HELM to the path of helm")
	}
	bin := t.TempDir()
	must(t, os.Symlink(helm, filepath.Join(bin, "helm")))
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	private := filepath.Join(t.TempDir(), "private")
	must(t, os.WriteFile(private, []byte("v1.38 tulip"), 0o600))

	const version = ".Capabilities.KubeVersion.Version"
	answers := map[string]tree{
		"right": chartWith(version), "schema": chartWith(version), "dependency": chartWith(version),
		"mistake": chartWith("nope"), "link": chartWith(`.Files.Get "stolen"`), "long": chartWith(`repeat 20000000 "a"`),
		"plain": {"a.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: demo}, data: {a: v1.38}}"},
	}
	want := map[string][2]string{
		"right": {"+", ""}, "schema": {"+", ""}, "dependency": {"-?", "does not fetch dependencies"},
		"mistake": {"-", `function "nope" not defined`}, "link": {"-", ""}, "long": {"", "16 MiB of output"},
		"plain": {"", "no manifests found"},
	}
	if runtime.GOOS == "linux" {
		answers["large"] = chartWith(`repeat 2000000000 "a" | len`)
		want["large"] = [2]string{"", "limit of 1024 MiB"}
	}
	answers["schema"]["shop/values.schema.json"] = `{"$ref": "file://` + private + `"}`
	answers["dependency"]["shop/Chart.yaml"] = "{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{name: db}]}"
	dir := t.TempDir()
	for student, files := range answers {
		writeTree(t, filepath.Join(dir, student), files)
	}
	must(t, os.Symlink(private, filepath.Join(dir, "link/shop/stolen")))
	class, err := labOf(t, "", chartLab, "").Grade(t.Context(), dir, 10*time.Minute)
	must(t, err)
	var all strings.Builder
	must(t, class.JSON(&all))
	if len(class.Handins) != len(want) || strings.Contains(all.String(), "tulip") {
		t.Fatalf("got %s", &all)
	}
	for _, h := range class.Handins {
		if outcome(&h) != want[h.Student][0] || !strings.Contains(reasons(&h), want[h.Student][1]) {
			t.Errorf("%s: got %s with %s, want %q", h.Student, outcome(&h), reasons(&h), want[h.Student])
		}
	}
}
