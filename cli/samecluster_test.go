package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func TestOtherCluster(t *testing.T) {
	t.Setenv("KUBEROW_DATA_DIR", "")
	t.Chdir(t.TempDir())
	config := func(cluster, server string) *fstest.MapFile {
		return &fstest.MapFile{Data: []byte("{current-context: c, contexts: [{name: c, context: {cluster: " + cluster +
			"}}], clusters: [{name: " + cluster + ", cluster: {server: " + server + "}}]}")}
	}
	err := os.CopyFS(".", fstest.MapFS{
		"a/1/cluster.db": {}, "a/2/cluster.db": {}, "a/fork/cluster.db": {}, "b/cluster.db": {},
		"a/2/kubeconfig": config("kuberow", "a2"), "copy-of-a": config("kuberow", "a2"),
		"copy-of-b": config("kuberow", "b"), "work": config("production", "work"),
	})
	if err != nil {
		t.Fatal(err)
	}
	for kubeconfig, want := range map[string]string{
		"": "", "./a/1/kubeconfig": "", "a/2/kubeconfig": "", "missing": "", "work": "", "copy-of-a": "",
		"b/kubeconfig": "b", "a/fork/kubeconfig": "a/fork", "copy-of-b": "copy-of-b",
		"work:b/kubeconfig": "b", ":b/kubeconfig:a/1/kubeconfig": "b", "a/1/kubeconfig:b/kubeconfig": "",
	} {
		t.Setenv("KUBECONFIG", strings.ReplaceAll(kubeconfig, ":", string(os.PathListSeparator)))
		if got := otherCluster("a"); got != filepath.FromSlash(want) {
			t.Errorf("with KUBECONFIG=%s, got %q, want %q", kubeconfig, got, want)
		}
	}
}
