package encryption

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// marker starts the prefix of every key.
const marker = "k8s:enc:"

var secretHead = []byte(`{"kind":"Secret","apiVersion":"v1",`)

// Row is the stored form of an encrypted Secret. It repeats what the views and indexes need, but not the annotations,
// in which kubectl apply keeps a copy of the data.
type Row struct {
	metav1.TypeMeta
	Metadata metav1.ObjectMeta `json:"metadata"`
	Type     corev1.SecretType `json:"type"`
	Keys     int               `json:"keys"` // the number of entries in the Secret's data

	// Data is the key's prefix and the base64 ciphertext of the whole Secret. Because it is a string, code that
	// decodes the row as a Secret fails, instead of seeing an empty one.
	Data string `json:"data"`
}

// ParseRow returns nil unless a stored value is an encrypted Secret.
func ParseRow(stored []byte) *Row {
	if !bytes.HasPrefix(stored, secretHead) || !bytes.Contains(stored, []byte(`"data":"`+marker)) {
		return nil
	}
	row := &Row{}
	if json.Unmarshal(stored, row) != nil || !strings.HasPrefix(row.Data, marker) { // the text was in an annotation
		return nil
	}
	return row
}

// publicPart returns the Row of a plain Secret, without Data.
func publicPart(plain []byte) (*Row, error) {
	var s corev1.Secret
	err := json.Unmarshal(plain, &s)
	s.Annotations = nil
	return &Row{TypeMeta: s.TypeMeta, Metadata: s.ObjectMeta, Type: s.Type, Keys: len(s.Data)}, err
}

// JSON returns the stored value.
func (r *Row) JSON() []byte {
	text, _ := json.Marshal(r) // cannot fail: r was decoded from JSON
	return text
}

// Prefix returns the start of Data, which names the provider and the key.
func (r *Row) Prefix() string { return r.Data[:strings.LastIndexByte(r.Data, ':')+1] }

func (r *Row) split() (prefix string, ciphertext []byte) {
	prefix = r.Prefix()
	ciphertext, _ = base64.StdEncoding.DecodeString(r.Data[len(prefix):]) // damaged text then fails to decrypt
	return prefix, ciphertext
}

// Secret returns what can be read without the key.
func (r *Row) Secret() *corev1.Secret {
	return &corev1.Secret{TypeMeta: r.TypeMeta, ObjectMeta: r.Metadata, Type: r.Type}
}

// EtcdValue returns an encrypted Secret as upstream stores it. A kube-apiserver with the same key can read the result.
func EtcdValue(stored []byte) (value []byte, encrypted bool) {
	row := ParseRow(stored)
	if row == nil {
		return nil, false
	}
	prefix, ciphertext := row.split()
	return append([]byte(prefix), ciphertext...), true
}

// unreadable is the annotation that marks a Placeholder. It is not a valid name, so no stored object has it.
const unreadable = "kuberow: unreadable"

// Placeholder returns what controllers see of a Secret that Decrypt rejected: proof that it exists, with its owners and
// finalizers. They cannot change or delete it, because the API server reads an object before it writes.
//
// The error reports a value without readable metadata, such as one in upstream's form.
func Placeholder(stored []byte, cause error) (_ *corev1.Secret, err error) {
	row := ParseRow(stored)
	if row == nil {
		row, err = publicPart(stored)
	}
	row.Metadata.Annotations = map[string]string{unreadable: cause.Error()}
	return row.Secret(), err
}

// Unreadable returns the reason why an object is a Placeholder, or "" if it is not one.
func Unreadable(obj metav1.Object) string { return obj.GetAnnotations()[unreadable] }
