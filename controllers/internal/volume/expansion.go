package volume

import (
	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/internal/reconcile"
)

// enlarged reports whether a bound claim requests more than it has. Admission has checked that its class allows this.
func enlarged(c *corev1.PersistentVolumeClaim) bool {
	size, known := c.Status.Capacity[corev1.ResourceStorage]
	return known && c.Status.Phase == corev1.ClaimBound && c.Spec.Resources.Requests.Storage().Cmp(size) > 0
}

// expand grows a provisioned volume, then its claim. The volumes are directories, so there is no file system for a
// node to resize. Another driver's volume is left to that driver's resizer.
func expand(s *reconcile.Step, c *corev1.PersistentVolumeClaim) {
	if !enlarged(c) {
		return
	}
	pv := reconcile.Get[*corev1.PersistentVolume](s, reconcile.PersistentVolumes, "", c.Spec.VolumeName)
	if pv == nil || pv.Spec.ClaimRef == nil || pv.Spec.ClaimRef.UID != c.UID {
		return
	}
	s.EventSource("volume_expand", claimKind)
	s.Record(corev1.EventTypeNormal, "ExternalExpanding", "waiting for an external controller to expand this PVC")
	if !madeByUs(pv) {
		return
	}
	size := c.Spec.Resources.Requests.Storage()
	if have := pv.Spec.Capacity.Storage(); have.Cmp(*size) > 0 {
		size = have
	}
	s.EventSource(VolumeDriver, claimKind)
	s.Record(corev1.EventTypeNormal, "Resizing", "External resizer is resizing volume "+pv.Name)
	s.Add(reconcile.Mutation(s.Key, reconcile.PersistentVolumes, "", pv, func(now *corev1.PersistentVolume) error {
		now.Spec.Capacity = corev1.ResourceList{corev1.ResourceStorage: *size}
		return nil
	}))
	s.Add(reconcile.Mutation(s.Key, s.Key.Resource, "status", c, func(now *corev1.PersistentVolumeClaim) error {
		now.Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: *size}
		return nil
	}))
	s.Record(corev1.EventTypeNormal, "VolumeResizeSuccessful", "Resize volume succeeded")
}
