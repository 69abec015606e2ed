// ResourceSlice lists devices of one driver in one pool, on one node or on
// many; drivers write it.
package resource

import (
	"fmt"
	"slices"
	"strings"

	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"kuberow/api/kinds"
	"kuberow/api/kinds/common"
	"kuberow/sqlstore"
)

type slice = resourcev1.ResourceSlice

func resourceSlices() kinds.Behavior {
	return kinds.Behavior{
		Hub:            common.Version[slice, resourcev1.ResourceSliceList](resourcev1.SchemeGroupVersion),
		ReturnsDeleted: true,
		Strategy: kinds.Strategy[*slice]{
			PrepareForCreate: func(r *kinds.Context, obj *slice) {
				obj.Generation = 1
				dropGated(obj)
				stampAll(r, obj)
			},
			PrepareForUpdate: func(r *kinds.Context, obj, old *slice) {
				stampAll(r, obj)
				common.BumpGeneration(obj, old, !common.Equal(obj.Spec, old.Spec))
				dropGated(obj) // after the generation: upstream counts what it then drops
			},
			Validate: func(_ *kinds.Context, obj *slice) field.ErrorList {
				all := validateSlice(&obj.Spec, nil)
				return append(all, declaredSlice(&obj.Spec, &resourcev1.ResourceSliceSpec{})...)
			},
			FreeUpdate: true,
			ValidateUpdate: func(_ *kinds.Context, obj, old *slice) field.ErrorList {
				return append(validateSlice(&obj.Spec, &old.Spec), declaredSlice(&obj.Spec, &old.Spec)...)
			},
			Warnings: func(_ *kinds.Context, obj, _ *slice) []string {
				if obj.Spec.Driver == strings.ToLower(obj.Spec.Driver) {
					return nil
				}
				return []string{fmt.Sprintf("spec.driver: driver names should be lowercase; %q contains uppercase characters", obj.Spec.Driver)}
			},
			Fields:     sliceFields,
			FieldNames: []string{"spec.driver", "spec.nodeName", "spec.pool.name"},
			UnknownField: func(gvk schema.GroupVersionKind, name string) error {
				return fmt.Errorf("field label not supported for %s: %s", gvk, name)
			},
		}.Untyped(),
	}
}

func sliceFields(obj *slice) []sqlstore.Pair {
	return common.Pairs("spec.driver", obj.Spec.Driver, "spec.nodeName", deref(obj.Spec.NodeName), "spec.pool.name", obj.Spec.Pool.Name)
}

func deref(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

func stampAll(r *kinds.Context, obj *slice) {
	for i := range obj.Spec.Devices {
		for j := range obj.Spec.Devices[i].Taints {
			stamp(&obj.Spec.Devices[i].Taints[j], r.Now)
		}
	}
}

func validateSlice(spec, old *resourcev1.ResourceSliceSpec) field.ErrorList {
	path := field.NewPath("spec")
	all := driverName(spec.Driver, path.Child("driver"))
	all = append(all, validatePool(&spec.Pool, path.Child("pool"))...)
	if old != nil {
		all = append(all, common.Immutable(spec.Pool.Name, old.Pool.Name, path.Child("pool", "name"))...)
		all = append(all, common.Immutable(spec.Driver, old.Driver, path.Child("driver"))...)
		all = append(all, common.Immutable(spec.NodeName, old.NodeName, path.Child("nodeName"))...)
	}
	all = append(all, validatePlace(spec, path)...)
	if spec.SharedCounters != nil && spec.Devices != nil {
		all = append(all, field.Invalid(path, "", "only one of `sharedCounters` or `devices` is allowed"))
	}
	changed := old == nil || !common.Equal(spec.Devices, old.Devices)
	if changed {
		all = append(all, validateDevices(spec.Devices, path.Child("devices"))...)
	}
	if changed || !common.Equal(spec.PerDeviceNodeSelection, old.PerDeviceNodeSelection) {
		placed := spec.PerDeviceNodeSelection != nil && *spec.PerDeviceNodeSelection
		for i := range spec.Devices {
			all = append(all, validateDevicePlace(&spec.Devices[i], placed, path.Child("devices").Index(i))...)
		}
	}
	all = append(all, each(spec.SharedCounters, resourcev1.ResourceSliceMaxCounterSets, path.Child("sharedCounters"),
		func(c *resourcev1.CounterSet, at *field.Path) field.ErrorList {
			return common.MaxKeys(c.Counters, resourcev1.ResourceSliceMaxCountersPerCounterSet, at.Child("counters"))
		})...)
	return append(all, validateSkipped(spec.SkipNodeOperations, path.Child("skipNodeOperations"))...)
}

func validateDevices(devices []resourcev1.Device, path *field.Path) field.ErrorList {
	max := resourcev1.ResourceSliceMaxDevices
	if slices.ContainsFunc(devices, usesAdvancedFeatures) {
		max = resourcev1.ResourceSliceMaxDevicesWithAdvancedFeatures
	}
	if len(devices) > max {
		return common.AtMost(devices, max, path)
	}
	return append(each(devices, max, path, validateDevice), duplicates(devices, path, func(d *resourcev1.Device) string { return d.Name })...)
}

func usesAdvancedFeatures(d resourcev1.Device) bool {
	for _, a := range d.Attributes {
		if a.BoolValues != nil || a.IntValues != nil || a.StringValues != nil || a.VersionValues != nil {
			return true
		}
	}
	return len(d.Taints) > 0 || len(d.ConsumesCounters) > 0
}

func validatePool(p *resourcev1.ResourcePool, path *field.Path) field.ErrorList {
	all := poolName(p.Name, path.Child("name"))
	if p.ResourceSliceCount <= 0 {
		all = append(all, field.Invalid(path.Child("resourceSliceCount"), p.ResourceSliceCount, "must be greater than zero"))
	}
	if p.Generation < 0 {
		all = append(all, field.Invalid(path.Child("generation"), p.Generation, "must be greater than or equal to zero"))
	}
	return all
}

// validatePlace: the devices are on one node, on selected ones, on all, or each device says where.
func validatePlace(spec *resourcev1.ResourceSliceSpec, path *field.Path) field.ErrorList {
	p := place{path: path}
	p.nodeName(spec.NodeName, "must be either unset or set to a non-empty string")
	p.nodeSelector(spec.NodeSelector)
	p.flag(spec.AllNodes, "allNodes")
	p.flag(spec.PerDeviceNodeSelection, "perDeviceNodeSelection")
	const one = "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required"
	return p.exactlyOne(one, one+", but multiple fields are set")
}

// dropGated removes what upstream has behind gates that are off.
func dropGated(obj *slice) {
	obj.Spec.PartitionTypeAttribute = nil
	for _, set := range obj.Spec.SharedCounters {
		for name, c := range set.Counters {
			c.ConsumptionPolicy = nil
			set.Counters[name] = c
		}
	}
	for i := range obj.Spec.Devices {
		d := &obj.Spec.Devices[i]
		d.NodeAllocatableResources = nil
		for j := range d.ConsumesCounters {
			consumed := &d.ConsumesCounters[j]
			consumed.CompatibilityGroups = nil
			for name, c := range consumed.Counters {
				c.ValueFrom = nil
				consumed.Counters[name] = c
			}
		}
	}
}

// validateSkipped: a driver that need not prepare a device cannot be asked to unprepare it.
func validateSkipped(ops []resourcev1.SkipNodeOperation, path *field.Path) field.ErrorList {
	if slices.Contains(ops, resourcev1.SkipNodeOperationNodePrepareResources) &&
		!slices.Contains(ops, resourcev1.SkipNodeOperationNodeUnprepareResources) && !slices.Contains(ops, resourcev1.SkipNodeOperationAll) {
		return field.ErrorList{field.Invalid(path, ops, "NodePrepareResources cannot be skipped unless NodeUnprepareResources is also skipped")}
	}
	return nil
}
