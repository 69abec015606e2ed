// What the Go types of devices and counters declare. It is written by hand: the functions of k8s.io/api walk maps in no order,
// and the same slice would be refused with other words each time.
package resource

import (
	"slices"

	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/validate"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"kuberow/api/kinds/common"
)

// declaredSlice does not look at a list that is as it was, nor at a counter set.
func declaredSlice(spec, old *resourcev1.ResourceSliceSpec) field.ErrorList {
	path := field.NewPath("spec")
	var all field.ErrorList
	if !common.Equal(spec.Devices, old.Devices) {
		all = declaredList(spec.Devices, len(spec.Devices), path.Child("devices"), nil, declaredDevice)
	}
	skipped := declared(resourcev1.Validate_ResourceSliceSpec, path, &resourcev1.ResourceSliceSpec{SkipNodeOperations: spec.SkipNodeOperations},
		&resourcev1.ResourceSliceSpec{SkipNodeOperations: old.SkipNodeOperations})
	if common.Equal(spec.SharedCounters, old.SharedCounters) {
		return append(all, skipped...)
	}
	return slices.Concat(all, declaredList(spec.SharedCounters, resourcev1.ResourceSliceMaxCounterSets, path.Child("sharedCounters"),
		func(a, b *resourcev1.CounterSet) bool { return a.Name == b.Name },
		func(c *resourcev1.CounterSet, at *field.Path) field.ErrorList {
			all := declaredCounters("name", c.Name, c.Counters, at)
			for _, name := range sorted(c.Counters) {
				all = append(all, declared(resourcev1.Validate_Counter, at.Child("counters").Key(name), new(c.Counters[name]), nil)...)
			}
			return all
		}), skipped)
}

func declaredDevice(d *resourcev1.Device, path *field.Path) field.ErrorList {
	var all field.ErrorList
	for _, name := range sorted(d.Attributes) {
		a := d.Attributes[name]
		all = append(all, declared(resourcev1.Validate_DeviceAttribute, path.Child("attributes").Key(string(name)), &a, nil)...)
	}
	all = append(all, declaredList(d.ConsumesCounters, resourcev1.ResourceSliceMaxDeviceCounterConsumptionsPerDevice, path.Child("consumesCounters"),
		func(a, b *resourcev1.DeviceCounterConsumption) bool { return a.CounterSet == b.CounterSet },
		func(c *resourcev1.DeviceCounterConsumption, at *field.Path) field.ErrorList {
			all := declaredCounters("counterSet", c.CounterSet, c.Counters, at)
			for _, name := range sorted(c.Counters) {
				all = append(all, declared(resourcev1.Validate_CounterRequirement, at.Child("counters").Key(name), new(c.Counters[name]), nil)...)
			}
			return all
		})...)
	all = append(all, declaredList(d.Taints, len(d.Taints), path.Child("taints"), nil, func(t *resourcev1.DeviceTaint, at *field.Path) field.ErrorList {
		return common.OneOf(t.Effect, at.Child("effect"), resourcev1.DeviceTaintEffectNoExecute, resourcev1.DeviceTaintEffectNoSchedule, resourcev1.DeviceTaintEffectNone)
	})...)
	return append(all, declaredBinding(d.BindingConditions, d.BindingFailureConditions, path)...)
}

func declaredBinding(conditions, failures []string, path *field.Path) field.ErrorList {
	all := common.AtMost(conditions, resourcev1.BindingConditionsMaxSize, path.Child("bindingConditions"))
	return append(all, common.AtMost(failures, resourcev1.BindingFailureConditionsMaxSize, path.Child("bindingFailureConditions"))...)
}

// declaredCounters checks a set of counters that is called name in the field called what.
func declaredCounters[C any](what, name string, counters map[string]C, path *field.Path) field.ErrorList {
	all := common.Wanted(name, path.Child(what), validate.ShortName)
	if len(counters) == 0 {
		return append(all, field.Required(path.Child("counters"), ""))
	}
	for _, c := range sorted(counters) {
		all = append(all, common.Holds(c, path.Child("counters"), validate.ShortName)...)
	}
	return all
}

// declaredList checks the size of a list, and if that is well, that no two items are the same, and then each of them.
func declaredList[T any](list []T, max int, path *field.Path, same func(a, b *T) bool, check func(*T, *field.Path) field.ErrorList) field.ErrorList {
	if len(list) > max {
		return common.AtMost(list, max, path)
	}
	var all field.ErrorList
	if same != nil {
		all = common.Unique(list, path, same)
	}
	return append(all, each(list, max, path, check)...)
}
