package volume

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	volumehelper "k8s.io/component-helpers/storage/volume"

	"kuberow/controllers/internal/reconcile"
)

func claimKey(namespace, name string) reconcile.Key {
	return reconcile.Key{Namespace: namespace, Name: name, Resource: reconcile.PersistentVolumeClaims}
}

func volumeKey(name string) reconcile.Key {
	return reconcile.Key{Name: name, Resource: reconcile.PersistentVolumes}
}

func binderKeysOfClaim(v reconcile.View, c reconcile.Object) []reconcile.Key {
	claim, ok := c.Current().(*corev1.PersistentVolumeClaim)
	if !ok {
		return nil
	}
	keys := []reconcile.Key{claimKey(claim.Namespace, claim.Name)}
	if claim.Spec.VolumeName != "" {
		return append(keys, volumeKey(claim.Spec.VolumeName))
	}
	if c.Now != nil {
		return keys
	}
	for _, obj := range v.List(reconcile.PersistentVolumes, "", nil) { // it went when only its volume knew of it
		if pv, ok := obj.(*corev1.PersistentVolume); ok && volumehelper.IsVolumeBoundToClaim(pv, claim) {
			keys = append(keys, volumeKey(pv.Name))
		}
	}
	return keys
}

// binderKeysOfVolume wakes, beside the volume and its claim, those that wait for one of its class or for it.
func binderKeysOfVolume(v reconcile.View, c reconcile.Object) []reconcile.Key {
	pv, ok := c.Current().(*corev1.PersistentVolume)
	if !ok {
		return nil
	}
	keys := []reconcile.Key{volumeKey(pv.Name)}
	if ref := pv.Spec.ClaimRef; ref != nil {
		keys = append(keys, claimKey(ref.Namespace, ref.Name))
		if prev, ok := c.Prev.(*corev1.PersistentVolume); ok && prev.Spec.ClaimRef != nil { // which may have lost it
			keys = append(keys, claimKey(prev.Spec.ClaimRef.Namespace, prev.Spec.ClaimRef.Name))
		}
		return slices.Compact(keys)
	}
	for _, obj := range v.List(reconcile.PersistentVolumeClaims, "", nil) {
		claim, ok := obj.(*corev1.PersistentVolumeClaim)
		if !ok {
			continue
		}
		waits := claim.Spec.VolumeName == "" && pv.Status.Phase == corev1.VolumeAvailable &&
			volumehelper.GetPersistentVolumeClaimClass(claim) == volumehelper.GetPersistentVolumeClass(pv)
		if waits || claim.Spec.VolumeName == pv.Name {
			keys = append(keys, claimKey(claim.Namespace, claim.Name))
		}
	}
	return keys
}

func binderKeysOfClass(v reconcile.View, c reconcile.Object) []reconcile.Key {
	var keys []reconcile.Key
	for _, claim := range reconcile.Typed[*corev1.PersistentVolumeClaim](v.List(reconcile.PersistentVolumeClaims, "", nil)) {
		class := volumehelper.GetPersistentVolumeClaimClass(claim)
		if claim.Spec.VolumeName == "" && (class == "" || class == reconcile.Meta(c.Current()).GetName()) {
			keys = append(keys, claimKey(claim.Namespace, claim.Name))
		}
	}
	return keys
}
