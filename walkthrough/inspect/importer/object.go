package importer

import (
	"errors"
	"fmt"
	"path"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	kjson "sigs.k8s.io/json"

	"kuberow/walkthrough/inspect/importer/dump"
)

var (
	namespaceKind = schema.GroupKind{Kind: "Namespace"}
	podKind       = schema.GroupKind{Kind: "Pod"}
	secretKind    = schema.GroupKind{Kind: "Secret"}
	crdKind       = schema.GroupKind{Group: "apiextensions.k8s.io", Kind: "CustomResourceDefinition"}
)

// skippedObject is the detail of a scope that lost an object.
const skippedObject = "an object was skipped"

// object is an object of the source, with the metadata that decides when and where it is written.
type object struct {
	gvk             schema.GroupVersionKind
	namespace, name string
	uid             types.UID
	owner           *metav1.OwnerReference
	formerVersion   string // the apiVersion from which it was converted, if any
	listed          bool   // it comes from a list, so it may be much older than the event that reports it
	json            []byte
}

func (o *object) String() string { return o.gvk.Kind + " " + path.Join(o.namespace, o.name) }

// accept is the entry for all objects, so that a Secret's data never reaches the disk. If the object is unusable,
// it reports that and returns nil.
func (c *Copy) accept(from string, raw dump.Object) *object {
	o, err := c.prepare(raw)
	if err != nil && o != nil {
		if raw.JSON = c.repaired(schema.FromAPIVersionAndKind(raw.APIVersion, raw.Kind), raw.JSON); raw.JSON != nil {
			o, err = c.prepare(raw)
		}
	}
	if err != nil {
		c.report.add(notUnderstood, fmt.Sprintf("%s: %v", from, err))
		c.ledger.skip(c.scopeOf(raw), skippedObject)
		return nil
	}
	return o
}

func (c *Copy) scopeOf(raw dump.Object) scope {
	return scope{c.presentKind(schema.FromAPIVersionAndKind(raw.APIVersion, raw.Kind)), raw.Metadata.Namespace}
}

// prepare also returns the object with an error that a repair may cure.
func (c *Copy) prepare(raw dump.Object) (*object, error) {
	o, err := parse(raw)
	if err == nil && !c.options.Secrets {
		err = c.removeSecretValues(o)
	}
	if err == nil {
		err = c.upgrade(o)
	}
	return o, err
}

func parse(raw dump.Object) (*object, error) {
	if raw.Kind == "" || raw.APIVersion == "" {
		return nil, errors.New("a document has no kind or apiVersion; use kubectl get -o yaml or -o json")
	}
	m := raw.Metadata
	if raw.TooLarge {
		return nil, fmt.Errorf("%s %s is %w", raw.Kind, path.Join(m.Namespace, m.Name), dump.ErrTooLarge)
	}
	if m.Name == "" {
		return nil, fmt.Errorf("%s: metadata.name is missing or is not a string", raw.Kind)
	}
	if !isKeySegment(m.Name) || !isKeySegment(m.Namespace) {
		return nil, fmt.Errorf("%s has an invalid name %q or namespace %q", raw.Kind, m.Name, m.Namespace)
	}
	return &object{
		gvk:       schema.FromAPIVersionAndKind(raw.APIVersion, raw.Kind),
		namespace: m.Namespace, name: m.Name, uid: m.UID, owner: ownerOf(m.OwnerReferences), json: raw.JSON,
	}, nil
}

func isKeySegment(s string) bool { return s != "." && s != ".." && !strings.ContainsAny(s, "/%\x00") }

func metadataOf(text []byte) (*metav1.ObjectMeta, error) {
	var partial metav1.PartialObjectMetadata
	return &partial.ObjectMeta, kjson.UnmarshalCaseSensitivePreserveInts(text, &partial)
}

// ownerOf returns the controller, or else the first owner, or nil.
func ownerOf(owners []metav1.OwnerReference) *metav1.OwnerReference {
	for _, owner := range owners {
		if owner.Controller != nil && *owner.Controller {
			return &owner
		}
	}
	if len(owners) > 0 {
		return &owners[0]
	}
	return nil
}

func uidOf(owner *metav1.OwnerReference) types.UID {
	if owner == nil {
		return ""
	}
	return owner.UID
}
