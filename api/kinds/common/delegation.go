package common

import (
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// The annotations with which a parent controller delegates a workload's scheduling. Upstream validates them even while
// gang scheduling is off.
const (
	workloadName      = "scheduling.k8s.io/workload-name"
	groupTemplateName = "scheduling.k8s.io/group-template-name"
	// ParentPodGroup may be set only when a Job is created.
	ParentPodGroup = "scheduling.k8s.io/parent-compositepodgroup"
)

// Delegation requires both of the annotations if one is set. path leads to the annotations' metadata.
func Delegation(annotations map[string]string, path *field.Path) (all field.ErrorList) {
	_, hasWorkload := annotations[workloadName]
	_, hasTemplate := annotations[groupTemplateName]
	for _, key := range []string{workloadName, groupTemplateName} {
		if (hasWorkload || hasTemplate) && annotations[key] == "" {
			all = append(all, field.Required(path.Child("annotations").Key(key),
				"must be set to a non-empty value when "+workloadName+" or "+groupTemplateName+" is set"))
		}
	}
	return all
}

// SameDelegation refuses to add, change or remove those annotations, or any of the others.
func SameDelegation(annotations, old map[string]string, others ...string) (all field.ErrorList) {
	for _, key := range append([]string{workloadName, groupTemplateName}, others...) {
		value, has := annotations[key]
		if was, had := old[key]; has != had || value != was {
			all = append(all, field.Invalid(field.NewPath("metadata", "annotations").Key(key), value, "field is immutable"))
		}
	}
	return all
}
