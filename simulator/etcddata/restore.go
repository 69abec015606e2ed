package etcddata

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
)

// Restoring does not replace the database. It writes the difference from the snapshot with one revision per object,
// so watches, caches and history need no special case. Controllers must be stopped meanwhile, and an interrupted
// restore must be repeated.

// Restore makes the cluster's objects those of a snapshot. Errors call the snapshot by the given name.
func (d *Data) Restore(ctx context.Context, name string, snapshot []byte) error {
	var wanted []object
	err := WithFile(name, snapshot, func(path string) error {
		options := sqlstore.Options{NoSync: true, Logger: slog.New(slog.DiscardHandler)}
		store, err := sqlstore.OpenRestored(ctx, path, path+".open", options)
		if err != nil {
			return err
		}
		defer func() { _ = store.Close() }()
		wanted, err = readObjects(ctx, store.Reader())
		return err
	})
	if err != nil {
		return err
	}
	current, err := readObjects(ctx, d.Store.Reader())
	if err != nil {
		return err
	}
	leases, err := d.Store.Leases(ctx)
	if err != nil {
		return err
	}
	alive := map[int64]bool{0: true}
	for _, l := range leases {
		alive[l.ID] = l.ExpiresAt != 0
	}
	wanted = slices.DeleteFunc(wanted, func(o object) bool { return !alive[o.Lease] }) // events that have expired since
	request := sqlstore.Request{
		At: d.Now().UnixNano(), User: "system:etcd", Agent: "etcd",
		Command: "etcdutl snapshot restore", Verb: "restore",
	}
	for _, op := range plan(current, wanted) {
		txn := &sqlstore.Txn{Then: []sqlstore.Op{op}}
		result, err := d.Log.Propose(ctx, &sqlstore.Command{Request: request, Txn: txn})
		if err != nil {
			return fmt.Errorf("restore %s: %w", name, err)
		}
		if request.Origin == 0 {
			request.Origin = result.Revision
		}
	}
	return nil
}

// object is the operation that would write a stored object.
type object struct {
	sqlstore.Op
	ofNode bool // a mirror pod or a heartbeat, which describes a node as it is now and is not restored
}

// plan returns the writes that turn current into wanted: the deletions, then the puts. An object with another UID
// is in both, except for a namespace, whose key must stay older than the mirror pods in it.
func plan(current, wanted []object) []sqlstore.Op {
	const namespaces = "/registry/namespaces/"
	existing := map[string]object{}
	kept := map[string]bool{}
	for _, o := range current {
		existing[o.Key] = o
	}
	var deletes, puts []sqlstore.Op
	for _, o := range wanted {
		old, found := existing[o.Key]
		if o.ofNode || old.ofNode {
			continue
		}
		kept[o.Key] = old.Object.UID == o.Object.UID || strings.HasPrefix(o.Key, namespaces)
		if !found || !bytes.Equal(old.Value, o.Value) || !bytes.Equal(old.ManagedFields, o.ManagedFields) {
			puts = append(puts, o.Op)
		}
	}
	for _, o := range slices.Backward(current) {
		if stays := kept[o.Key] || o.ofNode && kept[namespaces+o.Object.Namespace]; !stays {
			deletes = append(deletes, sqlstore.Op{Type: sqlstore.OpDelete, Key: o.Key})
		}
	}
	return append(deletes, puts...)
}

// objectsQuery lists namespaces, CRDs and owners before what depends on them.
const objectsQuery = `
	SELECT live.key, kv.value, kv.managed_fields, live.lease, api_group, resource, namespace, name, uid,
		(SELECT json_group_object(name, value) FROM label WHERE key = live.key),
		(SELECT json_group_object(name, value) FROM field WHERE key = live.key),
		(SELECT json_group_array(uid) FROM owner WHERE key = live.key),
		live.key GLOB '/registry/leases/kube-node-lease/*' OR iif(api_group = '' AND resource = 'pods',
			json_extract(kv.value, '$.metadata.annotations."kubernetes.io/config.mirror"'), NULL) IS NOT NULL
	FROM live JOIN kv ON kv.id = live.id WHERE live.key GLOB '/registry/*' ORDER BY kv.create_revision, kv.id`

// readObjects copies values and index rows without decoding them, so it needs no CRD and no encryption key.
func readObjects(ctx context.Context, db *sqlx.DB) (objects []object, err error) {
	rows, err := db.QueryContext(ctx, objectsQuery)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()
	for rows.Next() {
		op := object{Op: sqlstore.Op{Type: sqlstore.OpPut}}
		o := &op.Object
		if err := rows.Scan(&op.Key, &op.Value, &op.ManagedFields, &op.Lease, &o.Group, &o.Resource, &o.Namespace,
			&o.Name, &o.UID, (*pairs)(&op.Labels), (*pairs)(&op.Fields), (*list)(&op.Owners), &op.ofNode); err != nil {
			return nil, err
		}
		objects = append(objects, op)
	}
	return objects, rows.Err()
}

// list and pairs scan a JSON array and a JSON object.
type (
	list  []string
	pairs []sqlstore.Pair
)

func (l *list) Scan(text any) error { return json.Unmarshal(fmt.Append(nil, text), l) }

func (p *pairs) Scan(text any) error {
	var values map[string]string
	err := json.Unmarshal(fmt.Append(nil, text), &values)
	for _, name := range slices.Sorted(maps.Keys(values)) {
		*p = append(*p, sqlstore.Pair{Name: name, Value: values[name]})
	}
	return err
}
