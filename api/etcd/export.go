package etcd

import (
	"context"
	"errors"
	"fmt"

	"github.com/jmoiron/sqlx"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"kuberow/sqlstore"
)

// Export: a cluster that has outgrown its file goes on in an etcd of its own, with a control plane of upstream's.

// exportOps and exportBytes bound a transaction; an etcd takes no more than 128 operations, and 1.5 MB.
const exportOps, exportBytes = 100, 1 << 20

// registry are the keys of Kubernetes' objects.
const registry = "/registry/"

// ranges are no objects: an API server writes down there which addresses and ports it gave away, each in its own way, and makes them from the Services
// when they are missing.
const ranges = "/registry/ranges/"

// Export writes all objects of a cluster.db, as of one moment, into an etcd that has none, each as a kube-apiserver would have stored it. What expires
// gets its whole time again, as at a start. It says how many objects they were.
func Export(ctx context.Context, db *sqlx.DB, into *clientv3.Client) (count int, err error) {
	return ExportEdited(ctx, db, into, func(_ string, value []byte) ([]byte, error) { return value, nil })
}

// ExportEdited is Export with a function that replaces each stored value, or returns nil to omit the object.
func ExportEdited(
	ctx context.Context, db *sqlx.DB, into *clientv3.Client, edit func(key string, value []byte) ([]byte, error),
) (count int, err error) {
	there, err := into.Get(ctx, registry, clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		return 0, fmt.Errorf("read the target etcd: %w", err)
	}
	if there.Count > 0 {
		return 0, fmt.Errorf("the target etcd already has %d keys under %s; use an empty one", there.Count, registry)
	}
	e := exporter{into: into, leases: map[int64]clientv3.LeaseID{}}
	if e.values, err = newValues(false); err != nil {
		return 0, err
	}
	rows, err := db.QueryxContext(ctx, `SELECT kv.key, kv.value, kv.managed_fields, lease.id, lease.ttl
		FROM live JOIN kv ON kv.id = live.id LEFT JOIN lease ON lease.id = live.lease
		WHERE live.key >= ? AND live.key < ? AND NOT (live.key >= ? AND live.key < ?) AND lease.expires_at IS NOT 0 ORDER BY live.key`,
		registry, sqlstore.PrefixEnd(registry), ranges, sqlstore.PrefixEnd(ranges))
	if err != nil {
		return 0, fmt.Errorf("read the objects: %w", err)
	}
	defer rows.Close()
	for rows.Next() {
		var kv sqlstore.KV
		var lease, ttl *int64
		if err := rows.Scan(&kv.Key, &kv.Value, &kv.ManagedFields, &lease, &ttl); err != nil {
			return e.written, fmt.Errorf("read the objects: %w", err)
		}
		if kv.Value, err = edit(kv.Key, append([]byte{}, kv.Value...)); err != nil {
			return e.written, fmt.Errorf("export %s: %w", kv.Key, err)
		} else if kv.Value == nil {
			continue
		}
		made := e.values.answer(&kv, false)
		if lease != nil {
			if made.Lease, err = e.lease(ctx, *lease, *ttl); err != nil {
				return e.written, err
			}
		}
		if err := e.put(ctx, made); err != nil {
			return e.written, err
		}
	}
	if err := errors.Join(rows.Err(), rows.Close()); err != nil {
		return e.written, fmt.Errorf("read the objects: %w", err)
	}
	err = e.flush(ctx)
	return e.written, err
}

// exporter gathers what goes into one transaction.
type exporter struct {
	into    *clientv3.Client
	values  *values
	leases  map[int64]clientv3.LeaseID // there, by their numbers here
	ops     []clientv3.Op
	bytes   int
	written int
}

func (e *exporter) lease(ctx context.Context, id, ttl int64) (int64, error) {
	if e.leases[id] == 0 {
		granted, err := e.into.Grant(ctx, ttl)
		if err != nil {
			return 0, fmt.Errorf("grant a lease: %w", err)
		}
		e.leases[id] = granted.ID
	}
	return int64(e.leases[id]), nil
}

func (e *exporter) put(ctx context.Context, kv *mvccpb.KeyValue) error {
	size := len(kv.Key) + len(kv.Value)
	if len(e.ops) == exportOps || e.bytes+size > exportBytes {
		if err := e.flush(ctx); err != nil {
			return err
		}
	}
	e.ops = append(e.ops, clientv3.OpPut(string(kv.Key), string(kv.Value), clientv3.WithLease(clientv3.LeaseID(kv.Lease))))
	e.bytes += size
	return nil
}

func (e *exporter) flush(ctx context.Context) error {
	if len(e.ops) == 0 {
		return nil
	}
	if _, err := e.into.Txn(ctx).Then(e.ops...).Commit(); err != nil {
		return fmt.Errorf("write to the target etcd: %w", err)
	}
	e.written += len(e.ops)
	e.ops, e.bytes = nil, 0
	return nil
}
