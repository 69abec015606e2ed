package rest

import (
	"encoding/json"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/kinds"
	"kuberow/sqlstore"
)

// What else is in the transaction of a write. Whatever was decided before it (that an
// address or a port is free, that a namespace takes the object in) is a
// condition there: between deciding and applying others write, here and on other members. What fails is decided again.

// premises decides again what admission has decided about a new object, and gives the conditions for it to stand.
func (o *op) premises() (compares []sqlstore.Compare, err error) {
	for _, decide := range o.Premises {
		c, err := decide()
		if err != nil {
			return nil, err
		}
		compares = append(compares, c)
	}
	return compares, nil
}

// related makes the operations that go with a write.
func (o *op) related(obj, old runtime.Object) (ops []sqlstore.Op, compares []sqlstore.Compare, err error) {
	ops, compares = o.reserved(obj, old)
	s := o.Resource.Strategy
	if s == nil || s.Related == nil {
		return ops, compares, nil
	}
	list, err := s.Related(&o.Context, obj, old)
	if err != nil {
		return nil, nil, err
	}
	for _, rel := range list {
		res := o.rest.Registry.Get(rel.Resource)
		if res == nil {
			return nil, nil, fmt.Errorf("write %s with %s: the resource is not served", rel.Resource, o.Resource.Name)
		}
		key := res.Key(rel.Namespace, rel.Name)
		if rel.Object == nil {
			ops = append(ops, sqlstore.Op{Type: sqlstore.OpDelete, Key: key})
			continue
		}
		if err := o.relatedMeta(res, rel.Object); err != nil {
			return nil, nil, err
		}
		op, err := o.rest.put(&o.Context, res, rel.Object)
		if err != nil {
			return nil, nil, err
		}
		ops = append(ops, op)
		if rel.New {
			compares = append(compares, free(key))
		}
	}
	return ops, compares, nil
}

// relatedMeta gives an object that a strategy made what the server decides. The server itself manages its fields.
func (o *op) relatedMeta(res *kinds.Resource, obj runtime.Object) error {
	m, err := meta.Accessor(obj)
	if err != nil {
		return fmt.Errorf("write with %s: %w", o.Resource.Name, err)
	}
	if m.GetUID() == "" {
		m.SetUID(o.UID())
	}
	if t := m.GetCreationTimestamp(); t.IsZero() {
		m.SetCreationTimestamp(metav1.NewTime(o.Now))
	}
	server := o.rest.newOp(o.Ctx, who{}, "create", res, res.Hub, nil, m.GetNamespace(), m.GetName())
	server.manager, server.Now = "kube-apiserver", o.Now
	server.fields().Update(nil, obj)
	return nil
}

// reserved takes the keys that only obj may have, and gives back those that only old had.
func (o *op) reserved(obj, old runtime.Object) (ops []sqlstore.Op, compares []sqlstore.Compare) {
	s := o.Resource.Strategy
	if s == nil || s.Reserves == nil {
		return nil, nil
	}
	var now, was []string
	if obj != nil {
		now = s.Reserves(obj)
	}
	if old != nil {
		was = s.Reserves(old)
	}
	for _, key := range was {
		if !slices.Contains(now, key) {
			ops = append(ops, sqlstore.Op{Type: sqlstore.OpDelete, Key: key})
		}
	}
	holder, _ := json.Marshal(o.key()) // a string
	for _, key := range now {
		if !slices.Contains(was, key) {
			ops = append(ops, sqlstore.Op{Type: sqlstore.OpPut, Key: key, Value: holder})
			compares = append(compares, free(key))
		}
	}
	return ops, compares
}

// free is the condition that a key does not live.
func free(key string) sqlstore.Compare {
	return sqlstore.Compare{Key: key, Target: sqlstore.CompareMod, Result: sqlstore.Equal}
}
