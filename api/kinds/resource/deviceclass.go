// DeviceClass names devices by selectors and adds configuration to every claim
// that uses the class.
package resource

import (
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"kuberow/api/kinds"
	"kuberow/api/kinds/common"
)

func deviceClasses() kinds.Behavior {
	return kinds.Behavior{
		Hub:            common.Version[resourcev1.DeviceClass, resourcev1.DeviceClassList](resourcev1.SchemeGroupVersion),
		ReturnsDeleted: true,
		Strategy: kinds.Strategy[*resourcev1.DeviceClass]{
			Drop:             func(obj *resourcev1.DeviceClass) { obj.Spec.ExtendedResourceRequest = nil },
			PrepareForCreate: func(_ *kinds.Context, obj *resourcev1.DeviceClass) { obj.Generation = 1 },
			PrepareForUpdate: func(_ *kinds.Context, obj, old *resourcev1.DeviceClass) {
				common.BumpGeneration(obj, old, !common.Equal(obj.Spec, old.Spec))
			},
			Validate: func(_ *kinds.Context, obj *resourcev1.DeviceClass) field.ErrorList {
				return validateClass(&obj.Spec, nil)
			},
			FreeUpdate:   true,
			ValidateName: common.NameMade,
			ValidateUpdate: func(_ *kinds.Context, obj, old *resourcev1.DeviceClass) field.ErrorList {
				return validateClass(&obj.Spec, &old.Spec)
			},
		}.Untyped(),
	}
}

// validateClass does not look at a list that is as it was; old is nil on create.
func validateClass(spec, old *resourcev1.DeviceClassSpec) field.ErrorList {
	path := field.NewPath("spec")
	var all field.ErrorList
	if old == nil || !common.Equal(spec.Selectors, old.Selectors) {
		all = each(spec.Selectors, resourcev1.DeviceSelectorsMaxSize, path.Child("selectors"), validateSelector)
	}
	if old == nil || !common.Equal(spec.Config, old.Config) {
		all = append(all, each(spec.Config, resourcev1.DeviceConfigMaxSize, path.Child("config"),
			func(c *resourcev1.DeviceClassConfiguration, at *field.Path) field.ErrorList {
				return validateConfig(&c.DeviceConfiguration, at)
			})...)
	}
	return append(all, declared(resourcev1.Validate_DeviceClassSpec, path, spec, old)...)
}
