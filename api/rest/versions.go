package rest

import (
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/kinds"
	"kuberow/sqlstore"
)

// The stages of a write all see an object in one version, the working version.
//
// For a built-in kind that is the hub: its conversions lose nothing, so one strategy serves every version. For a
// custom resource it is the version of the request. Each version has its own schema, and a conversion webhook may
// add or drop fields, so the object is converted only as it leaves or enters storage.

// working returns the version in which the op defaults, admits, tracks and validates objects.
func (o *op) working() *kinds.Version {
	if o.Resource.Custom {
		return o.Version
	}
	return o.Resource.Hub
}

// toWorking converts an object that the client sent in version v.
func (o *op) toWorking(v *kinds.Version, obj runtime.Object) (runtime.Object, error) {
	if v.ToHub == nil || o.Resource.Custom {
		return obj, nil
	}
	hub, err := v.ToHub(obj)
	var status apierrors.APIStatus
	if err != nil && !errors.As(err, &status) {
		err = apierrors.NewBadRequest(err.Error())
	}
	return hub, err
}

// storedAsWorking reports whether a row needs no conversion, pruning or defaulting to reach the working version.
func (o *op) storedAsWorking(kv *sqlstore.KV) bool {
	return !o.Resource.Custom || o.encoder().Splices(kv)
}

// fromStorage decodes a row into the working version. The result may be shared, and has no managedFields.
func (o *op) fromStorage(kv *sqlstore.KV) (runtime.Object, error) {
	if o.storedAsWorking(kv) {
		return o.rest.objects.Transient(kv, o.Resource)
	}
	bare := *kv
	bare.ManagedFields = nil
	return o.encoder().Object(&bare)
}

// toStorage converts obj to the storage version, and returns the result with the operation that writes it.
func (o *op) toStorage(obj runtime.Object) (stored runtime.Object, put sqlstore.Op, err error) {
	if convert := o.working().ToHub; convert != nil {
		if obj, err = convert(obj); err != nil {
			return nil, put, err
		}
	}
	put, err = o.rest.put(&o.Context, o.Resource, obj)
	return obj, put, err
}
