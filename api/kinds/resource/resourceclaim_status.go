// What the status of a ResourceClaim must look like.
package resource

import (
	"slices"

	resourcev1 "k8s.io/api/resource/v1"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"kuberow/api/kinds"
	"kuberow/api/kinds/common"
	"kuberow/api/kinds/core"
)

const (
	maxDeviceConditions = 8
	maxDeviceData       = 10 * 1024

	maxAllocationConfig = 2 * resourcev1.DeviceConfigMaxSize // a class and the claim may each bring a full list
)

func validateClaimStatus(r *kinds.Context, obj, old *resourcev1.ResourceClaim) field.ErrorList {
	path, status := field.NewPath("status"), &obj.Status
	all := append(adminOnlyStatus(r, obj, old), authorizeStatus(r, status, &old.Status)...)
	all = append(all, each(status.ReservedFor, resourcev1.ResourceClaimReservedForMaxSize, path.Child("reservedFor"), validateConsumer)...)
	devices := allocated(status.Allocation)
	all = append(all, each(status.Devices, len(status.Devices), path.Child("devices"),
		func(d *resourcev1.AllocatedDeviceStatus, at *field.Path) field.ErrorList {
			return validateDeviceStatus(d, devices, at)
		})...)
	all = append(all, validateReserved(obj, old, path.Child("reservedFor"))...)
	if a := status.Allocation; a != nil && old.Status.Allocation == nil {
		at := path.Child("allocation")
		all = append(all, validateAllocation(&a.Devices, namesOf(&obj.Spec.Devices), at.Child("devices"))...)
		if a.NodeSelector != nil {
			all = append(all, core.ValidateNodeSelector(a.NodeSelector, at.Child("nodeSelector"))...)
		}
	}
	late := declared(resourcev1.Validate_ResourceClaimStatus, path, status, &old.Status)
	return append(kinds.Uncovered(r.Ctx, all, late), late...)
}

func validateConsumer(c *resourcev1.ResourceClaimConsumerReference, path *field.Path) field.ErrorList {
	var all field.ErrorList
	for _, f := range []struct{ name, value string }{{"resource", c.Resource}, {"name", c.Name}, {"uid", string(c.UID)}} {
		if f.value == "" {
			all = append(all, field.Required(path.Child(f.name), ""))
		}
	}
	return all
}

func validateReserved(obj, old *resourcev1.ResourceClaim, path *field.Path) field.ErrorList {
	if len(obj.Status.ReservedFor) == 0 {
		return nil
	}
	if obj.Status.Allocation == nil {
		return field.ErrorList{field.Forbidden(path, "may not be specified when `allocated` is not set")}
	}
	if obj.DeletionTimestamp == nil {
		return nil
	}
	for _, c := range obj.Status.ReservedFor {
		if !slices.Contains(old.Status.ReservedFor, c) {
			return field.ErrorList{field.Forbidden(path, "new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set")}
		}
	}
	return nil
}

func validateAllocation(a *resourcev1.DeviceAllocationResult, names requestNames, path *field.Path) field.ErrorList {
	all := each(a.Results, resourcev1.AllocationResultsMaxSize, path.Child("results"),
		func(r *resourcev1.DeviceRequestAllocationResult, at *field.Path) field.ErrorList {
			all := names.validate(r.Request, at.Child("request"))
			all = append(all, common.DNSLabel(r.Device, at.Child("device"))...)
			all = append(all, validateBinding(r.BindingConditions, r.BindingFailureConditions, at)...)
			all = append(all, each(r.Tolerations, len(r.Tolerations), at.Child("tolerations"), validateToleration)...)
			all = append(all, validateSkipped(r.SkipNodeOperations, at.Child("skipNodeOperations"))...)
			return append(all, validateCapacityNames(r.ConsumedCapacity, at.Child("consumedCapacity"))...)
		})
	return append(all, each(a.Config, maxAllocationConfig, path.Child("config"),
		func(c *resourcev1.DeviceAllocationConfiguration, at *field.Path) field.ErrorList {
			return append(names.validateAll(c.Requests, at.Child("requests")), validateConfig(&c.DeviceConfiguration, at)...)
		})...)
}

func validateDeviceStatus(d *resourcev1.AllocatedDeviceStatus, devices map[sharedDevice]bool, path *field.Path) field.ErrorList {
	all := driverName(d.Driver, path.Child("driver"))
	all = append(all, poolName(d.Pool, path.Child("pool"))...)
	all = append(all, common.DNSLabel(d.Device, path.Child("device"))...)
	if !devices[statusDevice(d)] {
		all = append(all, field.Invalid(path, statusDevice(d), "must be an allocated device in the claim"))
	}
	if n := len(d.Conditions); n > maxDeviceConditions {
		all = append(all, field.TooMany(path.Child("conditions"), n, maxDeviceConditions))
	}
	all = append(all, metavalidation.ValidateConditions(d.Conditions, path.Child("conditions"))...)
	if d.Data != nil && len(d.Data.Raw) > 0 {
		all = append(all, jsonObject(*d.Data, maxDeviceData, path.Child("data"))...)
	}
	return append(all, validateNetwork(d.NetworkData, path.Child("networkData"))...)
}

func validateNetwork(n *resourcev1.NetworkDeviceData, path *field.Path) field.ErrorList {
	if n == nil {
		return nil
	}
	return each(n.IPs, resourcev1.NetworkDeviceDataMaxIPs, path.Child("ips"),
		func(ip *string, at *field.Path) field.ErrorList { return validation.IsValidInterfaceAddress(at, *ip) })
}
