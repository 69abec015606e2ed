package datadir

import (
	"os"
	"testing"
	"testing/fstest"
)

func TestStartCommandNamesTheCluster(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("KUBEROW_DATA_DIR", "")
	files := fstest.MapFS{"members/1/cluster.db": {}, "members/2/cluster.db": {}, "members/2/pid": {}}
	if err := os.CopyFS(".", files); err != nil {
		t.Fatal(err)
	}
	for dir, want := range map[string]string{
		"./.kuberow": "kuberow serve",
		"my cluster": `kuberow serve --data-dir "my cluster"`,
		"members":    "kuberow cluster up 2 --data-dir members",
		"members/2":  "kuberow cluster start members/2",
	} {
		if got := StartCommand(dir); got != want {
			t.Errorf("%s: got %s, want %s", dir, got, want)
		}
	}
}
