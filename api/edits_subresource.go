package api

// The control plane writes two fields through subresources. An edit of nothing else takes the same way, so that SQL can
// play the scheduler, a kubelet or a controller.

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

const (
	statusSubresource  = "status"
	bindingSubresource = "binding"
)

// subresourceFor returns the subresource that an edit goes to, or "".
func subresourceFor(to place, base, edited *unstructured.Unstructured) string {
	switch {
	case hasStatusSubresource(to) && changesOnly(base, edited, "status"):
		return statusSubresource
	case to.resource.GroupResource() == corev1.Resource("pods") && nestedField(base, "spec.nodeName") == nil &&
		changesOnly(base, edited, "spec", "nodeName"):
		return bindingSubresource
	}
	return ""
}

// changesOnly reports whether two versions differ in a field, and in no other. A resourceVersion is only a precondition.
func changesOnly(base, edited *unstructured.Unstructured, field ...string) bool {
	split := func(object *unstructured.Unstructured) (value any, rest map[string]any) {
		rest = object.DeepCopy().Object
		value, _, _ = unstructured.NestedFieldNoCopy(rest, field...)
		unstructured.RemoveNestedField(rest, field...)
		unstructured.RemoveNestedField(rest, "metadata", "resourceVersion")
		return value, rest
	}
	was, baseRest := split(base)
	now, editedRest := split(edited)
	return !reflect.DeepEqual(was, now) && reflect.DeepEqual(baseRest, editedRest)
}

// sendEdit writes an edited object, or a patch, to the attempt's subresource.
func (a *attempt) sendEdit(ctx context.Context, method string, to place, edited *unstructured.Unstructured) error {
	var content any = edited.Object
	path := to.path(to.name)
	if a.subresource != "" {
		path += "/" + a.subresource
	}
	if a.subresource == bindingSubresource {
		node, _, err := unstructured.NestedString(edited.Object, "spec", "nodeName")
		if err != nil {
			return fmt.Errorf("read the node's name: %w", err)
		}
		method = http.MethodPost
		content = corev1.Binding{
			TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Binding"},
			ObjectMeta: metav1.ObjectMeta{Name: to.name, UID: edited.GetUID(), ResourceVersion: edited.GetResourceVersion()},
			Target:     corev1.ObjectReference{Kind: "Node", Name: node},
		}
	}
	body, err := json.Marshal(content)
	if err != nil {
		return fmt.Errorf("encode the object: %w", err)
	}
	return a.send(ctx, method, path, body)
}

// sendPatch sends a proposal's own merge patch, which names no version.
func (a *attempt) sendPatch(ctx context.Context, to place) error {
	patch := decodeObject([]byte(a.Patch.String))
	path := to.path(to.name)
	if _, setsStatus := patch.Object["status"]; setsStatus && hasStatusSubresource(to) {
		if len(patch.Object) > 1 {
			return fmt.Errorf("status cannot be changed: %s", statusReason)
		}
		path += "/" + statusSubresource
	}
	return a.send(ctx, http.MethodPatch, path, []byte(a.Patch.String))
}
