package raftlog

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/sqlstore"
)

func TestMemberWithOlderFileStops(t *testing.T) {
	t.Parallel()
	ms := startMembers(t, 2, Options{NoCheckQuorum: true}) // with two, every commit needs the follower
	follower := ms.follower()
	older := filepath.Join(t.TempDir(), "cluster.db")
	must(t, ms.stores[follower].Backup(t.Context(), older))
	ms.agree()
	ms.stop(follower)

	failed := make(chan error, 1)
	store, err := sqlstore.Open(t.Context(), sqlstore.Options{Path: older, OnFailure: func(err error) { failed <- err }})
	must(t, err)
	defer store.Close()
	ms.stores[follower] = store
	ms.start(follower)
	defer ms.stop(follower)
	eventually(t, "the store fails", func() bool { return len(failed) > 0 })
	if err, want := <-failed, fmt.Sprint("kuberow member remove ", follower); !strings.Contains(err.Error(), want) {
		t.Errorf("error = %v, want advice to run %s", err, want)
	}
}
