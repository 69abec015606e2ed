// Package volume implements the controllers that provision, bind and protect persistent volumes.
package volume

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	volumehelper "k8s.io/component-helpers/storage/volume"
	"k8s.io/utils/ptr"

	"kuberow/controllers/internal/reconcile"
)

// The volume binder gives claims the volumes that exist. Keys: a claim, a volume. Woken by both and by storage classes.
//
// A binding is two references, written in this order: volume to claim (spec.claimRef), then claim to volume
// (spec.volumeName). Whoever finds only the first goes on from there. When there is no volume, the claim is told who makes one:
// the provisioner of its class (volumeprovisioner.go is kuberow's own). A claim without a class gets the default one.

const (
	bindCompleted    = volumehelper.AnnBindCompleted
	boundByBinder    = volumehelper.AnnBoundByController
	volumeComponent  = "persistentvolume-controller"
	inTreePrefix     = "kubernetes.io/"
	claimProvisioner = "volume.kubernetes.io/storage-provisioner"
	oldProvisioner   = "volume.beta.kubernetes.io/storage-provisioner"
)

var (
	claimKind  = corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim")
	volumeKind = corev1.SchemeGroupVersion.WithKind("PersistentVolume")
	// deletablePath is what the hostPath plugin of kube-controller-manager deletes.
	deletablePath = regexp.MustCompile("/tmp/.+")
)

// VolumeBinder is persistentvolume-binder-controller.
func VolumeBinder() reconcile.Controller {
	return reconcile.Controller{
		Name: "persistentvolume-binder-controller", Account: "persistent-volume-binder",
		Keys: reconcile.Watches{reconcile.PersistentVolumeClaims: binderKeysOfClaim,
			reconcile.PersistentVolumes: binderKeysOfVolume, reconcile.StorageClasses: binderKeysOfClass},
		Step: func(v reconcile.View, keys []reconcile.Key) reconcile.Outcome {
			stock := sync.OnceValue(func() *VolumeStock { return NewVolumeStock(v) }) // most steps need none
			return reconcile.EachKey(func(s *reconcile.Step) {
				b := &binder{Step: s, stock: stock}
				if s.Key.Resource == reconcile.PersistentVolumes {
					reconcile.With(s, reconcile.PersistentVolumes, b.volume)
				} else {
					reconcile.With(s, reconcile.PersistentVolumeClaims, b.claim)
				}
			})(v, keys)
		},
	}
}

// binder is one step of one key.
type binder struct {
	*reconcile.Step
	stock func() *VolumeStock
}

// claim brings a claim forward.
func (b *binder) claim(s *reconcile.Step, c *corev1.PersistentVolumeClaim) {
	s.EventSource(volumeComponent, claimKind)
	_, done := c.Annotations[bindCompleted]
	if c.Spec.VolumeName == "" {
		if done {
			b.lose(c, "ClaimLost", "Bound claim has lost reference to PersistentVolume. Data on the volume is lost!")
		} else {
			b.search(c)
		}
		return
	}
	pv := reconcile.Get[*corev1.PersistentVolume](b, reconcile.PersistentVolumes, "", c.Spec.VolumeName)
	switch {
	case pv == nil && done:
		b.lose(c, "ClaimLost", "Bound claim has lost its PersistentVolume. Data on the volume is lost!")
	case pv == nil:
		b.claimStatus(c, corev1.ClaimPending, nil)
	case done && (pv.Spec.ClaimRef == nil || pv.Spec.ClaimRef.UID == c.UID):
		b.bind(pv, c)
	case done:
		b.lose(c, "ClaimMisbound", "Two claims are bound to the same volume, this one is bound incorrectly")
	case b.stock().Free(pv):
		if why := unfit(pv, c); why != "" {
			b.Record(corev1.EventTypeWarning, "VolumeMismatch", fmt.Sprintf("Cannot bind to requested volume %q: %s", pv.Name, why))
			b.claimStatus(c, corev1.ClaimPending, nil)
			return
		}
		b.bind(pv, c)
	case volumehelper.IsVolumeBoundToClaim(pv, c):
		b.bind(pv, c)
	default:
		b.Record(corev1.EventTypeWarning, "FailedBinding", fmt.Sprintf("volume %q already bound to a different claim.", pv.Name))
		b.claimStatus(c, corev1.ClaimPending, nil)
	}
}

// volume brings a volume forward.
func (b *binder) volume(s *reconcile.Step, pv *corev1.PersistentVolume) {
	s.EventSource(volumeComponent, volumeKind)
	ref := pv.Spec.ClaimRef
	if ref == nil || ref.UID == "" {
		b.phase(pv, corev1.VolumeAvailable, "")
		return
	}
	c := reconcile.Get[*corev1.PersistentVolumeClaim](b, reconcile.PersistentVolumeClaims, ref.Namespace, ref.Name)
	switch {
	case c == nil || c.UID != ref.UID:
		b.reclaim(pv)
	case c.Spec.VolumeName == pv.Name:
		b.phase(pv, corev1.VolumeBound, "")
	case c.Spec.VolumeName == "": // the claim's step completes the binding
	case metav1.HasAnnotation(pv.ObjectMeta, volumehelper.AnnDynamicallyProvisioned) &&
		pv.Spec.PersistentVolumeReclaimPolicy == corev1.PersistentVolumeReclaimDelete:
		b.reclaim(pv) // the claim found another volume while this one was provisioned
	default:
		b.unbind(pv)
	}
}

// unfit says why a claim cannot have the volume that it names.
func unfit(pv *corev1.PersistentVolume, c *corev1.PersistentVolumeClaim) string {
	want, have := c.Spec.Resources.Requests[corev1.ResourceStorage], pv.Spec.Capacity[corev1.ResourceStorage]
	switch {
	case pv.DeletionTimestamp != nil:
		return fmt.Sprintf("the volume is marked for deletion %q", pv.Name)
	case have.Value() < want.Value():
		return "requested PV is too small"
	case volumehelper.GetPersistentVolumeClass(pv) != volumehelper.GetPersistentVolumeClaimClass(c):
		return "storageClassName does not match"
	case ptr.Deref(pv.Spec.VolumeAttributesClassName, "") != ptr.Deref(c.Spec.VolumeAttributesClassName, ""):
		return "volumeAttributesClassName does not match"
	case volumehelper.CheckVolumeModeMismatches(&c.Spec, &pv.Spec):
		return "incompatible volumeMode"
	case !volumehelper.CheckAccessModes(c, pv):
		return "incompatible accessMode"
	}
	return ""
}

// bestMatch tries the volumes with the fewest access modes first, so that those that can be shared stay available.
// Among those, it returns the one that is reserved for the claim, or else the smallest that fits.
func bestMatch(c *corev1.PersistentVolumeClaim, stock *VolumeStock) (*corev1.PersistentVolume, error) {
	byModes := map[int][]*corev1.PersistentVolume{}
	for _, pv := range stock.For(c) {
		if volumehelper.CheckAccessModes(c, pv) {
			n := len(pv.Spec.AccessModes)
			byModes[n] = append(byModes[n], pv)
		}
	}
	for _, n := range slices.Sorted(maps.Keys(byModes)) {
		pv, err := volumehelper.FindMatchingVolume(c, byModes[n], nil, nil, stock.Late(c), true)
		if pv != nil || err != nil {
			return pv, err
		}
	}
	return nil, nil
}

// search binds a claim to an existing volume, or requests a new one.
func (b *binder) search(c *corev1.PersistentVolumeClaim) {
	stock, name := b.stock(), volumehelper.GetPersistentVolumeClaimClass(c)
	class, delay := stock.Class(c), stock.Late(c)
	pv, err := bestMatch(c, stock)
	if err == nil && pv != nil {
		b.bind(pv, c)
		return
	}
	if usual := stock.Default(); usual != nil && !volumehelper.PersistentVolumeClaimHasClass(c) {
		b.Add(reconcile.Mutation(b.Key, reconcile.PersistentVolumeClaims, "", c,
			func(now *corev1.PersistentVolumeClaim) error {
				if !volumehelper.PersistentVolumeClaimHasClass(now) {
					now.Spec.StorageClassName = &usual.Name
				}
				return nil
			}))
		return // the rest when this is seen
	}
	switch {
	case err != nil:
		b.Record(corev1.EventTypeWarning, "FailedBinding", err.Error())
	case delay && !volumehelper.IsDelayBindingProvisioning(c):
		b.Record(corev1.EventTypeNormal, "WaitForFirstConsumer", "waiting for first consumer to be created before binding")
	case name == "":
		b.Record(corev1.EventTypeNormal, "FailedBinding", "no persistent volumes available for this claim and no storage class is set")
	case class == nil:
		b.Record(corev1.EventTypeWarning, "ProvisioningFailed", apierrors.NewNotFound(schema.GroupResource{Group: reconcile.StorageClasses.Group, Resource: "storageclass"}, name).Error())
	case strings.HasPrefix(class.Provisioner, inTreePrefix):
		b.Record(corev1.EventTypeWarning, "ProvisioningFailed", "no volume plugin matched name: "+class.Provisioner)
	default:
		b.askProvisioner(c, class.Provisioner)
	}
	b.claimStatus(c, corev1.ClaimPending, nil)
}

// askProvisioner names the program that shall make a volume; it watches for that.
func (b *binder) askProvisioner(c *corev1.PersistentVolumeClaim, name string) {
	if c.Annotations[claimProvisioner] != name {
		b.Add(reconcile.Mutation(b.Key, reconcile.PersistentVolumeClaims, "", c, func(now *corev1.PersistentVolumeClaim) error {
			metav1.SetMetaDataAnnotation(&now.ObjectMeta, claimProvisioner, name)
			metav1.SetMetaDataAnnotation(&now.ObjectMeta, oldProvisioner, name)
			return nil
		}))
	}
	b.Record(corev1.EventTypeNormal, "ExternalProvisioning", fmt.Sprintf("Waiting for a volume to be created either by the external provisioner '%s' "+
		"or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered.", name))
}

// lose marks a claim whose volume is not there any more.
func (b *binder) lose(c *corev1.PersistentVolumeClaim, reason, message string) {
	if c.Status.Phase != corev1.ClaimLost {
		b.claimStatus(c, corev1.ClaimLost, nil)
		b.Record(corev1.EventTypeWarning, reason, message)
	}
}

// bind does of the four writes of a binding those that are missing. Another claim may have taken the volume meanwhile:
// then the first fails, and the claim looks again.
func (b *binder) bind(pv *corev1.PersistentVolume, c *corev1.PersistentVolumeClaim) {
	if pv.Spec.ClaimRef == nil {
		b.stock().Take(pv)
	}
	reserved := volumehelper.IsVolumeBoundToClaim(pv, c)
	if !reserved || pv.Spec.ClaimRef.UID != c.UID {
		ref := reconcile.Reference(c, claimKind)
		b.Add(reconcile.Mutation(b.Key, reconcile.PersistentVolumes, "", pv, func(now *corev1.PersistentVolume) error {
			if now.Spec.ClaimRef != nil && !volumehelper.IsVolumeBoundToClaim(now, c) {
				return reconcile.Conflict(reconcile.PersistentVolumes, pv.Name, "the volume is bound to another claim")
			}
			now.Spec.ClaimRef = &ref
			if !reserved {
				metav1.SetMetaDataAnnotation(&now.ObjectMeta, boundByBinder, "yes")
			}
			return nil
		}))
	}
	b.phase(pv, corev1.VolumeBound, "")
	_, done := c.Annotations[bindCompleted]
	if c.Spec.VolumeName != pv.Name || !done {
		b.Add(reconcile.Mutation(b.Key, reconcile.PersistentVolumeClaims, "", c, func(now *corev1.PersistentVolumeClaim) error {
			if now.Spec.VolumeName != pv.Name {
				now.Spec.VolumeName = pv.Name
				metav1.SetMetaDataAnnotation(&now.ObjectMeta, boundByBinder, "yes")
			}
			metav1.SetMetaDataAnnotation(&now.ObjectMeta, bindCompleted, "yes")
			return nil
		}))
		for _, other := range b.stock().reserved(c) {
			if other.Name != pv.Name {
				b.For(volumeKey(other.Name)).RequeueAt(b.Now()) // to release it
			}
		}
	}
	b.claimStatus(c, corev1.ClaimBound, pv)
}

// claimStatus stores a claim's phase and what its volume offers.
func (b *binder) claimStatus(c *corev1.PersistentVolumeClaim, phase corev1.PersistentVolumeClaimPhase, pv *corev1.PersistentVolume) {
	change := func(s *corev1.PersistentVolumeClaimStatus) {
		was := s.Phase
		s.Phase = phase
		if pv == nil {
			s.AccessModes, s.Capacity, s.CurrentVolumeAttributesClassName = nil, nil, nil
			return
		}
		s.AccessModes = pv.Spec.AccessModes
		if was != phase {
			s.Capacity, s.CurrentVolumeAttributesClassName = pv.Spec.Capacity.DeepCopy(), pv.Spec.VolumeAttributesClassName
		}
	}
	status := c.Status.DeepCopy()
	if change(status); equality.Semantic.DeepEqual(*status, c.Status) {
		return
	}
	b.Add(reconcile.Mutation(b.Key, reconcile.PersistentVolumeClaims, "status", c,
		func(now *corev1.PersistentVolumeClaim) error {
			change(&now.Status)
			return nil
		}))
}

// phase stores a volume's phase, and says whether it is new.
func (b *binder) phase(pv *corev1.PersistentVolume, phase corev1.PersistentVolumePhase, message string) bool {
	if pv.Status.Phase == phase {
		return false
	}
	now := metav1.NewTime(b.Now())
	w := reconcile.Mutation(b.Key, reconcile.PersistentVolumes, "status", pv, func(pv *corev1.PersistentVolume) error {
		if pv.Status.Phase != phase {
			pv.Status.LastPhaseTransitionTime = &now
		}
		pv.Status.Phase, pv.Status.Message = phase, message
		return nil
	})
	w.Ignore = reconcile.Gone
	b.Add(w)
	return true
}

// unbind lets go of a claim that went elsewhere.
func (b *binder) unbind(pv *corev1.PersistentVolume) {
	b.Add(reconcile.Mutation(b.Key, reconcile.PersistentVolumes, "", pv, func(now *corev1.PersistentVolume) error {
		if _, ours := now.Annotations[boundByBinder]; !ours && now.Spec.ClaimRef != nil {
			now.Spec.ClaimRef.UID = "" // the user reserved it; that stays
			return nil
		}
		now.Spec.ClaimRef = nil
		delete(now.Annotations, boundByBinder)
		return nil
	}))
	b.phase(pv, corev1.VolumeAvailable, "")
}

// reclaim does what the volume's policy says when its claim is gone. Deleting a hostPath volume deletes the object only:
// the directory is on a node, which may be a container or simulated, and not the server's to remove.
func (b *binder) reclaim(pv *corev1.PersistentVolume) {
	if pv.Status.Phase != corev1.VolumeReleased && pv.Status.Phase != corev1.VolumeFailed {
		b.phase(pv, corev1.VolumeReleased, "")
		return // the rest when this is seen
	}
	fail := func(reason, message string) {
		if b.phase(pv, corev1.VolumeFailed, message) {
			b.Record(corev1.EventTypeWarning, reason, message)
		}
	}
	switch provisioner := pv.Annotations[volumehelper.AnnDynamicallyProvisioned]; pv.Spec.PersistentVolumeReclaimPolicy {
	case corev1.PersistentVolumeReclaimRecycle:
		fail("VolumeFailedRecycle", "No recycler plugin found for the volume!")
	case corev1.PersistentVolumeReclaimDelete:
		switch {
		case pv.DeletionTimestamp != nil, provisioner != "" && !strings.HasPrefix(provisioner, inTreePrefix), pv.Spec.CSI != nil:
			// who provisioned it deletes it
		case pv.Spec.HostPath == nil:
			fail("VolumeFailedDelete", fmt.Sprintf("error getting deleter volume plugin for volume %q: no deletable volume plugin matched", pv.Name))
		case !deletablePath.MatchString(pv.Spec.HostPath.Path):
			fail("VolumeFailedDelete", "host_path deleter only supports /tmp/.+ but received provided "+pv.Spec.HostPath.Path)
		default:
			b.Add(reconcile.Deletion(b.Key, reconcile.PersistentVolumes, pv))
		}
	}
}
