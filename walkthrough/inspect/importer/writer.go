package importer

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/crd"
	"kuberow/api/kinds"
	"kuberow/api/kinds/builtin"
	"kuberow/api/rest"
	"kuberow/api/wire"
	"kuberow/sqlstore"
)

// writer stores objects, one per revision. It is the store's only writer, and never writes one key concurrently.
// Its errors are failures of the store; an object that it cannot understand goes in the report.
type writer struct {
	*Copy
	store    *sqlstore.Store
	raft     rest.Proposer
	registry *kinds.Registry             // includes the CRDs written so far
	loading  bool                        // every key is new, so there is nothing to compare an object with
	exported map[schema.GroupKind]string // the version in which the input has each kind

	uidRepair    *uidRepair // nil for a live source
	placeholders sync.Mutex // held from looking for a namespace until its placeholder exists
}

func (c *Copy) newWriter(ctx context.Context, store *sqlstore.Store, raft rest.Proposer) (*writer, error) {
	registry, err := kinds.NewRegistry(builtin.Resources()...)
	if err != nil {
		return nil, err
	}
	w := &writer{Copy: c, store: store, raft: raft, registry: registry}
	return w, crd.Follow(ctx, crd.Options{Store: store, Registry: registry, Logger: quiet})
}

// put creates or updates an object, and reports whether the copy now has it.
func (w *writer) put(ctx context.Context, o *object) (bool, error) {
	r := w.registry.ForKind(o.gvk.GroupKind())
	if r == nil || r.Version(o.gvk.Version) == nil {
		w.report.add("Skipped, in an API that is not served", fmt.Sprintf("%s (%s)", o, o.gvk.GroupVersion()))
		w.ledger.skip(scope{o.gvk.GroupKind(), o.namespace}, "its API version is not served")
		return false, nil
	}
	w.hideCopies(o)
	var e encoded
	obj, err := w.decodeOrRepair(r, o)
	if err == nil && w.uidRepair != nil {
		w.uidRepair.apply(o, obj.(metav1.Object))
	}
	if err == nil {
		e, err = w.encode(r, obj)
	}
	if err != nil {
		w.report.add(notUnderstood, fmt.Sprintf("%s: %v", o, err))
		w.ledger.skip(scope{o.gvk.GroupKind(), o.namespace}, skippedObject)
		return false, nil
	}
	e.listed = o.listed
	if o.formerVersion != "" {
		w.report.add("Converted from a removed API version", fmt.Sprintf("%s (%s)", o, o.formerVersion))
	}
	if err := w.ensureNamespace(ctx, e.meta.GetNamespace()); err != nil {
		return false, err
	}
	return true, w.write(ctx, e)
}

func (w *writer) write(ctx context.Context, e encoded) error {
	if w.loading {
		return w.record(ctx, e, sqlstore.KV{})
	}
	old, found, err := w.store.ByKey(ctx, e.op.Key)
	if err != nil || bytes.Equal(old.Value, e.op.Value) && bytes.Equal(old.ManagedFields, e.op.ManagedFields) {
		return err
	}
	// The object was replaced during a gap. A namespace's key has to stay older than its contents.
	if found && old.Ref.UID != e.op.Object.UID && e.resource != w.namespaces() {
		if err := w.delete(ctx, e.resource, old); err != nil {
			return err
		}
		old = sqlstore.Object{}
	}
	return w.record(ctx, e, old.KV)
}

// record commits the change from old to e, with its inferred author and cause.
func (w *writer) record(ctx context.Context, e encoded, old sqlstore.KV) error {
	request, affectsDependents := w.inferWrite(e, old)
	cause, err := w.commit(ctx, e.resource, request, e.op, old.Value)
	if err == nil && affectsDependents {
		w.causes.Add(e.meta.GetUID(), cause)
	}
	return err
}

// remove records that the source no longer has an object.
func (w *writer) remove(ctx context.Context, r *kinds.Resource, key string) error {
	old, found, err := w.store.ByKey(ctx, key)
	if err != nil || !found || isPlaceholder(old.Value) {
		return err
	}
	if r == w.namespaces() {
		return w.removeNamespace(ctx, old)
	}
	if err := w.delete(ctx, r, old); err != nil || !r.Namespaced {
		return err
	}
	namespace, _, err := w.store.ByKey(ctx, w.namespaces().Key("", old.Ref.Namespace))
	if err != nil || !isPlaceholder(namespace.Value) {
		return err
	}
	return w.removeNamespace(ctx, namespace)
}

// removeExcept removes the objects of a resource, in one namespace or ("") in all, whose keys are not in keep.
func (w *writer) removeExcept(ctx context.Context, r *kinds.Resource, namespace string, keep map[string]bool) error {
	prefix := r.Range(namespace)
	page, err := w.store.Range(ctx, sqlstore.Query{From: prefix, To: sqlstore.PrefixEnd(prefix), KeysOnly: true})
	for _, row := range page.Rows {
		if err == nil && !keep[row.Key] {
			err = w.remove(ctx, r, row.Key)
		}
	}
	return err
}

func (w *writer) delete(ctx context.Context, r *kinds.Resource, old sqlstore.Object) error {
	m, err := metadataOf(old.Value)
	if err != nil {
		return err
	}
	request := w.inferredRequest("delete", unknownManager, r, m)
	request.Cause = w.causeOf(m)
	cause, err := w.commit(ctx, r, request, sqlstore.Op{Type: sqlstore.OpDelete, Key: old.Key}, old.Value)
	if err == nil {
		w.causes.Add(types.UID(old.Ref.UID), cause)
	}
	return err
}

// commit applies op, along with the node port reservations that keep a fork from allocating a port twice.
func (w *writer) commit(
	ctx context.Context, r *kinds.Resource, request sqlstore.Request, op sqlstore.Op, old []byte,
) (sqlstore.Cause, error) {
	ops := []sqlstore.Op{op}
	before := reservations(r, old)
	after := reservations(r, op.Value)
	for _, key := range before {
		if !slices.Contains(after, key) {
			ops = append(ops, sqlstore.Op{Type: sqlstore.OpDelete, Key: key})
		}
	}
	for _, key := range after {
		if !slices.Contains(before, key) {
			holder, _ := json.Marshal(op.Key) // a string always encodes
			ops = append(ops, sqlstore.Op{Type: sqlstore.OpPut, Key: key, Value: holder})
		}
	}
	result, err := w.raft.Propose(ctx, &sqlstore.Command{Request: request, Txn: &sqlstore.Txn{Then: ops}})
	if err != nil {
		return sqlstore.Cause{}, fmt.Errorf("write %s: %w", op.Key, err)
	}
	return sqlstore.Cause{Revision: result.Rows[0].ModRevision, ID: result.Rows[0].ID}, nil
}

func reservations(r *kinds.Resource, value []byte) []string {
	if r.Strategy == nil || r.Strategy.Reserves == nil {
		return nil
	}
	obj := r.Hub.New()
	if wire.DecodeStored(value, obj) != nil { // there is no such version of the object
		return nil
	}
	return slices.Compact(slices.Sorted(slices.Values(r.Strategy.Reserves(obj))))
}
