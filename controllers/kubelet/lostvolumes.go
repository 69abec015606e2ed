package kubelet

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/volume"
)

// An engine creates a persistent volume at its first mount, so a missing one is either unused or lost. A warning needs
// evidence that it existed. That is kept in the API, because whatever wipes the engine would also wipe a marker there.

const (
	// annotationCreated holds the handle of a PersistentVolume whose storage has been seen.
	annotationCreated = "kuberow.dev/volume-created"
	reasonVolumeLost  = "VolumeLost"
)

// volumesKey delivers writes that belong to no pod.
var volumesKey = reconcile.Key{Name: "volumes"}

// volumeFinder is a Runtime whose persistent volumes can be removed by others.
type volumeFinder interface {
	HasVolume(ctx context.Context, handle string) (bool, error)
}

// checkClaims runs before a container starts, which would recreate a lost volume. It returns the container's volumes.
func (k *Kubelet) checkClaims(ctx context.Context, w *worker, c ContainerConfig) ([]*corev1.PersistentVolume, error) {
	finder, ok := k.Runtime.(volumeFinder)
	if !ok {
		return nil, nil
	}
	var mounted []*corev1.PersistentVolume
	for _, v := range c.Pod.Spec.Volumes {
		if !slices.ContainsFunc(c.Mounts, func(m Mount) bool { return m.Volume == v.Name && m.Persistent != "" }) {
			continue
		}
		m, pv, err := k.claimedVolume(ctx, c.Pod, &v)
		if isUnreadable(err) {
			return nil, err
		}
		if m.Persistent == "" { // the claim was deleted by force, which does not prevent a restart
			continue
		}
		exists, err := finder.HasVolume(ctx, m.Persistent)
		if err != nil {
			return nil, err
		}
		if !exists && (wasCreated(pv) || slices.Contains(w.earlierMounts, v.Name)) {
			k.event(c.Pod, "", corev1.EventTypeWarning, reasonVolumeLost, lostMessage(pv))
			k.warnClaim(pv)
		}
		mounted = append(mounted, pv)
	}
	return mounted, nil
}

func wasCreated(pv *corev1.PersistentVolume) bool {
	return pv.Annotations[annotationCreated] == pv.Spec.CSI.VolumeHandle
}

// noteEarlierMounts keeps the only evidence for a volume that was last used by a release without annotationCreated.
// It reads the first status that a worker sees, because the next one no longer has the IDs of lost containers.
func (k *Kubelet) noteEarlierMounts(w *worker, pod *corev1.Pod) {
	if _, ok := k.Runtime.(volumeFinder); !ok || w.knownPod() {
		return
	}
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		status := oldContainerStatus(pod, c.Name)
		if status == nil || !strings.HasPrefix(status.ContainerID, k.Runtime.Name()+"://") {
			continue
		}
		for _, m := range c.VolumeMounts {
			w.earlierMounts = append(w.earlierMounts, m.Name)
		}
	}
}

// reviewVolumes covers the claims for which no container is starting.
func (k *Kubelet) reviewVolumes() {
	finder, ok := k.Runtime.(volumeFinder)
	if !ok {
		return
	}
	warn := func(err error) {
		if err != nil && !apierrors.IsNotFound(err) && k.ctx.Err() == nil {
			k.Logger.Warn("kubelet: check persistent volumes", "err", err)
		}
	}
	all, err := k.list(k.ctx, reconcile.PersistentVolumes, "", labels.Everything())
	warn(err)
	for _, pv := range reconcile.Typed[*corev1.PersistentVolume](all) {
		if pv.Spec.CSI != nil && pv.Spec.CSI.Driver == volume.VolumeDriver {
			warn(k.reviewVolume(k.ctx, finder, pv))
		}
	}
}

func (k *Kubelet) reviewVolume(ctx context.Context, finder volumeFinder, pv *corev1.PersistentVolume) error {
	switch exists, err := finder.HasVolume(ctx, pv.Spec.CSI.VolumeHandle); {
	case err != nil:
		return err
	case exists:
		k.markCreated(volumesKey, pv)
		return nil
	case !wasCreated(pv):
		return nil
	}
	// The claim may have been deleted, and its storage with it, since pv was read.
	obj, err := k.get(ctx, reconcile.PersistentVolumes, "", pv.Name)
	if now, ok := obj.(*corev1.PersistentVolume); ok && err == nil && now.Status.Phase == corev1.VolumeBound {
		k.warnClaim(pv)
	}
	return err
}

// markCreated records that a volume's storage exists. If the write fails, the next review repeats it.
func (k *Kubelet) markCreated(key reconcile.Key, pv *corev1.PersistentVolume) {
	k.lostVolumes.Delete(pv.UID)
	if wasCreated(pv) {
		return
	}
	w := reconcile.Mutation(key, reconcile.PersistentVolumes, "", pv, func(now *corev1.PersistentVolume) error {
		metav1.SetMetaDataAnnotation(&now.ObjectMeta, annotationCreated, pv.Spec.CSI.VolumeHandle)
		return nil
	})
	w.Ignore = goneOrOther
	k.queueAsBinder(w)
}

// warnClaim records one event per loss.
func (k *Kubelet) warnClaim(pv *corev1.PersistentVolume) {
	if _, warned := k.lostVolumes.LoadOrStore(pv.UID, true); warned || pv.Spec.ClaimRef == nil {
		return
	}
	claim := *pv.Spec.ClaimRef
	event := reconcile.NewEvent(volumesKey, Name, claim, corev1.EventTypeWarning, reasonVolumeLost, lostMessage(pv))
	k.queueAsBinder(event)
}

func lostMessage(pv *corev1.PersistentVolume) string {
	return fmt.Sprintf("Volume %s was used before, but its data is missing from the container engine, so pods get an "+
		"empty volume. It was removed, as by docker volume prune, or the cluster was forked, restored or moved.",
		pv.Name)
}

// queueAsBinder uses the provisioner's account, because a node may not write to a PersistentVolume.
func (k *Kubelet) queueAsBinder(w reconcile.Write) {
	w.User = reconcile.ServiceAccount("persistent-volume-binder")
	w.Agent = Name
	k.queue(w)
}
