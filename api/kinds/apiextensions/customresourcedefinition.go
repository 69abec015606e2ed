// CustomResourceDefinition: names, versions and schemas of a kind that users
// add. status.storedVersions remembers every version that was ever stored.
package apiextensions

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	v1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/validation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"kuberow/api/kinds"
	"kuberow/api/kinds/common"
)

type definition = v1.CustomResourceDefinition

func definitions() kinds.Behavior {
	main := kinds.Strategy[*definition]{
		Default:     v1.SetObjectDefaults_CustomResourceDefinition,
		ResetFields: []string{"status"},
		PrepareForCreate: func(_ *kinds.Context, obj *definition) {
			obj.Status = v1.CustomResourceDefinitionStatus{}
			obj.Generation = 1
			rememberStored(obj)
		},
		PrepareForUpdate: func(_ *kinds.Context, obj, old *definition) {
			old.Status.DeepCopyInto(&obj.Status)
			common.BumpGeneration(obj, old, !common.Equal(obj.Spec, old.Spec))
			rememberStored(obj)
		},
		Validate: func(r *kinds.Context, obj *definition) field.ErrorList {
			return judge([]*definition{obj}, func(in []*apiextensions.CustomResourceDefinition) field.ErrorList {
				return validation.ValidateCustomResourceDefinition(r.Ctx, in[0])
			})
		},
		ValidateUpdate: func(r *kinds.Context, obj, old *definition) field.ErrorList {
			return judge([]*definition{obj, old}, func(in []*apiextensions.CustomResourceDefinition) field.ErrorList {
				return validation.ValidateCustomResourceDefinitionUpdate(r.Ctx, in[0], in[1])
			})
		},
		Warnings:                  warnings,
		CheckDelete:               terminate,
		ForbidUnconditionalUpdate: true,
		FreeFinalizers:            true, // its own has no path
	}
	status := kinds.Strategy[*definition]{
		ResetFields:      []string{"spec"},
		PrepareForUpdate: func(_ *kinds.Context, obj, old *definition) { obj.Spec = old.Spec },
		ValidateUpdate: func(r *kinds.Context, obj, old *definition) field.ErrorList {
			return judge([]*definition{obj, old}, func(in []*apiextensions.CustomResourceDefinition) field.ErrorList {
				return validation.ValidateUpdateCustomResourceDefinitionStatus(r.Ctx, in[0], in[1])
			})
		},
		ForbidUnconditionalUpdate: true,
		FreeFinalizers:            true, // its own has no path
	}
	return kinds.Behavior{
		Hub:          common.Version[definition, v1.CustomResourceDefinitionList](v1.SchemeGroupVersion),
		Holds:        holds,
		Outline:      outline,
		KeepsEmpties: true,
		Strategy:     main.Untyped(),
		Subresources: []*kinds.Subresource{{Name: "status", NoTable: true, Strategy: status.Untyped()}},
	}
}

// terminate adds to a definition that is deleted what holds it until its objects are gone.
func terminate(c *kinds.Context, d *definition) error {
	if d.DeletionTimestamp != nil {
		return nil
	}
	if !apihelpers.CRDHasFinalizer(d, v1.CustomResourceCleanupFinalizer) {
		d.Finalizers = append(d.Finalizers, v1.CustomResourceCleanupFinalizer)
	}
	SetCondition(d, v1.CustomResourceDefinitionCondition{
		Type: v1.Terminating, Status: v1.ConditionTrue, Reason: "InstanceDeletionPending",
		Message: "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon",
	}, c.Now)
	return nil
}

// holds tells whether a deletion only marks the definition: the first one does.
func holds(obj runtime.Object) bool {
	d := obj.(*definition)
	return d.DeletionTimestamp == nil && apihelpers.CRDHasFinalizer(d, v1.CustomResourceCleanupFinalizer)
}

// outline leaves out the schemas, and the copy of them that kubectl apply keeps: five hundred definitions take 130 MB with
// them, and several times that while they are made. Who serves the custom resources reads the rows.
func outline(obj runtime.Object) runtime.Object {
	d := *obj.(*definition)
	d.Annotations = maps.Clone(d.Annotations)
	delete(d.Annotations, corev1.LastAppliedConfigAnnotation)
	d.Spec.Versions = slices.Clone(d.Spec.Versions)
	for i := range d.Spec.Versions {
		d.Spec.Versions[i].Schema = nil
	}
	return &d
}

// rememberStored: objects of every version that was a storage version may be in the store. Of several the first counts,
// so that validation finds the others unremembered.
func rememberStored(obj *definition) {
	stored := slices.IndexFunc(obj.Spec.Versions, func(v v1.CustomResourceDefinitionVersion) bool { return v.Storage })
	if stored < 0 {
		return
	}
	if name := obj.Spec.Versions[stored].Name; !slices.Contains(obj.Status.StoredVersions, name) {
		obj.Status.StoredVersions = append(obj.Status.StoredVersions, name)
	}
}

// judge converts the definitions to the type that the rules are written over.
func judge(defs []*definition, rules func([]*apiextensions.CustomResourceDefinition) field.ErrorList) field.ErrorList {
	in := make([]*apiextensions.CustomResourceDefinition, len(defs))
	for i, d := range defs {
		var err error
		if in[i], err = internal(d); err != nil {
			return field.ErrorList{field.InternalError(nil, err)}
		}
	}
	return rules(in)
}

func internal(d *definition) (*apiextensions.CustomResourceDefinition, error) {
	out := &apiextensions.CustomResourceDefinition{}
	// The conversion shares memory with its input, and rewrites parts of it.
	err := v1.Convert_v1_CustomResourceDefinition_To_apiextensions_CustomResourceDefinition(d.DeepCopy(), out, nil)
	return out, err
}
