package etcddata

import (
	"bytes"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/raftlog"
	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// cluster's store is checked against the invariants when the test ends.
type cluster struct {
	*Data
	t *testing.T
}

func start(t *testing.T) cluster {
	store := storetest.Open(t)
	node, err := raftlog.Start(t.Context(), store, raftlog.Options{Logger: slog.New(slog.DiscardHandler)})
	must(t, err)
	t.Cleanup(func() { must(t, node.Stop()) })
	c := cluster{&Data{Store: store, Log: node, Now: time.Now}, t}
	c.write(put("namespaces", "", "default", "1", ""))
	return c
}

func (c cluster) propose(command sqlstore.Command) *sqlstore.Result {
	c.t.Helper()
	result, err := c.Log.Propose(c.t.Context(), &command)
	must(c.t, err)
	return result
}

func (c cluster) write(ops ...sqlstore.Op) {
	c.t.Helper()
	for _, op := range ops {
		c.propose(sqlstore.Command{Txn: &sqlstore.Txn{Then: []sqlstore.Op{op}}})
	}
}

func (c cluster) snapshot() []byte {
	c.t.Helper()
	snapshot, err := c.Snapshot(c.t.Context())
	must(c.t, err)
	return snapshot
}

// restore returns the changes that a watch sees.
func (c cluster) restore(snapshot []byte) (seen []string) {
	c.t.Helper()
	before := c.Store.Revision()
	must(c.t, c.Restore(c.t.Context(), "backup.db", snapshot))
	changes, err := c.Store.Changes(c.t.Context(), before, 1000)
	must(c.t, err)
	for _, change := range changes {
		seen = append(seen, fmt.Sprint(change.Object.Name, " v", change.Version))
	}
	return seen
}

func (c cluster) dump() string {
	objects, err := readObjects(c.t.Context(), c.Store.Reader())
	must(c.t, err)
	slices.SortFunc(objects, func(a, b object) int { return strings.Compare(a.Key, b.Key) })
	return fmt.Sprint(objects)
}

func put(resource, namespace, name, uid, annotation string) sqlstore.Op {
	return sqlstore.Op{
		Type: sqlstore.OpPut, Key: strings.ReplaceAll("/registry/"+resource+"/"+namespace+"/"+name, "//", "/"),
		Value:  fmt.Appendf(nil, `{"metadata":{"name":%q,"uid":%q,"annotations":{%q:""}}}`, name, uid, annotation),
		Object: sqlstore.ObjectRef{Resource: resource, Namespace: namespace, Name: name, UID: uid},
	}
}

func remove(op sqlstore.Op) sqlstore.Op { return sqlstore.Op{Type: sqlstore.OpDelete, Key: op.Key} }

func expect(t *testing.T, got []string, want string) {
	t.Helper()
	if strings.Join(got, ", ") != want {
		t.Errorf("got changes %q, want %q", got, want)
	}
}

func TestRestoreWritesTheDifference(t *testing.T) {
	c := start(t)
	space := put("namespaces", "", "shop", "2", "")
	deleted := put("pods", "shop", "deleted", "3", "")
	deleted.Labels = []sqlstore.Pair{{Name: "app", Value: "web"}}
	deleted.Owners = []string{"1"}
	deleted.Fields = []sqlstore.Pair{{Name: "spec.nodeName", Value: "a"}}
	deleted.ManagedFields = []byte(`[{}]`)
	opaque := sqlstore.Op{Type: sqlstore.OpPut, Key: "/registry/opaque", Value: []byte("k8s:enc:\x00\xff")}
	c.write(space, deleted, opaque,
		put("pods", "default", "changed", "4", ""), put("pods", "default", "replaced", "5", ""))
	old := c.snapshot()
	oldObjects := c.dump()

	c.write(remove(deleted), remove(space), remove(opaque), put("pods", "default", "changed", "4", "x"),
		put("pods", "default", "replaced", "6", ""), put("pods", "default", "added", "7", ""))
	recent := c.snapshot()
	recentObjects := c.dump()
	c.propose(sqlstore.Command{Compact: &sqlstore.Compact{Revision: c.Store.Revision()}})

	expect(t, c.restore(old), "added v0, replaced v0, shop v1, deleted v1,  v1, changed v3, replaced v1")
	if got := c.dump(); got != oldObjects {
		t.Errorf("restored\n%s\nwant\n%s", got, oldObjects)
	}
	expect(t, c.restore(old), "")
	c.restore(recent)
	if c.dump() != recentObjects {
		t.Error("the later snapshot did not undo the restore")
	}
}

func TestRestoreLeavesMirrorPodsAndExpiredEvents(t *testing.T) {
	const mirror = "kubernetes.io/config.mirror"
	c := start(t)
	event := put("events", "default", "expired", "2", "")
	gone := put("pods", "default", "gone", "3", mirror)
	grant := &sqlstore.LeaseGrant{TTL: 3600, At: time.Now().UnixNano()}
	event.Lease = c.propose(sqlstore.Command{LeaseGrant: grant}).LeaseID
	c.write(event, gone, put("pods", "default", "etcd", "4", mirror))
	snapshot := c.snapshot()
	c.propose(sqlstore.Command{LeaseRevoke: &sqlstore.LeaseRevoke{ID: event.Lease}})
	c.write(remove(gone), put("pods", "default", "etcd", "5", mirror), put("pods", "default", "new", "6", mirror),
		put("namespaces", "", "later", "7", ""), put("pods", "later", "homeless", "8", mirror))
	expect(t, c.restore(snapshot), "homeless v0, later v0")
}

func TestSnapshotIsRepeatableAndOmitsFiles(t *testing.T) {
	c := start(t)
	c.propose(sqlstore.Command{PodData: &sqlstore.PodData{
		Volume: "node/control-plane",
		Files:  []sqlstore.VolumeFile{{Path: "key", Type: "file", Content: []byte("hunter2")}},
	}})
	snapshot := c.snapshot()
	if !bytes.Equal(snapshot, c.snapshot()) {
		t.Error("two snapshots of one state differ")
	}
	must(t, WithFile("backup.db", snapshot, func(path string) error {
		plain, err := os.ReadFile(path)
		if bytes.Contains(plain, []byte("hunter2")) {
			t.Error("the snapshot contains a node's file")
		}
		return err
	}))
}

func TestDamagedSnapshotChangesNothing(t *testing.T) {
	c := start(t)
	snapshot := c.snapshot()
	revision := c.Store.Revision()
	for want, damaged := range map[string][]byte{
		"backup.db is damaged or truncated":   snapshot[:len(snapshot)-1],
		"backup.db is not a kuberow snapshot": []byte("hello\n"),
	} {
		err := c.Restore(t.Context(), "backup.db", damaged)
		if err == nil || !strings.HasPrefix(err.Error(), want) || c.Store.Revision() != revision {
			t.Errorf("got %v at revision %d, want %q at %d", err, c.Store.Revision(), want, revision)
		}
	}
}
