package wire

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"path"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/encryption"
	"kuberow/api/kinds"
	"kuberow/sqlstore"
)

// CorruptError reports a row that does not hold the object that its key names. The etcd API can store any value
// under any key.
type CorruptError struct {
	key      string
	revision int64
	cause    error
}

// Corrupt returns a *CorruptError for a row whose value caused an error, or nil if cause is nil.
func Corrupt(kv *sqlstore.KV, cause error) error {
	if cause == nil {
		return nil
	}
	return corrupt(kv, cause)
}

func corrupt(kv *sqlstore.KV, cause error) error { return &CorruptError{kv.Key, kv.ModRevision, cause} }

func (e *CorruptError) Error() string {
	return fmt.Sprintf("decode %s at revision %d: %v", e.key, e.revision, e.cause)
}

func (e *CorruptError) Unwrap() error { return e.cause }

// CheckStoredForm rejects a decrypted row that cannot be a JSON object with metadata. It is cheap enough for rows
// that are passed on without decoding. The error is a *CorruptError.
func CheckStoredForm(kv *sqlstore.KV) error {
	switch {
	case len(kv.Value) > 0 && kv.Value[0] == '{':
		if !bytes.Contains(kv.Value, []byte(`"metadata"`)) {
			return corrupt(kv, errors.New("the value has no metadata"))
		}
		return nil
	case encryption.IsCiphertext(kv.Value):
		return corrupt(kv, fmt.Errorf("the value is encrypted with %s, and kuberow decrypts only Secrets",
			encryption.KeyOf(kv.Value)))
	}
	return corrupt(kv, errors.New("the value is not a JSON object"))
}

// DecodeNamed decodes a row for a reader that does not know its resource. The error is a *CorruptError.
func DecodeNamed(kv *sqlstore.KV, obj interface{ GetName() string }) error {
	if err := CheckStoredForm(kv); err != nil {
		return err
	}
	if err := json.Unmarshal(kv.Value, obj); err != nil {
		return corrupt(kv, err)
	}
	if obj.GetName() != path.Base(kv.Key) {
		return corrupt(kv, fmt.Errorf("the value has the name %q", obj.GetName()))
	}
	return nil
}

// MayBeObject reports whether a row that cannot be decoded may stand for an object: it replaced a value, or it
// is encrypted, protobuf or JSON with metadata. Any other row is a stray value, whose rules nobody relies on.
func MayBeObject(kv *sqlstore.KV) bool {
	return kv.Version > 1 || bytes.HasPrefix(kv.Value, []byte("k8s")) || bytes.Contains(kv.Value, []byte(`"metadata"`))
}

// checkIdentity rejects JSON that decodes only because unknown fields are ignored, such as another object's.
func checkIdentity(kv *sqlstore.KV, res *kinds.Resource, obj runtime.Object) error {
	if kv.ID == 0 || kv.Key == "" { // not a stored row, such as that of a dry run
		return nil
	}
	if kind := obj.GetObjectKind().GroupVersionKind().Kind; !res.Custom && kind != "" && kind != res.Hub.GVK.Kind {
		return fmt.Errorf("the value is a %s, not a %s", kind, res.Hub.GVK.Kind)
	}
	m, err := meta.Accessor(obj)
	if err != nil {
		return err
	}
	if res.Key(m.GetNamespace(), m.GetName()) != kv.Key {
		return fmt.Errorf("the value has the name %q and the namespace %q", m.GetName(), m.GetNamespace())
	}
	return nil
}
