package etcd

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/encryption"
	"kuberow/api/kinds"
	"kuberow/api/kinds/builtin"
	"kuberow/api/rest"
	"kuberow/api/wire"
	"kuberow/sqlstore"
)

// Values. A kube-apiserver keeps its own kinds as protobuf, and as JSON the two that the protobuf cannot hold and custom resources. What
// comes so becomes the row that kuberow's API server would have written; everything else is kept as it came, byte for byte.
//
//	key    /registry/configmaps/default/a           /registry/example.com/crontabs/default/a         anything else
//	wire   k8s\0 v1 ConfigMap, its message          {"apiVersion":"example.com/v1",...}\n            bytes
//	row    {"kind":"ConfigMap","apiVersion":"v1"... the same; managedFields apart from it            bytes
//
// Read again, a row gives the very bytes that came. A kube-apiserver relies on that: an update that changes nothing it tells by
// comparing them, and does not write it.

// magic is what Kubernetes' protobuf begins with.
const magic = "k8s\x00"

type values struct {
	json  bool // objects go out as JSON, whichever way they are stored elsewhere
	kinds map[string]*kind
}

// kind is how the objects of one resource stand in rows.
type kind struct {
	*kinds.Resource
	head     string // of each of its rows
	envelope []byte // of its protobuf: up to the message
	message  reflect.Type
	older    *older // nil for a kind that is stored in the same version everywhere
}

func newValues(json bool) (*values, error) {
	v := &values{json: json, kinds: map[string]*kind{}}
	for _, r := range builtin.Resources() {
		if r.Prefix == "" || v.kinds[r.Prefix] != nil { // events of two groups are the same rows
			continue
		}
		version, name := r.Hub.GVK.ToAPIVersionAndKind()
		named, err := (&runtime.TypeMeta{APIVersion: storedAs(r).GroupVersion().String(), Kind: name}).Marshal()
		if err != nil {
			return nil, fmt.Errorf("describe kind %s: %w", name, err)
		}
		v.kinds[r.Prefix] = &kind{
			Resource: r, message: reflect.TypeOf(r.Hub.New()).Elem(), older: olderKinds[r.Prefix],
			head:     fmt.Sprintf(`{"kind":%q,"apiVersion":%q,"metadata":{"name":"`, name, version),
			envelope: append(binary.AppendUvarint([]byte(magic+"\x0a"), uint64(len(named))), named...),
		}
	}
	return v, nil
}

// ValueEncoder returns a function that converts a row to the value that etcd clients receive.
func ValueEncoder() (func(*sqlstore.KV) []byte, error) {
	v, err := newValues(false)
	if err != nil {
		return nil, err
	}
	return v.value, nil
}

// of finds the kind that a key belongs to, nil for none.
func (v *values) of(key string) *kind {
	above, _, ok := cutLast(key)
	if k := v.kinds[above]; ok && k != nil && !k.Namespaced {
		return k
	}
	if above, _, ok = cutLast(above); ok {
		if k := v.kinds[above]; k != nil && k.Namespaced {
			return k
		}
	}
	return nil
}

func cutLast(key string) (above, last string, ok bool) {
	slash := strings.LastIndexByte(key, '/')
	if slash <= 0 {
		return "", "", false
	}
	return key[:slash], key[slash+1:], true
}

// op is the operation that writes what a client puts.
func (v *values) op(key string, value []byte) sqlstore.Op {
	if k := v.of(key); k != nil {
		if obj := k.decode(value); obj != nil {
			if op, err := rest.OpOf(k.Resource, obj); err == nil && op.Key == key {
				return op
			}
		}
	} else if op, ok := customOp(key, value); ok {
		return op
	}
	return sqlstore.Op{Type: sqlstore.OpPut, Key: key, Value: value}
}

// decode gives the object that a value is, nil when it is another one or has fields that are not known here: it would lose them.
func (k *kind) decode(value []byte) runtime.Object {
	if !bytes.HasPrefix(value, k.envelope) {
		return k.decodeJSON(value)
	}
	obj := k.Hub.New()
	message, ok := obj.(interface {
		Unmarshal([]byte) error
		Marshal() ([]byte, error)
	})
	var whole runtime.Unknown
	if !ok || whole.Unmarshal(value[len(magic):]) != nil || message.Unmarshal(whole.Raw) != nil {
		return nil
	}
	if again, err := message.Marshal(); err != nil || !bytes.Equal(again, whole.Raw) {
		return nil
	}
	return obj
}

func (k *kind) decodeJSON(text []byte) runtime.Object {
	if len(text) == 0 || text[0] != '{' {
		return nil
	}
	obj, unknown, err := wire.DecodeJSON(text, wire.Target{GVK: k.Hub.GVK, New: k.Hub.New, Named: true}, true)
	if err == nil && len(unknown) == 0 {
		return obj
	}
	if k.older != nil {
		return k.older.decode(k, text)
	}
	return nil
}

// customOp is the operation for a custom resource, whose key says what it is; no definition is asked.
func customOp(key string, value []byte) (op sqlstore.Op, ok bool) {
	group, plural, ok := customKey(key)
	if !ok || len(value) == 0 || value[0] != '{' {
		return op, false
	}
	obj := &unstructured.Unstructured{}
	if obj.UnmarshalJSON(value) != nil || obj.GroupVersionKind().Group != group {
		return op, false
	}
	m, err := meta.Accessor(obj)
	if err != nil {
		return op, false
	}
	res := &kinds.Resource{Group: group, Name: plural, Namespaced: m.GetNamespace() != "", Prefix: "/registry/" + group + "/" + plural,
		Behavior: kinds.Behavior{KeepsEmpties: true, Hub: &kinds.Version{GVK: obj.GroupVersionKind()}}}
	op, err = rest.OpOf(res, obj)
	return op, err == nil && op.Key == key
}

// customKey takes the key of a custom resource apart: only a group has a dot.
func customKey(key string) (group, plural string, ok bool) {
	rest, ok := strings.CutPrefix(key, "/registry/")
	if !ok {
		return "", "", false
	}
	group, rest, ok = strings.Cut(rest, "/")
	plural, _, more := strings.Cut(rest, "/")
	return group, plural, ok && more && strings.Contains(group, ".")
}

// answer is a row as clients see it.
func (v *values) answer(kv *sqlstore.KV, keysOnly bool) *mvccpb.KeyValue {
	out := &mvccpb.KeyValue{Key: []byte(kv.Key), CreateRevision: kv.CreateRevision, ModRevision: kv.ModRevision, Version: kv.Version, Lease: kv.Lease}
	if !keysOnly {
		out.Value = v.value(kv)
	}
	return out
}

// value gives back what was put. A row that is no object, or not as this package or the API server writes one, is its own value.
func (v *values) value(kv *sqlstore.KV) []byte {
	if len(kv.Value) == 0 || kv.Value[0] != '{' || !strings.HasPrefix(kv.Key, "/registry/") {
		return kv.Value
	}
	if value, encrypted := encryption.EtcdValue(kv.Value); encrypted {
		return value
	}
	managed := kv.ManagedFields
	k := v.of(kv.Key)
	if k == nil {
		if _, _, ok := customKey(kv.Key); !ok || len(managed) == 0 && !bytes.HasPrefix(kv.Value, []byte(`{"apiVersion":`)) {
			return kv.Value
		}
		managed = sorted(managed)
	} else if _, name, _ := cutLast(kv.Key); !bytes.HasPrefix(kv.Value, []byte(k.head)) || !bytes.HasPrefix(kv.Value[len(k.head):], []byte(name+`"`)) {
		return kv.Value
	}
	text, err := wire.Splice{ManagedFields: managed, Sorted: k == nil}.Append(make([]byte, 0, len(kv.Value)+len(managed)+32), kv.Value)
	if err != nil {
		return kv.Value
	}
	if k != nil && k.older != nil && !v.json {
		if made := k.older.encode(k, text); made != nil {
			return made
		}
	}
	if k == nil || k.KeepsEmpties || v.json {
		return append(text, '\n') // as every API server writes JSON
	}
	if out := k.protobuf(text); out != nil {
		return out
	}
	if len(managed) == 0 {
		return kv.Value
	}
	return append(text, '\n') // which a kube-apiserver reads as well
}

// protobuf makes the protobuf of an object's JSON, nil when the JSON has fields that are not known here.
func (k *kind) protobuf(text []byte) []byte {
	message, err := wire.Transcode(nil, text, k.message)
	if err != nil {
		obj := k.decodeJSON(text)
		if obj == nil {
			return nil
		}
		obj.GetObjectKind().SetGroupVersionKind(storedAs(k.Resource))
		out, err := wire.EncodeProtobuf(obj)
		if err != nil {
			return nil
		}
		return out
	}
	out := make([]byte, 0, len(k.envelope)+len(message)+16)
	out = binary.AppendUvarint(append(append(out, k.envelope...), 2<<3|2), uint64(len(message)))
	return append(append(out, message...), 3<<3|2, 0, 4<<3|2, 0) // and two encodings, which are empty
}

// sorted is managedFields with the members in alphabetical order, as JSON without a Go type has them.
func sorted(managed []byte) []byte {
	var entries []map[string]any
	if len(managed) == 0 || json.Unmarshal(managed, &entries) != nil {
		return managed
	}
	text, err := json.Marshal(entries)
	if err != nil {
		return managed
	}
	return text
}

// What a change is to all who watch it is made once.
type (
	nowMemo    struct{ json bool }
	beforeMemo struct{ json bool }
)

func (v *values) once(c *sqlstore.Change) *mvccpb.KeyValue { return v.memo(c, nowMemo{v.json}, &c.KV) }

func (v *values) before(c *sqlstore.Change) *mvccpb.KeyValue {
	return v.memo(c, beforeMemo{v.json}, c.Prev)
}

func (v *values) memo(c *sqlstore.Change, key any, kv *sqlstore.KV) *mvccpb.KeyValue {
	made, ok := c.Memo.Load(key)
	if !ok {
		made, _ = c.Memo.LoadOrStore(key, v.answer(kv, false))
	}
	return made.(*mvccpb.KeyValue)
}
