package server

import (
	"context"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/authorization/authorizer"
)

// lateAPI is the API for those who are made before it and asked after it: webhooks and policies.
type lateAPI struct{ c *Cluster }

// Get implements kinds.Reader.
func (l lateAPI) Get(ctx context.Context, gr schema.GroupResource, namespace, name string) (runtime.Object, error) {
	return l.c.api.Reader().Get(ctx, gr, namespace, name)
}

// List implements kinds.Reader.
func (l lateAPI) List(ctx context.Context, gr schema.GroupResource, namespace string, s labels.Selector) ([]runtime.Object, error) {
	return l.c.api.Reader().List(ctx, gr, namespace, s)
}

// Authorize implements authorizer.UnconditionalAuthorizer.
func (l lateAPI) Authorize(ctx context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
	return l.c.api.Authorizer.Authorize(ctx, a)
}

func (l lateAPI) types(gvk schema.GroupVersionKind) managedfields.TypeConverter {
	return l.c.api.SchemaOf(gvk)
}
