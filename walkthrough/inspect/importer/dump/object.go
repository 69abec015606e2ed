package dump

import (
	"bytes"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	kjson "sigs.k8s.io/json"
)

// Object is a document, or an item of a list. Items of typed lists have no apiVersion or kind in their JSON.
// Kind is empty for a document that is not a Kubernetes object.
type Object struct {
	APIVersion string   `json:"apiVersion"`
	Kind       string   `json:"kind"`
	Metadata   Metadata `json:"metadata"`
	JSON       []byte   `json:"-"`
	InList     bool     `json:"-"`
	TooLarge   bool     `json:"-"` // JSON must not be decoded; only the type and name are set
}

// List describes a list whose items have been visited.
type List struct {
	ItemType  schema.GroupVersionKind // empty if the items may be of any kind
	Bare      bool                    // an array, as jq prints it
	Continued bool                    // further pages exist
}

// bareList is the header of a top-level array.
var bareList = Object{APIVersion: "v1", Kind: "List"}

// Metadata is the part of an object's metadata that identifies and orders it.
type Metadata struct {
	Name            string                  `json:"name"`
	Namespace       string                  `json:"namespace"`
	UID             types.UID               `json:"uid"`
	ResourceVersion string                  `json:"resourceVersion"`
	OwnerReferences []metav1.OwnerReference `json:"ownerReferences"`
	Continue        string                  `json:"continue"` // of a list
}

// Parse identifies a valid JSON value, and takes ownership of text. Fields of the wrong type stay empty.
func Parse(text []byte) Object {
	o := Object{JSON: unindent(text)}
	if !jsonTooLarge(o.JSON) {
		_ = kjson.UnmarshalCaseSensitivePreserveInts(o.JSON, &o)
		return o
	}
	var head struct {
		metav1.TypeMeta
		Metadata struct {
			Name      string `json:"name"`
			Namespace string `json:"namespace"`
			Version   string `json:"resourceVersion"`
		} `json:"metadata"`
	}
	_ = kjson.UnmarshalCaseSensitivePreserveInts(o.JSON, &head)
	m := head.Metadata
	return Object{
		APIVersion: head.APIVersion, Kind: head.Kind, JSON: o.JSON, TooLarge: true,
		Metadata: Metadata{Name: m.Name, Namespace: m.Namespace, ResourceVersion: m.Version},
	}
}

// unindent removes, in place, the indentation that makes up half of kubectl's output. Unlike json.Compact, it need
// not parse the text, because a JSON string cannot span lines.
func unindent(text []byte) []byte {
	out := text[:0]
	for line := range bytes.Lines(text) {
		out = append(out, bytes.TrimSpace(line)...)
	}
	return out
}

// isList is false for an object whose kind happens to end in List, such as an AccessList.
func (o Object) isList() bool { return strings.HasSuffix(o.Kind, "List") && o.Metadata.Name == "" }
