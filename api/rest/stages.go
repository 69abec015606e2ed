package rest

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"kuberow/api/kinds"
	"kuberow/api/simulate"
)

// The stages of a write, one method each, in the order in which a write
// passes them. A stage either lets the object on or ends the request.

// defaults fills in what the client left out.
func (o *op) defaults(obj runtime.Object) {
	if v := o.Version; v != nil && v.Default != nil {
		v.Default(obj)
		return
	}
	if s := o.Resource.Strategy; s != nil && s.Default != nil {
		s.Default(obj)
	}
}

// prepareCreate runs a new object through its strategy.
func (o *op) prepareCreate(obj runtime.Object) error {
	s := o.strategy
	if s.Drop != nil {
		s.Drop(obj)
	}
	if s.PrepareForCreate != nil {
		s.PrepareForCreate(&o.Context, obj)
	}
	if s.BeginCreate != nil {
		if err := s.BeginCreate(&o.Context, obj); err != nil {
			return err
		}
	}
	m, err := meta.Accessor(obj)
	if err != nil {
		return fmt.Errorf("create %s: %w", o.Resource.Name, err)
	}
	errs := o.kindMeta(m)
	if s.Validate != nil {
		errs = append(errs, s.Validate(&o.Context, obj)...)
	}
	if len(errs) == 0 {
		errs = o.anyMeta(m)
	}
	if err := o.invalid(m.GetName(), o.withDeclared(errs, m, nil)); err != nil {
		return err
	}
	if s.Warnings != nil {
		o.warnAll(s.Warnings(&o.Context, obj, nil))
	}
	o.warnStray(m.GetAnnotations(), nil)
	if s.Canonicalize != nil {
		s.Canonicalize(obj)
	}
	return nil
}

// validateUpdate runs the strategy's rules, apart from the ratcheted ones if the stored object breaks one already.
func (o *op) validateUpdate(obj, old runtime.Object) field.ErrorList {
	ratcheted := func(err *field.Error) bool { return err.Origin == kinds.Ratcheted }
	errs := o.strategy.ValidateUpdate(&o.Context, obj, old)
	if slices.ContainsFunc(errs, ratcheted) && slices.ContainsFunc(o.strategy.ValidateUpdate(&o.Context, old, old), ratcheted) {
		return slices.DeleteFunc(errs, ratcheted)
	}
	return errs
}

// prepareUpdate runs a changed object through its strategy. What a client may
// never change about metadata is put back first.
func (o *op) prepareUpdate(obj, old runtime.Object) error {
	m, err := meta.Accessor(obj)
	if err != nil {
		return fmt.Errorf("update %s: %w", o.Resource.Name, err)
	}
	before, err := meta.Accessor(old)
	if err != nil {
		return fmt.Errorf("update %s: %w", o.Resource.Name, err)
	}
	m.SetGeneration(before.GetGeneration())
	s := o.strategy
	if s.Drop != nil {
		s.Drop(obj)
	}
	if s.PrepareForUpdate != nil {
		s.PrepareForUpdate(&o.Context, obj, old)
	}
	keepSystemMeta(m, before)
	if s.BeginUpdate != nil {
		if err := s.BeginUpdate(&o.Context, obj, old); err != nil {
			return err
		}
	}
	errs := append(o.anyMeta(m), validation.ValidateObjectMetaAccessorUpdate(m, before, metadata)...)
	errs = append(errs, o.updatedMeta(m)...)
	if s.ValidateUpdate != nil {
		errs = append(errs, o.validateUpdate(obj, old)...)
	}
	if err := o.invalid(m.GetName(), o.withDeclared(errs, m, before)); err != nil {
		return err
	}
	if s.Warnings != nil {
		o.warnAll(s.Warnings(&o.Context, obj, old))
	}
	o.warnStray(m.GetAnnotations(), before.GetAnnotations())
	if s.Canonicalize != nil {
		s.Canonicalize(obj)
	}
	return nil
}

// warnStray tells who scripts pods by the annotations of their Deployment that nobody reads them there.
func (o *op) warnStray(now, before map[string]string) {
	if r := o.Resource.Name; r == "pods" || r == "nodes" || maps.Equal(now, before) {
		return // what these have is read, and their kinds check it
	}
	for _, key := range slices.Sorted(maps.Keys(now)) {
		if strings.HasPrefix(key, simulate.Prefix) {
			o.Warn(fmt.Sprintf("metadata.annotations[%s]: has no effect on this object; "+
				"set it on a pod or a pod template (spec.template.metadata.annotations)", key))
		}
	}
}

// keepSystemMeta carries over what only the server sets.
func keepSystemMeta(m, before metav1.Object) {
	if m.GetUID() == "" {
		m.SetUID(before.GetUID())
	}
	if t := before.GetCreationTimestamp(); !t.IsZero() {
		m.SetCreationTimestamp(t)
	}
	if t := before.GetDeletionTimestamp(); !t.IsZero() {
		m.SetDeletionTimestamp(t)
	}
	if g := before.GetDeletionGracePeriodSeconds(); g != nil && m.GetDeletionGracePeriodSeconds() == nil {
		m.SetDeletionGracePeriodSeconds(g)
	}
}

// systemMeta gives a new object what the server decides: uid, creationTimestamp, a generated name.
func (o *op) systemMeta(m metav1.Object) {
	m.SetCreationTimestamp(metav1.NewTime(o.Now))
	m.SetUID(o.UID())
	if m.GetName() == "" && m.GetGenerateName() != "" {
		m.SetName(generatedName(m.GetGenerateName(), o.Random))
	}
	if m.GetName() != "" {
		o.Name = m.GetName()
	}
}

// wipeSystemMeta drops what a client may not say about a new object.
func wipeSystemMeta(m metav1.Object) {
	m.SetCreationTimestamp(metav1.Time{})
	m.SetDeletionTimestamp(nil)
	m.SetDeletionGracePeriodSeconds(nil)
	m.SetUID(types.UID(""))
	m.SetSelfLink("")
}

// generatedName cuts the prefix so that the five characters fit into a label.
func generatedName(prefix string, random func(int) string) string {
	const suffix = 5
	if most := 63 - suffix; len(prefix) > most {
		prefix = prefix[:most]
	}
	return prefix + random(suffix)
}

// checkNamespace makes the object's namespace that of the request, or refuses.
func (o *op) checkNamespace(m metav1.Object) error {
	want := o.Namespace
	if !o.Resource.Namespaced {
		want = ""
	}
	switch ns := m.GetNamespace(); {
	case ns == want:
		return nil
	case ns == "":
		m.SetNamespace(want)
		return nil
	case want == "" && !o.Resource.Namespaced:
		// Real Kubernetes forgets a namespace on a cluster-scoped object.
		m.SetNamespace("")
		return nil
	}
	return apierrors.NewBadRequest("the namespace of the provided object does not match the namespace sent on the request")
}

// checkIdentity checks the object's namespace and name against the URL, and returns its metadata.
func (o *op) checkIdentity(obj runtime.Object) (metav1.Object, error) {
	m, err := meta.Accessor(obj)
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", o.Verb, o.Resource.Name, err)
	}
	if err := o.checkNamespace(m); err != nil {
		return nil, err
	}
	return m, o.checkName(m)
}

// checkName refuses an object whose name is not the URL's.
func (o *op) checkName(m metav1.Object) error {
	if m.GetName() == "" {
		return apierrors.NewBadRequest(fmt.Sprintf("the name of the object (%s based on URL) was undeterminable: name must be provided", o.Name))
	}
	if m.GetName() != o.Name {
		return apierrors.NewBadRequest(fmt.Sprintf("the name of the object (%s) does not match the name on the URL (%s)", m.GetName(), o.Name))
	}
	return nil
}

// dedupeOwners drops owner references that are there twice, with a warning.
func (o *op) dedupeOwners(m metav1.Object, afterAdmission bool) {
	refs := m.GetOwnerReferences()
	if len(refs) < 2 {
		return
	}
	var kept []metav1.OwnerReference
	var dropped []string
	seen := make(map[[6]any]bool, len(refs)) // a client may send thousands
	for _, ref := range refs {
		r := [6]any{ref.APIVersion, ref.Kind, ref.Name, ref.UID, pointed(ref.Controller), pointed(ref.BlockOwnerDeletion)}
		if seen[r] {
			dropped = append(dropped, string(ref.UID))
			continue
		}
		seen[r] = true
		kept = append(kept, ref)
	}
	if len(dropped) == 0 {
		return
	}
	format := ".metadata.ownerReferences contains duplicate entries; API server dedups owner references in 1.20+, and may reject such requests as early as 1.24; please fix your requests; duplicate UID(s) observed: %v"
	if afterAdmission {
		format = ".metadata.ownerReferences contains duplicate entries after mutating admission happens; API server dedups owner references in 1.20+, and may reject such requests as early as 1.24; please fix your requests; duplicate UID(s) observed: %v"
	}
	o.Warn(fmt.Sprintf(format, strings.Join(dropped, ", ")))
	m.SetOwnerReferences(kept)
}

// pointed makes optional values comparable.
func pointed(b *bool) any {
	if b == nil {
		return nil
	}
	return *b
}

func (o *op) warnAll(texts []string) {
	for _, t := range texts {
		o.Warn(t)
	}
}
