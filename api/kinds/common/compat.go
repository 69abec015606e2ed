package common

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/kinds"
)

// Verbs returns the verbs of a resource that serves all of them.
//
// Deprecated: Leave Resource.Verbs nil and call kinds.Table.
func Verbs() []string {
	return []string{"create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"}
}

// StatusVerbs returns the verbs of the status and scale subresources.
//
// Deprecated: Leave Subresource.Verbs nil and call kinds.Table.
func StatusVerbs() []string { return []string{"get", "patch", "update"} }

// ProxyVerbs returns the verbs of a proxy subresource.
//
// Deprecated: List the verbs in Subresource.Verbs.
func ProxyVerbs() []string { return []string{"create", "delete", "get", "patch", "update"} }

// Status returns the status subresource of a kind.
//
// Deprecated: Use a kinds.Subresource literal and call kinds.Table.
func Status(gvk schema.GroupVersionKind, strategy *kinds.Strategy[runtime.Object]) *kinds.Subresource {
	return &kinds.Subresource{Name: "status", GVK: gvk, Verbs: StatusVerbs(), Strategy: strategy}
}

// UnprintedStatus returns a status subresource that is not served as a Table.
//
// Deprecated: Set Subresource.NoTable.
func UnprintedStatus(gvk schema.GroupVersionKind, strategy *kinds.Strategy[runtime.Object]) *kinds.Subresource {
	s := Status(gvk, strategy)
	s.NoTable = true
	return s
}

// Scale returns the scale subresource of a kind.
//
// Deprecated: Use a kinds.Subresource literal and call kinds.Table.
func Scale(scale *kinds.Scale) *kinds.Subresource {
	s := &kinds.Subresource{Name: "scale", Scale: scale}
	s.Complete(schema.GroupVersionKind{})
	return s
}

// Typed is a strategy for the Go type T.
//
// Deprecated: Use kinds.Strategy[*T] and its Untyped method.
type Typed[T any, P pointer[T]] kinds.Strategy[P]

// Strategy returns the untyped form that the registry holds.
func (t Typed[T, P]) Strategy() *kinds.Strategy[runtime.Object] {
	return kinds.Strategy[P](t).Untyped()
}
