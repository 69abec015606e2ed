package localmembers

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kuberow/server/datadir"
	"kuberow/server/settings"
)

// However far the founding of a cluster came, the next start makes the same cluster of all members: none is one of its own.
func TestAnInterruptedFoundingGoesOn(t *testing.T) {
	const count = 3
	for done := range count + 1 {
		dir := t.TempDir()
		initial, err := beginToFound(t.Context(), dir, count)
		if err != nil {
			t.Fatal(err)
		}
		for i := range done {
			name := strconv.Itoa(count - i)
			if err := foundMember(t.Context(), filepath.Join(dir, name), settings.Membership{Name: name, InitialCluster: string(initial)}); err != nil {
				t.Fatal(err)
			}
		}
		if err := os.MkdirAll(filepath.Join(dir, "1", founding, "cluster.db"), 0o700); err != nil { // what the interrupted one left
			t.Fatal(err)
		}
		dirs, err := Found(t.Context(), dir, count)
		if err != nil || len(dirs) != count {
			t.Fatalf("%d of %d were founded: then %v, %v", done, count, dirs, err)
		}
		var clusters []int64
		for i, member := range dirs {
			db, err := datadir.OpenToRead(member)
			if err != nil {
				t.Fatal(err)
			}
			defer db.Close()
			var row struct{ ID, Members, Cluster int64 }
			if err := db.Get(&row, `SELECT member_id AS id, (SELECT count(*) FROM raft_member) AS members, cluster_id AS cluster FROM raft_state, store`); err != nil {
				t.Fatal(err)
			}
			if row.ID != int64(i+1) || row.Members != count {
				t.Errorf("%d of %d were founded: then %s is member %d of %d", done, count, member, row.ID, row.Members)
			}
			clusters = append(clusters, row.Cluster)
		}
		if len(slices.Compact(clusters)) != 1 {
			t.Errorf("%d of %d were founded: then the members are of the clusters %d", done, count, clusters)
		}
	}
}

// Without its first member a cluster is there all the same, and keeps its keys.
func TestAClusterIsNotFoundedOverAnother(t *testing.T) {
	dir := t.TempDir()
	if _, err := Found(t.Context(), dir, 3); err != nil {
		t.Fatal(err)
	}
	key := filepath.Join(dir, "2", "pki", "ca.key")
	before, err := os.ReadFile(key)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(dir, "1")); err != nil {
		t.Fatal(err)
	}
	if left, err := Found(t.Context(), dir, 3); err != nil || !slices.Equal(left, []string{filepath.Join(dir, "2"), filepath.Join(dir, "3")}) {
		t.Errorf("the members are %v, %v", left, err)
	}
	if after, err := os.ReadFile(key); err != nil || !bytes.Equal(before, after) {
		t.Errorf("member 2 has another key: %v", err)
	}
}

func TestFoundKeepsUserFiles(t *testing.T) {
	const text = "apiVersion: v1\nkind: Config\n"
	for _, name := range []string{"founding", "1/pki/ca.crt", "3/pki/sa.key"} {
		dir := t.TempDir()
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
		entries := func() (paths []string) {
			_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error { // never fails
				paths = append(paths, path)
				return nil
			})
			return paths
		}
		before := entries()
		if _, err := Found(t.Context(), dir, 3); err == nil || !strings.Contains(err.Error(), filepath.Base(name)) {
			t.Errorf("got %v, want an error that names %s", err, name)
		}
		if got, err := os.ReadFile(path); err != nil || string(got) != text || !slices.Equal(before, entries()) {
			t.Errorf("%s contains %q, %v; the directory has %q", name, got, err, entries())
		}
	}
}
