package importer

import (
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	kjson "sigs.k8s.io/json"

	"kuberow/internal/importer/dump"
	"kuberow/internal/redact"
)

var (
	namespaceKind = schema.GroupKind{Kind: "Namespace"}
	secretKind    = schema.GroupKind{Kind: "Secret"}
	crdKind       = schema.GroupKind{Group: "apiextensions.k8s.io", Kind: "CustomResourceDefinition"}
)

// object is an object of the source, with the metadata that decides when and where it is written.
type object struct {
	gvk             schema.GroupVersionKind
	namespace, name string
	uid, owner      types.UID
	json            []byte
}

func (o *object) String() string { return o.gvk.Kind + " " + path.Join(o.namespace, o.name) }

// accept is the entry for all objects, so that Secret values never reach the disk. If the object is unusable,
// it reports that and returns nil.
func (c *Copy) accept(from string, raw dump.Object) *object {
	o, err := parse(raw)
	if err == nil && !c.options.Secrets {
		if o.gvk.GroupKind() == secretKind {
			c.report.add("Left out", "the values of Secrets; --include-secret-values keeps them")
		}
		err = o.removeSecretValues()
	}
	if err != nil {
		c.report.add(notUnderstood, fmt.Sprintf("%s: %v", from, err))
		return nil
	}
	return o
}

func parse(raw dump.Object) (*object, error) {
	if raw.Kind == "" || raw.APIVersion == "" {
		return nil, errors.New("a document has no kind or apiVersion; use kubectl get -o yaml or -o json")
	}
	m := raw.Metadata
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

// ownerOf returns the UID of the controller, or else of the first owner.
func ownerOf(owners []metav1.OwnerReference) types.UID {
	for _, owner := range owners {
		if owner.Controller != nil && *owner.Controller {
			return owner.UID
		}
	}
	if len(owners) > 0 {
		return owners[0].UID
	}
	return ""
}

// removeSecretValues empties the values of a Secret, or of the Secrets embedded in another object. Keys stay.
func (o *object) removeSecretValues() (err error) {
	if o.gvk.GroupKind() != secretKind {
		o.json = redact.ValueFunc("", o.json, func(string) string { return "" })
		return nil
	}
	var secret corev1.Secret
	if err := json.Unmarshal(o.json, &secret); err != nil {
		return fmt.Errorf("%s: %w", o, err)
	}
	empty := map[string][]byte{}
	for key := range secret.Data {
		empty[key] = []byte{}
	}
	for key := range secret.StringData {
		empty[key] = []byte{}
	}
	secret.Data, secret.StringData = empty, nil
	for name := range secret.Annotations { // tools keep copies of values here
		if name != corev1.ServiceAccountNameKey && name != corev1.ServiceAccountUIDKey {
			secret.Annotations[name] = ""
		}
	}
	o.json, err = json.Marshal(&secret)
	return err
}
