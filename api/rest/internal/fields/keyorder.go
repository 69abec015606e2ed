package fields

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/structured-merge-diff/v7/schema"
	"sigs.k8s.io/structured-merge-diff/v7/typed"
	"sigs.k8s.io/structured-merge-diff/v7/value"
)

// Objects with very many fields. The library of managedFields keeps a set of fields as a sorted slice, and walks maps as Go
// does, in any order: each key is inserted somewhere in the middle, and all behind it move. That grows with the square: a ConfigMap
// of 250,000 keys takes 23 seconds, here and in kube-apiserver. A set does not depend on the order in which it was filled, so
// large objects are handed to the library as values that it walks in the order of their keys: then each is appended.
//
// A merge keeps the order of lists, so for an apply only maps are ordered; and of what it has merged the library makes
// sets itself. That remains, bounded by what an object may have in bytes, managedFields included (checkSize looks before it begins).

// largeObject is from how many bytes on that pays.
const largeObject = 1 << 15

// keyOrder is a TypeConverter that orders large values.
type keyOrder struct {
	managedfields.TypeConverter
	lists bool // also lists whose elements have keys
	from  int  // how large
}

// ObjectToTyped implements managedfields.TypeConverter.
func (k keyOrder) ObjectToTyped(obj runtime.Object, o ...typed.ValidationOptions) (*typed.TypedValue, error) {
	v, err := k.TypeConverter.ObjectToTyped(obj, o...)
	if err == nil && large(obj, k.from) {
		v = typed.AsTypedUnvalidated(walk{v.Schema(), k.lists}.of(v.AsValue(), v.TypeRef()), v.Schema(), v.TypeRef())
	}
	return v, err
}

// fields gives what an applied configuration will have in managedFields.
func (k keyOrder) fields(config runtime.Object) ([]byte, error) {
	v, err := k.ObjectToTyped(config)
	if err != nil {
		return nil, err
	}
	set, err := v.ToFieldSet()
	if err != nil {
		return nil, err
	}
	return set.ToJSON()
}

func large(obj runtime.Object, from int) bool {
	switch o := obj.(type) {
	case *unstructured.Unstructured:
		return weight(o.Object, from) > from
	case interface{ Size() int }: // in protobuf
		return o.Size() > from
	}
	return false
}

// weight is about how many bytes a value has in JSON, counted until there are enough.
func weight(v any, enough int) (n int) {
	switch v := v.(type) {
	case map[string]any:
		for key, item := range v {
			if n += len(key) + 4 + weight(item, enough); n > enough {
				return n
			}
		}
	case []any:
		for _, item := range v {
			if n += 1 + weight(item, enough); n > enough {
				return n
			}
		}
	case string:
		return len(v) + 2
	}
	return n + 2
}

// walk makes values that are walked in the order of their keys.
type walk struct {
	schema *schema.Schema
	lists  bool
}

func (w walk) of(v value.Value, t schema.TypeRef) value.Value {
	if _, done := v.(orderedValue); done || v == nil || !v.IsMap() && !v.IsList() {
		return v
	}
	atom, _ := w.schema.Resolve(t)
	return orderedValue{v, w, atom}
}

type orderedValue struct {
	value.Value
	walk
	atom schema.Atom
}

func (v orderedValue) AsMap() value.Map { return v.AsMapUsing(value.HeapAllocator) }
func (v orderedValue) AsMapUsing(a value.Allocator) value.Map {
	return orderedMap{v.Value.AsMapUsing(a), v.walk, v.atom.Map}
}

func (v orderedValue) AsList() value.List { return v.AsListUsing(value.HeapAllocator) }
func (v orderedValue) AsListUsing(a value.Allocator) value.List {
	list := v.Value.AsListUsing(a)
	if t := v.atom.List; v.lists && t != nil && t.ElementRelationship == schema.Associative {
		return orderedList{list, v.walk, t, order(list, t.Keys)}
	}
	return list
}

// orderedMap gives its entries by their keys, whatever order is asked for.
type orderedMap struct {
	value.Map
	walk
	t *schema.Map // nil where the schema knows no map
}

func (m orderedMap) item(key string, v value.Value) value.Value {
	if m.t == nil {
		return m.of(v, schema.TypeRef{})
	}
	if f, ok := m.t.FindField(key); ok {
		return m.of(v, f.Type)
	}
	return m.of(v, m.t.ElementType)
}

func (m orderedMap) Get(key string) (value.Value, bool) { return m.GetUsing(value.HeapAllocator, key) }
func (m orderedMap) GetUsing(a value.Allocator, key string) (value.Value, bool) {
	v, ok := m.Map.GetUsing(a, key)
	return m.item(key, v), ok
}

func (m orderedMap) Iterate(fn func(string, value.Value) bool) bool {
	return m.IterateUsing(value.HeapAllocator, fn)
}
func (m orderedMap) IterateUsing(a value.Allocator, fn func(string, value.Value) bool) bool {
	return m.ZipUsing(a, nil, value.LexicalKeyOrder, func(key string, v, _ value.Value) bool { return fn(key, v) })
}

func (m orderedMap) Zip(other value.Map, o value.MapTraverseOrder, fn func(key string, lhs, rhs value.Value) bool) bool {
	return m.ZipUsing(value.HeapAllocator, other, o, fn)
}
func (m orderedMap) ZipUsing(a value.Allocator, other value.Map, _ value.MapTraverseOrder, fn func(key string, lhs, rhs value.Value) bool) bool {
	if o, ok := other.(orderedMap); ok {
		other = o.Map
	}
	return m.Map.ZipUsing(a, other, value.LexicalKeyOrder, func(key string, lhs, rhs value.Value) bool {
		return fn(key, m.item(key, lhs), m.item(key, rhs))
	})
}

// orderedList gives its elements by their keys to who asks for them by number, as those do who make sets. Who compares lists goes
// through a range, which has the list's own order.
type orderedList struct {
	value.List
	walk
	t     *schema.List
	order []int
}

func (l orderedList) At(i int) value.Value { return l.of(l.List.At(l.order[i]), l.t.ElementType) }

// order sorts the numbers of a list's elements by their keys; without keys they are values themselves.
func order(list value.List, keys []string) []int {
	names := slices.Sorted(slices.Values(keys)) // as the library compares them
	type element struct {
		n    int
		keys value.FieldList
	}
	elements := make([]element, list.Length())
	for i := range elements {
		v := list.At(i)
		elements[i].n = i
		if len(names) == 0 {
			elements[i].keys = value.FieldList{{Value: v}}
		} else if v.IsMap() {
			m := v.AsMap()
			for _, name := range names {
				if key, ok := m.Get(name); ok {
					elements[i].keys = append(elements[i].keys, value.Field{Name: name, Value: key})
				}
			}
		}
	}
	slices.SortFunc(elements, func(a, b element) int { return cmp.Or(a.keys.Compare(b.keys), cmp.Compare(a.n, b.n)) })
	out := make([]int, len(elements))
	for i, e := range elements {
		out[i] = e.n
	}
	return out
}
