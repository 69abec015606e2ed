package rest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/encryption"
	"kuberow/api/kinds"
	"kuberow/api/rest/internal/render"
	"kuberow/api/wire"
	"kuberow/sqlstore"
)

// Encoding turns an object into the operation that stores it: JSON, managedFields and index entries.

// maxObject is how many bytes an object may have, with its managedFields; etcd's limit of a request is the same.
const maxObject = 3 << 19

func fits(key string, bytes int) error {
	if bytes <= maxObject {
		return nil
	}
	return apierrors.NewRequestEntityTooLargeError(fmt.Sprintf("%s is too large: %d bytes, the limit is %d", key, bytes, maxObject))
}

// put makes the operation that writes obj.
func (r *REST) put(c *kinds.Context, res *kinds.Resource, obj runtime.Object) (sqlstore.Op, error) {
	if m, err := meta.Accessor(obj); err == nil && !c.DryRun { // whose answer shows it
		m.SetSelfLink("")
	}
	op, err := OpOf(res, obj)
	if err != nil {
		return op, err
	}
	if res.TTL != nil {
		if op.Lease, err = r.leases.forTTL(c.Ctx, res.TTL(r.Cluster), c.Now); err != nil {
			return op, err
		}
	}
	return op, nil
}

// OpOf is an object as it is stored, with what the index tables need. It takes resourceVersion and managedFields out of obj: the
// first is decided by apply, the second is stored beside the value.
func OpOf(res *kinds.Resource, obj runtime.Object) (sqlstore.Op, error) {
	m, err := meta.Accessor(obj)
	if err != nil {
		return sqlstore.Op{}, fmt.Errorf("encode %s: %w", res.Name, err)
	}
	op := sqlstore.Op{Type: sqlstore.OpPut, Key: res.Key(m.GetNamespace(), m.GetName())}
	if entries := m.GetManagedFields(); len(entries) > 0 {
		if op.ManagedFields, err = json.Marshal(entries); err != nil {
			return op, fmt.Errorf("encode managedFields of %s: %w", op.Key, err)
		}
	}
	m.SetManagedFields(nil)
	m.SetResourceVersion("")
	obj.GetObjectKind().SetGroupVersionKind(res.Hub.GVK)
	switch {
	case res.Custom:
		if _, err = res.Hub.Prune(obj); err != nil {
			return op, err
		}
		res.Strategy.Default(obj) // also what the strategy emptied: readers get the row as it is, and upstream's decode one with its defaults
	case !res.KeepsEmpties:
		wire.Normalize(obj)
	}
	if op.Value, err = json.Marshal(obj); err != nil {
		return op, fmt.Errorf("encode %s: %w", op.Key, err)
	}
	if err := fits(op.Key, len(op.Value)+len(op.ManagedFields)); err != nil {
		return op, err
	}
	op.Object = sqlstore.ObjectRef{
		Group: res.Group, Resource: res.Name, Namespace: m.GetNamespace(), Name: m.GetName(), UID: string(m.GetUID()),
	}
	op.Labels = labelPairs(m.GetLabels())
	op.Fields = fieldPairs(res, obj)
	for _, ref := range m.GetOwnerReferences() {
		op.Owners = append(op.Owners, string(ref.UID))
	}
	return op, nil
}

// sameIndex tells whether what selectors look up is as it was in old: then apply need not read it again.
func sameIndex(res *kinds.Resource, op *sqlstore.Op, old runtime.Object) bool {
	m, err := meta.Accessor(old)
	return err == nil && slices.Equal(op.Labels, labelPairs(m.GetLabels())) && slices.Equal(op.Fields, fieldPairs(res, old)) &&
		slices.EqualFunc(op.Owners, m.GetOwnerReferences(), func(uid string, ref metav1.OwnerReference) bool { return uid == string(ref.UID) })
}

func labelPairs(labels map[string]string) []sqlstore.Pair {
	if len(labels) == 0 {
		return nil
	}
	pairs := make([]sqlstore.Pair, 0, len(labels))
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		pairs = append(pairs, sqlstore.Pair{Name: name, Value: labels[name]})
	}
	return pairs
}

// fieldPairs are the fields whose value is not the usual one: what is absent counts as
// that, and a new pod alone would have seven rows that say so.
func fieldPairs(res *kinds.Resource, obj runtime.Object) []sqlstore.Pair {
	if res.Custom { // see selector.inGo
		return nil
	}
	return slices.DeleteFunc(allFields(res, obj), func(p sqlstore.Pair) bool { return p.Value == res.Strategy.UsualFields[p.Name] })
}

// FieldsOf are the same of an object as it is stored: a fork has to compute them anew.
func FieldsOf(res *kinds.Resource, value []byte) ([]sqlstore.Pair, error) {
	if res.Strategy == nil || res.Strategy.Fields == nil {
		return nil, nil
	}
	if row := encryption.ParseRow(value); row != nil && isSecret(res) {
		return fieldPairs(res, row.Secret()), nil
	}
	obj := res.Hub.New()
	if err := wire.DecodeStored(value, obj); err != nil {
		return nil, err
	}
	return fieldPairs(res, obj), nil
}

// CheckStored says what is wrong with a row of kv that comes from a file of somebody else. It must be what put writes, byte for byte:
// then no key stands twice in it, each field has its type, and all that reads rows may rely on that.
func CheckStored(res *kinds.Resource, key string, value []byte) error {
	if len(value) > maxObject {
		return fmt.Errorf("%s is too large: %d bytes, the limit is %d", key, len(value), maxObject)
	}
	if row := encryption.ParseRow(value); row != nil && isSecret(res) && bytes.Equal(row.JSON(), value) &&
		res.Key(row.Metadata.Namespace, row.Metadata.Name) == key {
		return nil
	}
	obj := res.Hub.New()
	err := wire.CheckNumbers(value, wire.JSON, obj)
	if err == nil {
		err = wire.DecodeStored(value, obj)
	}
	if err != nil {
		return fmt.Errorf("%s is not a valid %s: %w", key, res.Kind, err)
	}
	m, err := meta.Accessor(obj)
	if err != nil {
		return fmt.Errorf("%s is not a valid %s: %w", key, res.Kind, err)
	}
	again, err := json.Marshal(obj)
	if err != nil || !bytes.Equal(again, value) || res.Key(m.GetNamespace(), m.GetName()) != key {
		return fmt.Errorf("%s is not a %s in the API server's storage format", key, res.Kind)
	}
	return nil
}

func allFields(res *kinds.Resource, obj runtime.Object) []sqlstore.Pair {
	if res.Strategy == nil || res.Strategy.Fields == nil {
		return nil
	}
	return res.Strategy.Fields(obj)
}

// CheckDepth rejects an object that SQLite could not parse.
func CheckDepth(put *sqlstore.Op) error {
	if !render.TooDeep(put.Value, put.ManagedFields) {
		return nil
	}
	return apierrors.NewBadRequest(fmt.Sprintf(
		"%s %q is nested too deeply: kuberow stores at most %d levels of objects and arrays, including managedFields",
		put.Object.Resource, put.Object.Name, render.MaxDepth))
}
