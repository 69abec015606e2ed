package fields

import (
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/structured-merge-diff/v7/typed"
	"sigs.k8s.io/structured-merge-diff/v7/value"

	"kuberow/api/kinds"
)

// Schemas tell managedFields which lists are maps by key and which are atomic.

// typeConverter finds the schema of a kind: client-go's for most built-in
// kinds, the one made from the API's own description for the others, and for
// what neither knows a guess, in which lists are atomic.
type typeConverter struct {
	builtIn, deduced managedfields.TypeConverter
	more             func() managedfields.TypeConverter

	mu    sync.Mutex
	which map[schema.GroupVersionKind]*kindSchema
}

// kindSchema is the schema of one kind, and the converter that has it.
type kindSchema struct {
	managedfields.TypeConverter
	schema typed.ParseableType
}

// of gives the converter that knows the kind, found out by trying.
func (t *typeConverter) of(gvk schema.GroupVersionKind) *kindSchema {
	t.mu.Lock()
	defer t.mu.Unlock()
	if k := t.which[gvk]; k != nil {
		return k
	}
	empty := &unstructured.Unstructured{Object: map[string]any{}}
	empty.SetGroupVersionKind(gvk)
	found := t.builtIn
	v, err := found.ObjectToTyped(empty)
	if more := t.more; err != nil && more() != nil { // made once
		found = more()
		v, err = found.ObjectToTyped(empty)
	}
	if err != nil {
		found = t.deduced
		v, _ = found.ObjectToTyped(empty) // which takes everything
	}
	k := &kindSchema{found, typed.ParseableType{TypeRef: v.TypeRef(), Schema: v.Schema()}}
	t.which[gvk] = k
	return k
}

// ObjectToTyped implements managedfields.TypeConverter. What a Go type holds is not compared with the schema: it fits, and
// an element of a list that lacks its key is found by whoever compares two objects.
func (t *typeConverter) ObjectToTyped(obj runtime.Object, o ...typed.ValidationOptions) (*typed.TypedValue, error) {
	k := t.of(obj.GetObjectKind().GroupVersionKind())
	if _, ok := obj.(*unstructured.Unstructured); ok {
		return k.ObjectToTyped(obj, o...)
	}
	v, err := value.NewValueReflect(obj)
	if err != nil {
		return nil, err
	}
	return typed.AsTypedUnvalidated(v, k.schema.Schema, k.schema.TypeRef), nil
}

// TypedToObject implements managedfields.TypeConverter.
func (t *typeConverter) TypedToObject(v *typed.TypedValue) (runtime.Object, error) {
	return t.builtIn.TypedToObject(v)
}

// SchemaOf gives who knows the schema of a kind.
func (f *Managers) SchemaOf(gvk schema.GroupVersionKind) managedfields.TypeConverter {
	if res := f.Registry.ForKind(gvk.GroupKind()); res != nil && res.Types != nil {
		return res.Types
	}
	return f.conv()
}

// moreTypes makes the schemas that client-go does not have, nil when nobody can.
func (f *Managers) moreTypes() managedfields.TypeConverter {
	if f.Types == nil {
		return nil
	}
	var others []*kinds.Resource
	for _, res := range f.Registry.All() {
		if !res.Custom && !clientscheme.Scheme.Recognizes(res.Hub.GVK) || res.Prefix == "" {
			others = append(others, res)
		}
		for _, sub := range res.Subresources {
			if sub.GVK != res.Hub.GVK && clientscheme.Scheme.Recognizes(sub.GVK) {
				others = append(others, f.Part(res, sub.GVK))
			}
		}
	}
	c, err := f.Types(others)
	if err != nil {
		f.Logger.Warn("some kinds have no schema for managedFields", "error", err)
		return nil
	}
	return c
}
