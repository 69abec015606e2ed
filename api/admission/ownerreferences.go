package admission

// OwnerReferencesPermissionEnforcement: an owner reference can get an object deleted, and blockOwnerDeletion can delay
// the owner's deletion. So a client needs the permissions that would let it do the same directly.

import (
	"fmt"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"kuberow/api/kinds"
	"kuberow/api/traffic"
)

func ownerReferencesPermissionEnforcement(registry *kinds.Registry) Plugin {
	return Plugin{Name: "OwnerReferencesPermissionEnforcement", Validate: func(a *Attributes) error {
		if a.Operation != create && a.Operation != update || a.is("", "pods", "status") {
			return nil
		}
		owners := ownersOf(a.Object)
		old := ownersOf(a.Old)
		if slices.EqualFunc(owners, old, func(x, y metav1.OwnerReference) bool { return reflect.DeepEqual(x, y) }) {
			return nil
		}
		if a.Operation == update {
			err := require(a, "cannot set an ownerRef on a resource you can't delete", authorizer.AttributesRecord{
				Verb: "delete", APIGroup: a.Resource.Group, APIVersion: a.Version.GVK.Version,
				Resource: a.Resource.Name, Subresource: a.Subresource, Namespace: a.Namespace, Name: a.Name,
			})
			if err != nil {
				return err
			}
		}
		for _, owner := range owners {
			blocked := func(o metav1.OwnerReference) bool { return o.UID == owner.UID && blocks(o) }
			if blocks(owner) && !slices.ContainsFunc(old, blocked) {
				if err := mayBlock(a, registry, owner); err != nil {
					return err
				}
			}
		}
		return nil
	}}
}

func ownersOf(obj runtime.Object) []metav1.OwnerReference {
	m, err := meta.Accessor(obj)
	if err != nil {
		return nil
	}
	return m.GetOwnerReferences()
}

func blocks(o metav1.OwnerReference) bool {
	return o.BlockOwnerDeletion != nil && *o.BlockOwnerDeletion
}

// mayBlock requires the permission to update the owner's finalizers.
func mayBlock(a *Attributes, registry *kinds.Registry, owner metav1.OwnerReference) error {
	const denied = "cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on"
	request := authorizer.AttributesRecord{
		Verb: "update", APIGroup: "*", APIVersion: "*", Resource: "*", Subresource: "finalizers", Name: "*",
	}
	anyOwner := authorize(a, denied, request) == nil
	gvk := schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind)
	resource := registry.ForKind(gvk.GroupKind())
	switch {
	case resource != nil && resource.Version(gvk.Version) != nil:
		request.APIGroup = gvk.Group
		request.APIVersion = gvk.Version
		request.Resource = resource.Name
		request.Name = owner.Name
		if resource.Namespaced {
			request.Namespace = a.Namespace
		}
	case !anyOwner: // an administrator may also name a kind that is not served yet
		return forbidden(a, "cannot set blockOwnerDeletion in this case because cannot find RESTMapping for "+
			"APIVersion %s Kind %s: %w", owner.APIVersion, owner.Kind,
			&meta.NoKindMatchError{GroupKind: gvk.GroupKind(), SearchedVersions: []string{gvk.Version}})
	}
	if anyOwner {
		record(a, request, true)
		return nil
	}
	return require(a, denied, request)
}

// require rejects the write with the message denied unless its user is authorized for request.
func require(a *Attributes, denied string, request authorizer.AttributesRecord) error {
	err := authorize(a, denied, request)
	record(a, request, err == nil)
	return err
}

func record(a *Attributes, request authorizer.AttributesRecord, allowed bool) {
	request.User = a.User
	request.ResourceRequest = true
	traffic.From(a.Ctx).Checked(request, allowed)
}

// authorize is require for a probe, which --record-requests does not count as needed.
func authorize(a *Attributes, denied string, request authorizer.AttributesRecord) error {
	access, err := accessOf(a)
	if err != nil {
		return err
	}
	request.User = a.User
	request.ResourceRequest = true
	if decision, reason, err := access.Authorize(a.Ctx, request); decision != authorizer.DecisionAllow {
		return forbidden(a, "%s: %s, %s", denied, reason, fmt.Sprint(err)) // upstream prints a nil error too
	}
	return nil
}
