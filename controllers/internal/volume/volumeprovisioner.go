package volume

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	volumehelper "k8s.io/component-helpers/storage/volume"
	"k8s.io/utils/ptr"

	"kuberow/controllers/internal/reconcile"
)

// The volume provisioner makes volumes for the claims that ask for one of its own, and removes them when they are
// released. It does what the external provisioner of a CSI driver does, and stands outside of the volume binder as that one: the
// binder names it on a claim (volume.kubernetes.io/storage-provisioner), it answers with a PersistentVolume. The
// runtime makes the storage itself when a pod mounts it. Keys: a claim; a volume; Key{} at the start.
//
// A new cluster gets a default class, as kind's and minikube's have one. It comes together with the driver's CSIDriver, and only
// then: a user who deletes or changes the class finds it as she left it.

const (
	// VolumeDriver is the CSI driver that the provisioner's volumes name.
	VolumeDriver = "volume.kuberow.dev"
	// defaultClass is its name in kind and minikube too: examples may say it.
	defaultClass = "standard"
)

// RemoveVolume removes the storage of a volume, if there is any.
type RemoveVolume func(handle string) error

// LocalProvisioners are the defaults of kind and k3s, minikube, Docker Desktop and MicroK8s, which courses name in
// their classes. They cannot run in simulated pods.
var LocalProvisioners = []string{
	"rancher.io/local-path", minikubeProvisioner, "docker.io/hostpath", "microk8s.io/hostpath",
}

const minikubeProvisioner = "k8s.io/minikube-hostpath"

// provisioner lists the names that the controller answers to.
type provisioner []string

// VolumeProvisioner is the controller; remove is nil when pods are simulated. It also serves the classes of the
// provisioners in standsFor.
func VolumeProvisioner(remove RemoveVolume, standsFor ...string) reconcile.Controller {
	p := append(provisioner{VolumeDriver}, standsFor...)
	return reconcile.Controller{
		Name: "volume-provisioner-controller", Account: "persistent-volume-binder", Manager: "volume-provisioner",
		Every: time.Hour,
		Keys: reconcile.Watches{
			reconcile.PersistentVolumeClaims: func(_ reconcile.View, c reconcile.Object) []reconcile.Key {
				if claim, ok := c.Now.(*corev1.PersistentVolumeClaim); ok && (p.asksUs(claim) || enlarged(claim)) {
					return []reconcile.Key{claimKey(claim.Namespace, claim.Name)}
				}
				return nil
			},
			reconcile.PersistentVolumes: func(_ reconcile.View, c reconcile.Object) []reconcile.Key {
				if pv, ok := c.Now.(*corev1.PersistentVolume); ok && madeByUs(pv) {
					return []reconcile.Key{volumeKey(pv.Name)}
				}
				return nil
			},
		},
		Step: reconcile.EachKey(func(s *reconcile.Step) {
			switch s.Key.Resource {
			case reconcile.PersistentVolumeClaims:
				reconcile.With(s, s.Key.Resource, p.provision)
				reconcile.With(s, s.Key.Resource, expand)
			case reconcile.PersistentVolumes:
				reconcile.With(s, s.Key.Resource, func(s *reconcile.Step, pv *corev1.PersistentVolume) {
					if madeByUs(pv) {
						s.EventSource(VolumeDriver, volumeKind)
						s.Add(retire(s, pv, remove)...)
					}
				})
			default:
				s.Add(introduce(s, s.Key)...)
			}
		}),
	}
}

// asksUs says that a claim waits for a volume of this provisioner.
func (p provisioner) asksUs(c *corev1.PersistentVolumeClaim) bool {
	return slices.Contains(p, c.Annotations[claimProvisioner]) && c.Spec.VolumeName == "" && c.DeletionTimestamp == nil
}

func madeByUs(pv *corev1.PersistentVolume) bool {
	return pv.Annotations[volumehelper.AnnDynamicallyProvisioned] == VolumeDriver && pv.Spec.CSI != nil
}

// provision makes a claim's volume. All nodes of a cluster share one machine, so any of them reaches it.
func (p provisioner) provision(s *reconcile.Step, c *corev1.PersistentVolumeClaim) {
	if !p.asksUs(c) {
		return
	}
	s.EventSource(VolumeDriver, claimKind)
	name := volumehelper.GetPersistentVolumeClaimClass(c)
	class := reconcile.Get[*storagev1.StorageClass](s, reconcile.StorageClasses, "", name)
	if class == nil || !slices.Contains(p, class.Provisioner) {
		return // the binder tells
	}
	if what := unprovidable(&c.Spec, class.Provisioner); what != "" {
		message := fmt.Sprintf("failed to provision volume with StorageClass %q: %s", name, what)
		s.Record(corev1.EventTypeWarning, "ProvisioningFailed", message)
		return
	}
	volume := "pvc-" + string(c.UID)
	if s.Get(reconcile.PersistentVolumes, "", volume) != nil {
		return // to be bound
	}
	ref := reconcile.Reference(c, claimKind)
	w := reconcile.Creation(s.Key, reconcile.PersistentVolumes, &corev1.PersistentVolume{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "PersistentVolume"},
		ObjectMeta: metav1.ObjectMeta{Name: volume, Finalizers: []string{volumehelper.PVDeletionProtectionFinalizer},
			Annotations: map[string]string{volumehelper.AnnDynamicallyProvisioned: VolumeDriver}},
		Spec: corev1.PersistentVolumeSpec{
			Capacity:    corev1.ResourceList{corev1.ResourceStorage: c.Spec.Resources.Requests[corev1.ResourceStorage]},
			AccessModes: c.Spec.AccessModes, VolumeMode: c.Spec.VolumeMode, MountOptions: class.MountOptions, ClaimRef: &ref, StorageClassName: name,
			PersistentVolumeReclaimPolicy: ptr.Deref(class.ReclaimPolicy, corev1.PersistentVolumeReclaimDelete),
			PersistentVolumeSource: corev1.PersistentVolumeSource{
				CSI: &corev1.CSIPersistentVolumeSource{Driver: VolumeDriver, VolumeHandle: volume}},
		},
	})
	w.Ignore = reconcile.There
	begins := fmt.Sprintf("External provisioner is provisioning volume for claim %q", c.Namespace+"/"+c.Name)
	s.Record(corev1.EventTypeNormal, "Provisioning", begins)
	s.Add(w)
	s.Record(corev1.EventTypeNormal, "ProvisioningSucceeded", "Successfully provisioned volume "+volume)
}

// unprovidable names what a claim asks for that no volume of ours has.
func unprovidable(s *corev1.PersistentVolumeClaimSpec, provisioner string) string {
	switch {
	case s.VolumeMode != nil && *s.VolumeMode == corev1.PersistentVolumeBlock:
		return "raw block volumes are not supported"
	case s.Selector != nil && provisioner != minikubeProvisioner: // which ignores it
		return "claim Selector is not supported"
	case s.DataSource != nil || s.DataSourceRef != nil:
		return "data sources are not supported"
	}
	return ""
}

// retire removes a volume that nobody claims any more, and its storage with it unless the policy is Retain. The finalizer keeps
// the object until the storage is gone.
func retire(s *reconcile.Step, pv *corev1.PersistentVolume, remove RemoveVolume) []reconcile.Write {
	deletes := pv.Spec.PersistentVolumeReclaimPolicy == corev1.PersistentVolumeReclaimDelete
	if pv.DeletionTimestamp == nil {
		if deletes && pv.Status.Phase == corev1.VolumeReleased {
			return []reconcile.Write{reconcile.Deletion(s.Key, reconcile.PersistentVolumes, pv)}
		}
		return nil
	}
	if slices.Contains(pv.Finalizers, volumeFinalizer) || !slices.Contains(pv.Finalizers, volumehelper.PVDeletionProtectionFinalizer) {
		return nil // still bound; or done
	}
	w := reconcile.Mutation(s.Key, reconcile.PersistentVolumes, "", pv, func(now *corev1.PersistentVolume) error {
		if deletes && remove != nil {
			if err := remove(pv.Spec.CSI.VolumeHandle); err != nil {
				return fmt.Errorf("remove volume %s: %w", pv.Name, err)
			}
		}
		now.Finalizers = slices.DeleteFunc(now.Finalizers, func(f string) bool { return f == volumehelper.PVDeletionProtectionFinalizer })
		return nil
	})
	w.Ignore = reconcile.Gone
	w.OnFailure(s.Event(corev1.EventTypeWarning, "VolumeFailedDelete", ""))
	return []reconcile.Write{w}
}

// introduce makes the default class and the driver's CSIDriver, in this order: once the second is there, the first was too.
func introduce(v reconcile.View, k reconcile.Key) []reconcile.Write {
	if v.Get(reconcile.CSIDrivers, "", VolumeDriver) != nil {
		return nil
	}
	class := &storagev1.StorageClass{
		TypeMeta: metav1.TypeMeta{APIVersion: "storage.k8s.io/v1", Kind: "StorageClass"},
		ObjectMeta: metav1.ObjectMeta{Name: defaultClass,
			Annotations: map[string]string{"storageclass.kubernetes.io/is-default-class": "true"}},
		Provisioner: VolumeDriver, ReclaimPolicy: ptr.To(corev1.PersistentVolumeReclaimDelete),
		VolumeBindingMode: ptr.To(storagev1.VolumeBindingWaitForFirstConsumer),
	}
	driver := &storagev1.CSIDriver{
		TypeMeta:   metav1.TypeMeta{APIVersion: "storage.k8s.io/v1", Kind: "CSIDriver"},
		ObjectMeta: metav1.ObjectMeta{Name: VolumeDriver},
		Spec:       storagev1.CSIDriverSpec{AttachRequired: ptr.To(false)},
	}
	writes := []reconcile.Write{reconcile.Creation(k, reconcile.StorageClasses, class),
		reconcile.Creation(k, reconcile.CSIDrivers, driver)}
	for i := range writes {
		writes[i].User, writes[i].Ignore = reconcile.UserOf(&reconcile.Controller{User: reconcile.ServerUser}),
			reconcile.There
	}
	return writes
}
