package cli

import (
	"os"
	"testing"
	"testing/fstest"
)

func TestOtherDataDir(t *testing.T) {
	t.Setenv("KUBEROW_DATA_DIR", "")
	t.Chdir(t.TempDir())
	if err := os.CopyFS(".", fstest.MapFS{"a/cluster.db": {}, "a/member/cluster.db": {}, "b/cluster.db": {}}); err != nil {
		t.Fatal(err)
	}
	for kubeconfig, want := range map[string]string{
		"": "", "./a/kubeconfig": "", "a/member/kubeconfig": "", ".kube/config": "", "b/kubeconfig": "b",
	} {
		t.Setenv("KUBECONFIG", kubeconfig)
		if got := otherDataDir("a"); got != want {
			t.Errorf("with KUBECONFIG=%s, got %q, want %q", kubeconfig, got, want)
		}
	}
}
