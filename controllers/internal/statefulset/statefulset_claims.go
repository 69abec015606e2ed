package statefulset

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// The claims of a StatefulSet's pods: TEMPLATE-SET-ORDINAL. They outlive their pods; whether they outlive the set, or
// their ordinal, is said by who owns them (persistentVolumeClaimRetentionPolicy).

// setsForClaim wakes the set whose claim changed. Its name tells which: TEMPLATE-SET-ORDINAL, though each part may hold dashes.
func setsForClaim(v reconcile.View, c reconcile.Object) []reconcile.Key {
	claim := reconcile.Meta(c.Current())
	// Upstream does not watch claims, so one that a user has detached survives a deletion that follows.
	if c.Prev != nil && c.Now != nil && len(claim.GetOwnerReferences()) == 0 && claim.GetDeletionTimestamp() == nil {
		return nil
	}
	name := claim.GetName()
	name = name[:max(0, strings.LastIndexByte(name, '-'))]
	var keys []reconcile.Key
	for i := range name {
		if name[i] != '-' {
			continue
		}
		s := reconcile.Get[*appsv1.StatefulSet](v, reconcile.StatefulSets, claim.GetNamespace(), name[i+1:])
		if s != nil && slices.ContainsFunc(s.Spec.VolumeClaimTemplates, func(t corev1.PersistentVolumeClaim) bool { return t.Name == name[:i] }) {
			keys = append(keys, reconcile.NameKey(s))
		}
	}
	return keys
}

// claimName names the claim of a template for an ordinal.
func claimName(s *appsv1.StatefulSet, template string, n int) string {
	return fmt.Sprintf("%s-%s-%d", template, s.Name, n)
}

// mountClaims gives a pod its claims, in place of the template's volumes of the same names.
func mountClaims(s *appsv1.StatefulSet, p *corev1.Pod, n int) {
	var volumes []corev1.Volume
	mine := map[string]bool{}
	for _, t := range s.Spec.VolumeClaimTemplates {
		mine[t.Name] = true
		volumes = append(volumes, corev1.Volume{Name: t.Name, VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claimName(s, t.Name, n)}}})
	}
	for _, v := range p.Spec.Volumes {
		if !mine[v.Name] {
			volumes = append(volumes, v)
		}
	}
	p.Spec.Volumes = volumes
}

// unmountedClaim returns the name of a claim that the pod should mount and does not, or "" if there is none.
func (s *setStep) unmountedClaim(p *corev1.Pod) string {
	for _, t := range s.set.Spec.VolumeClaimTemplates {
		name := claimName(s.set, t.Name, ordinal(s.set, p.Name))
		if !slices.ContainsFunc(p.Spec.Volumes, func(v corev1.Volume) bool {
			return v.Name == t.Name && v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == name
		}) {
			return name
		}
	}
	return ""
}

// createClaims creates the claims that a pod lacks. A terminating claim is an error, and blocks the set.
func (s *setStep) createClaims(p *corev1.Pod) (err error) {
	for i := range s.set.Spec.VolumeClaimTemplates {
		t := &s.set.Spec.VolumeClaimTemplates[i]
		name := claimName(s.set, t.Name, ordinal(s.set, p.Name))
		have := reconcile.Get[*corev1.PersistentVolumeClaim](s, reconcile.PersistentVolumeClaims, s.set.Namespace, name)
		if have != nil && have.DeletionTimestamp != nil {
			err = fmt.Errorf("pvc %s is being deleted", name)
			s.blocked = true
		}
		if have == nil {
			s.createClaim(t, name, p)
		}
	}
	return err
}

// createClaim makes one.
func (s *setStep) createClaim(t *corev1.PersistentVolumeClaim, name string, p *corev1.Pod) {
	claim := t.DeepCopy()
	claim.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "PersistentVolumeClaim"}
	claim.Name, claim.Namespace = name, s.set.Namespace
	if claim.Labels == nil {
		claim.Labels = map[string]string{}
	}
	maps.Copy(claim.Labels, s.set.Spec.Selector.MatchLabels)
	if p.UID != "" || !s.nameTaken(s.place(p)) { // the policy does not cover a pod outside the set
		claim.OwnerReferences = s.claimOwners(claim, p)
	}
	w := reconcile.Creation(s.Key, reconcile.PersistentVolumeClaims, claim)
	w.OnSuccess(s.Event(corev1.EventTypeNormal, "SuccessfulCreate",
		fmt.Sprintf("Create Claim %s Pod %s in StatefulSet %s success", name, p.Name, s.set.Name)))
	failed := fmt.Sprintf("Create Claim %s for Pod %s in StatefulSet %s failed error: ", name, p.Name, s.set.Name)
	w.OnFailure(s.Event(corev1.EventTypeWarning, "FailedCreate", failed), s.truth...)
	s.Add(w)
}

// retention is the policy: whether claims go with the set, and with their ordinal.
func (s *setStep) retention() (deleted, scaled bool) {
	p := s.set.Spec.PersistentVolumeClaimRetentionPolicy
	if p == nil {
		return false, false
	}
	return p.WhenDeleted == appsv1.DeletePersistentVolumeClaimRetentionPolicyType, p.WhenScaled == appsv1.DeletePersistentVolumeClaimRetentionPolicyType
}

// claimOwners returns the references that a claim should have. The policy does not apply to a claim that has another
// controller, or that an earlier set or pod of the same name has left to the garbage collector.
func (s *setStep) claimOwners(claim *corev1.PersistentVolumeClaim, p *corev1.Pod) []metav1.OwnerReference {
	deleted, scaled := s.retention()
	refs := reconcile.WithoutOwner(reconcile.WithoutOwner(claim.OwnerReferences, s.set.UID), p.UID)
	for _, ref := range refs {
		earlier := ref.Kind == workload.StatefulSetKind.Kind && ref.Name == s.set.Name ||
			ref.Kind == workload.PodKind.Kind && ref.Name == p.Name
		if earlier || ref.Controller != nil && *ref.Controller {
			return refs
		}
	}
	n := ordinal(s.set, p.Name) - first(s.set)
	switch beyond := n < 0 || n >= int(*s.set.Spec.Replicas); {
	case scaled && beyond && p.UID != "":
		return append(refs, reconcile.ControllerRef(p, workload.PodKind))
	case deleted && !(scaled && beyond):
		return append(refs, reconcile.ControllerRef(s.set, workload.StatefulSetKind))
	}
	return refs
}

// ownClaims brings the owners of a pod's claims in line with the policy, and reports whether any changed.
func (s *setStep) ownClaims(p *corev1.Pod) (changed bool) {
	for _, t := range s.set.Spec.VolumeClaimTemplates {
		claim := reconcile.Get[*corev1.PersistentVolumeClaim](s, reconcile.PersistentVolumeClaims,
			s.set.Namespace, claimName(s.set, t.Name, ordinal(s.set, p.Name)))
		if claim == nil {
			continue
		}
		refs := s.claimOwners(claim, p)
		if len(refs)+len(claim.OwnerReferences) == 0 || equality.Semantic.DeepEqual(refs, claim.OwnerReferences) {
			continue
		}
		s.Add(reconcile.Mutation(s.Key, reconcile.PersistentVolumeClaims, "", claim,
			func(now *corev1.PersistentVolumeClaim) error {
				now.OwnerReferences = refs
				return nil
			}))
		changed = true
	}
	return changed
}

// claimsStale says that a claim still belongs to the pod of the same name before this one, and goes with it.
func (s *setStep) claimsStale(p *corev1.Pod) bool {
	if _, scaled := s.retention(); !scaled {
		return false
	}
	for _, t := range s.set.Spec.VolumeClaimTemplates {
		claim := reconcile.Get[*corev1.PersistentVolumeClaim](s, reconcile.PersistentVolumeClaims, s.set.Namespace, claimName(s.set, t.Name, ordinal(s.set, p.Name)))
		if claim == nil {
			continue
		}
		for _, ref := range claim.OwnerReferences {
			if ref.Kind == workload.PodKind.Kind && ref.Name == p.Name {
				return true
			}
		}
	}
	return false
}
