package resource

import (
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"

	"kuberow/api/kinds"
	"kuberow/api/kinds/common"
	"kuberow/api/traffic"
)

// authorizeStatus checks the permissions that parts of a claim's status need in addition to resourceclaims/status:
// a scheduler's for the allocation, and each driver's for its own devices.
func authorizeStatus(r *kinds.Context, status, old *resourcev1.ResourceClaimStatus) (all field.ErrorList) {
	if !common.Equal(status.Allocation, old.Allocation) || !common.Equal(status.ReservedFor, old.ReservedFor) {
		const what = "status.allocation or status.reservedFor"
		binding := authorizer.AttributesRecord{Subresource: resourcev1.SubresourceBinding}
		if err := authorizeAny(r, binding, r.Verb); err != nil {
			all = append(all, needsPermission("allocation", what, binding.Subresource, r.Verb, err))
		}
	}
	if status.Allocation == nil { // deallocating drops the status of every device
		return all
	}
	verbs := []string{resourcev1.VerbPrefixArbitraryNode + r.Verb}
	if runsOnAllocatedNode(r.User, status.Allocation.NodeSelector) {
		verbs = slices.Insert(verbs, 0, resourcev1.VerbPrefixAssociatedNode+r.Verb)
	}
	changed := driversMissingFrom(status.Devices, old.Devices).Union(driversMissingFrom(old.Devices, status.Devices))
	for _, name := range sets.List(changed) {
		driver := authorizer.AttributesRecord{Subresource: resourcev1.SubresourceDriver, Namespace: r.Namespace, Name: name}
		if err := authorizeAny(r, driver, verbs...); err != nil {
			all = append(all, needsPermission("devices", "status.devices", driver.Subresource, fmt.Sprint(verbs), err))
		}
	}
	return all
}

func needsPermission(child, what, subresource, verb string, cause error) *field.Error {
	return field.Forbidden(field.NewPath("status", child),
		fmt.Sprintf("changing %s requires resource=%q, verb=%q permission: %v", what, "resourceclaims/"+subresource, verb, cause))
}

// authorizeAny returns nil if the user has one of the verbs, and otherwise the reason for denying the first.
func authorizeAny(r *kinds.Context, a authorizer.AttributesRecord, verbs ...string) (denied error) {
	if r.Cluster == nil || r.Cluster.Access == nil {
		return errors.New("no authorizer is configured")
	}
	a.User = r.User
	a.APIGroup = resourcev1.GroupName
	a.APIVersion = resourcev1.SchemeGroupVersion.Version
	a.Resource = "resourceclaims"
	a.ResourceRequest = true
	for _, a.Verb = range verbs {
		decision, reason, err := r.Cluster.Access.Authorize(r.Ctx, a)
		allowed := decision == authorizer.DecisionAllow
		traffic.From(r.Ctx).Checked(a, allowed)
		if allowed {
			return nil
		}
		if err != nil {
			reason = err.Error()
		}
		if denied == nil {
			denied = responsewriters.ForbiddenStatusError(a, reason)
		}
	}
	return denied
}

// driversMissingFrom returns the drivers of the devices that others lacks, or has with another status.
func driversMissingFrom(others, devices []resourcev1.AllocatedDeviceStatus) sets.Set[string] {
	drivers := sets.New[string]()
	for i := range devices {
		isSame := func(other resourcev1.AllocatedDeviceStatus) bool {
			return other.Device == devices[i].Device && common.Equal(other, devices[i])
		}
		if !slices.ContainsFunc(others, isSame) {
			drivers.Insert(devices[i].Driver)
		}
	}
	return drivers
}

// runsOnAllocatedNode reports whether the user is a service account whose token is bound to the one node that the
// selector names.
func runsOnAllocatedNode(u user.Info, selector *corev1.NodeSelector) bool {
	if u == nil {
		return false
	}
	_, _, err := serviceaccount.SplitUsername(u.GetName())
	node := u.GetExtra()[serviceaccount.NodeNameKey]
	only := &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
		MatchFields: []corev1.NodeSelectorRequirement{{Key: "metadata.name", Operator: corev1.NodeSelectorOpIn, Values: node}},
	}}}
	return err == nil && len(node) == 1 && common.Equal(selector, only)
}
