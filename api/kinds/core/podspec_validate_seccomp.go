package core

import (
	"path"
	"slices"
	"strings"

	"github.com/distribution/reference"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"kuberow/api/kinds/common"
)

// seccompOCI has upstream's declared rules for a profile from a registry. They run although that type is refused.
func seccompOCI(p *corev1.SeccompProfile, at *field.Path) field.ErrorList {
	all := unionMember(p.OCI != nil, p.Type, corev1.SeccompProfileTypeOCI, at)
	if p.OCI == nil {
		return all
	}
	all = append(all, pinnedReference(p.OCI.Ref, at.Child("ref"))...)
	base := p.OCI.BaseProfile
	if base == nil {
		return all
	}
	at = at.Child("baseProfile")
	local := at.Child("localhostProfile")
	all = append(all, unionMember(base.LocalhostProfile != nil, base.Type, corev1.SecurityProfileOCIBaseTypeLocalhost, local)...)
	all = append(all, common.OneOf(base.Type, at.Child("type"),
		corev1.SecurityProfileOCIBaseTypeLocalhost, corev1.SecurityProfileOCIBaseTypeRuntimeDefault)...)
	switch name := base.LocalhostProfile; {
	case name == nil:
	case *name == "":
		all = append(all, field.Required(local, "must not be empty"))
	case path.IsAbs(*name):
		all = append(all, field.Invalid(local, *name, "must be a relative path"))
	case slices.Contains(strings.Split(*name, "/"), ".."):
		all = append(all, field.Invalid(local, *name, "must not contain '..'"))
	}
	return all
}

// unionMember requires a field to be set exactly when the type selects it.
func unionMember[T ~string](set bool, chosen, own T, at *field.Path) field.ErrorList {
	when := "specified when `type` is \"" + string(own) + `"`
	switch {
	case set && chosen != own:
		return field.ErrorList{field.Invalid(at, "", "may only be "+when)}
	case !set && chosen == own:
		return field.ErrorList{field.Invalid(at, "", "must be "+when)}
	}
	return nil
}

func pinnedReference(ref string, at *field.Path) field.ErrorList {
	const form = "(<registry>/<repository>@<algorithm>:<digest>)"
	if ref == "" {
		return field.ErrorList{field.Required(at, "")}
	}
	named, err := reference.ParseNamed(ref)
	if err != nil {
		return field.ErrorList{field.Invalid(at, ref, "must be a digest-pinned reference in canonical form "+form+": "+err.Error())}
	}
	if _, tagged := named.(reference.Tagged); tagged {
		return field.ErrorList{field.Invalid(at, ref, "must not contain a tag")}
	}
	if _, pinned := named.(reference.Digested); !pinned {
		return field.ErrorList{field.Invalid(at, ref, "must be pinned by digest "+form)}
	}
	return nil
}
