package volume

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	volumehelper "k8s.io/component-helpers/storage/volume"

	"kuberow/api/admission"
	"kuberow/controllers/internal/reconcile"
)

// VolumeStock is the volumes that claims may get, sorted once in a step; the volume binder and the scheduler look there. What
// a step gives to one claim is not there for the next: or all of them choose the same volume, and all but one fail.
type VolumeStock struct {
	classes map[string]*storagev1.StorageClass
	free    map[string][]*corev1.PersistentVolume               // by class
	kept    map[types.NamespacedName][]*corev1.PersistentVolume // that name a claim, by it

	view              reconcile.View
	unreadableClasses []*reconcile.Unreadable // each use blocks its own plan, because the stock is shared
}

// NewVolumeStock sorts what there is.
func NewVolumeStock(v reconcile.View) *VolumeStock {
	s := &VolumeStock{classes: map[string]*storagev1.StorageClass{}, free: map[string][]*corev1.PersistentVolume{},
		kept: map[types.NamespacedName][]*corev1.PersistentVolume{}}
	classes, unreadable := reconcile.ListReadable(v, reconcile.StorageClasses, "")
	s.view = v
	s.unreadableClasses = unreadable
	for _, class := range reconcile.Typed[*storagev1.StorageClass](classes) {
		s.classes[class.Name] = class
	}
	// An unreadable volume is not on offer. A claim that is bound to it reads it by name.
	for _, pv := range reconcile.Readable[*corev1.PersistentVolume](v, reconcile.PersistentVolumes, "") {
		if ref := pv.Spec.ClaimRef; ref != nil {
			claim := types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}
			s.kept[claim] = append(s.kept[claim], pv)
		} else {
			class := volumehelper.GetPersistentVolumeClass(pv)
			s.free[class] = append(s.free[class], pv)
		}
	}
	return s
}

// Class is a claim's, nil when it has none or there is none of that name.
func (s *VolumeStock) Class(c *corev1.PersistentVolumeClaim) *storagev1.StorageClass {
	name := volumehelper.GetPersistentVolumeClaimClass(c)
	for _, row := range s.unreadableClasses {
		if row.Name == name {
			reconcile.Block(s.view, row)
		}
	}
	return s.classes[name]
}

// Default is the class of claims that name none, nil when there is none.
func (s *VolumeStock) Default() *storagev1.StorageClass {
	reconcile.Block(s.view, s.unreadableClasses...)
	return admission.DefaultStorageClass(slices.Collect(maps.Values(s.classes)))
}

// Late says that a claim waits for its first pod.
func (s *VolumeStock) Late(c *corev1.PersistentVolumeClaim) bool {
	class := s.Class(c)
	return class != nil && class.VolumeBindingMode != nil && *class.VolumeBindingMode == storagev1.VolumeBindingWaitForFirstConsumer
}

// reserved returns the volumes that name the claim.
func (s *VolumeStock) reserved(c *corev1.PersistentVolumeClaim) (volumes []*corev1.PersistentVolume) {
	for _, pv := range s.kept[types.NamespacedName{Namespace: c.Namespace, Name: c.Name}] {
		if volumehelper.IsVolumeBoundToClaim(pv, c) {
			volumes = append(volumes, pv)
		}
	}
	return volumes
}

// Kept is the first volume that names the claim, nil for none.
func (s *VolumeStock) Kept(c *corev1.PersistentVolumeClaim) *corev1.PersistentVolume {
	if reserved := s.reserved(c); reserved != nil {
		return reserved[0]
	}
	return nil
}

// For gives the volumes that a claim may choose from: those that name it, and the free ones of its class.
func (s *VolumeStock) For(c *corev1.PersistentVolumeClaim) []*corev1.PersistentVolume {
	free := s.free[volumehelper.GetPersistentVolumeClaimClass(c)]
	if reserved := s.reserved(c); reserved != nil {
		return append(reserved, free...)
	}
	return free
}

// Free says that nobody has a volume, nor got it in this step.
func (s *VolumeStock) Free(pv *corev1.PersistentVolume) bool {
	return slices.Contains(s.free[volumehelper.GetPersistentVolumeClass(pv)], pv)
}

// Take gives a volume away.
func (s *VolumeStock) Take(pv *corev1.PersistentVolume) {
	class := volumehelper.GetPersistentVolumeClass(pv)
	s.free[class] = slices.DeleteFunc(s.free[class], func(o *corev1.PersistentVolume) bool { return o == pv })
}
