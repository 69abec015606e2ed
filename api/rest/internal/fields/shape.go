package fields

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// A controller creates the same pod a thousand times, with another name. Which fields a new object sets
// depends on its shape alone: the fields and keys that are there, not their values. So its
// managedFields are computed for the first object of a shape and kept for the others.
//
// What belongs to a shape: each field that is set, each key of a map, and of an element of a
// list also its own scalars, since some of them name the element: k:{"name":"web"}.

// shapeKey names a shape, and who sets it by which path.
type shapeKey struct {
	managerKey
	manager string
	sum     [sha256.Size]byte
}

// shapeBytes bounds the managedFields that are kept: a kilobyte or two for each shape.
const shapeBytes = 1 << 20

func (o Tracker) shapeKey(obj runtime.Object) shapeKey {
	s := appendShape(make([]byte, 0, 1024), reflect.ValueOf(obj).Elem(), false)
	return shapeKey{managerKey{o.Resource, o.Version, o.Subresource, false}, o.Manager, sha256.Sum256(s)}
}

// ofShape gives the managedFields of a new object or of a change. The slice belongs to the caller; what the entries point to is shared and
// never changed.
func (f *Managers) ofShape(key shapeKey) (entries []metav1.ManagedFieldsEntry, known bool) {
	entries, known = f.shapes.Get(key)
	return slices.Clone(entries), known
}

func (f *Managers) keepShape(key shapeKey, entries []metav1.ManagedFieldsEntry) {
	size := 0
	for i := range entries {
		size += len(entries[i].FieldsV1.GetRawBytes())
	}
	f.shapes.Put(key, slices.Clone(entries), size)
}

// appendShape appends a text that two values have in common when they set the same fields. inList: they belong to an element
// of a list, which their scalars may name.
func appendShape(s []byte, v reflect.Value, inList bool) []byte {
	switch k := v.Kind(); {
	case k == reflect.Pointer:
		return appendShape(s, v.Elem(), inList) // a nil one is no field that is set, and no list has pointers
	case k == reflect.String && !inList:
		return append(s, 'x')
	case k == reflect.String:
		return appendText(s, v.String())
	case marshals(v.Type()): // a quantity, an object of any kind
		text, err := json.Marshal(v.Interface())
		return appendText(s, fmt.Sprint(string(text), err))
	case k == reflect.Struct:
		for i := range v.NumField() {
			if f := v.Field(i); !f.IsZero() {
				s = appendShape(append(s, '{', byte(i)), f, inList)
			}
		}
		return append(s, '}')
	case k == reflect.Map:
		keys := v.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) })
		for _, key := range keys {
			s = appendShape(appendText(append(s, '<'), key.String()), v.MapIndex(key), inList)
		}
		return append(s, '>')
	case k == reflect.Slice && v.Type().Elem().Kind() != reflect.Uint8:
		for i := range v.Len() {
			s = appendShape(append(s, '['), v.Index(i), true)
		}
		return append(s, ']')
	case inList:
		return appendText(s, fmt.Sprint(v.Interface()))
	}
	return append(s, 'x')
}

func appendText(s []byte, text string) []byte {
	return append(binary.AppendUvarint(append(s, '"'), uint64(len(text))), text...)
}

var marshalers sync.Map // reflect.Type to bool

// marshals tells of a type that writes its JSON itself: in JSON it is not what it is in Go.
func marshals(t reflect.Type) bool {
	known, ok := marshalers.Load(t)
	if !ok {
		known = reflect.PointerTo(t).Implements(reflect.TypeFor[json.Marshaler]())
		marshalers.Store(t, known)
	}
	return known.(bool)
}
