package kubelet

import (
	"context"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/controllers/internal/reconcile"
)

// unreadableError is a failed read of an object that may exist. Unlike NotFound, it justifies no default. No change
// to the object need follow it, so the caller has to schedule its own retry.
type unreadableError struct{ error }

func (e unreadableError) Unwrap() error { return e.error }

func isUnreadable(err error) bool { return errors.As(err, new(unreadableError)) }

// get returns an object, a NotFound error or an unreadableError.
func (k *Kubelet) get(ctx context.Context, gr schema.GroupResource, namespace, name string) (runtime.Object, error) {
	var obj runtime.Object
	var err error
	revision, past := ctx.Value(inputRevision{}).(int64)
	if past && (gr == reconcile.ConfigMaps || gr == reconcile.Secrets) {
		obj, err = k.History.GetAt(ctx, gr, namespace, name, revision)
	} else {
		obj, err = k.Reader.Get(ctx, gr, namespace, name)
	}
	if err != nil && !apierrors.IsNotFound(err) {
		return nil, unreadableError{err}
	}
	return obj, err
}

// list returns all matching objects or an unreadableError.
func (k *Kubelet) list(
	ctx context.Context, gr schema.GroupResource, namespace string, selector labels.Selector,
) ([]runtime.Object, error) {
	objects, err := k.Reader.List(ctx, gr, namespace, selector)
	if err != nil {
		return nil, unreadableError{err}
	}
	return objects, nil
}

// readable returns nil for an object that is absent or unreadable. It is for static pods, which run without the API.
func readable[T runtime.Object](v reconcile.View, gr schema.GroupResource, namespace, name string) T {
	obj, _ := reconcile.Lookup(v, gr, namespace, name)
	typed, _ := obj.(T)
	return typed
}
