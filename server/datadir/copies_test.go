package datadir

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"kuberow/docker/dockerhost"
	"kuberow/raftlog"
	"kuberow/sqlstore"
)

func TestOwnershipOfMembers(t *testing.T) {
	t.Chdir(t.TempDir())
	founders := []sqlstore.Member{{ID: 1, Name: "a"}, {ID: 2, Name: "b"}}
	for dir, id := range map[string]uint64{"all/1": 1, "all/2": 2, "copy/1": 1, "copy/2": 2} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		store, err := sqlstore.Open(t.Context(), sqlstore.Options{
			Path: filepath.Join(dir, "cluster.db"), ClusterID: 7, NoSync: true,
		})
		if err == nil {
			err = errors.Join(raftlog.Found(t.Context(), store, id, founders), store.Close())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		dir      string
		recorded []string
		want     Ownership
	}{
		{"copy", nil, Owns},
		{"all", []string{"all"}, Owns},
		{"all/2", []string{"all"}, Owns},
		{"all/2", []string{"all/1"}, Owns}, // a new member with a directory of its own
		{"copy", []string{"all"}, Copied},
		{"copy/2", []string{"all"}, Copied},
		{"copy/2", []string{"all/1", "all/2"}, Copied},
		{"all", []string{"gone"}, Unverified},
	} {
		cluster := &dockerhost.Cluster{Owner: dockerhost.Owner{ID: "7"}}
		for _, dir := range c.recorded {
			cluster.Locations = append(cluster.Locations, dockerhost.Location{Dir: dir})
		}
		if got, _ := OwnershipOf(t.Context(), c.dir, cluster); got != c.want {
			t.Errorf("%s, recorded at %v: got %d, want %d", c.dir, c.recorded, got, c.want)
		}
	}
}
