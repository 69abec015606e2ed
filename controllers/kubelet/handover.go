package kubelet

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// After a forced deletion or a restore, a pod's containers outlive its API object, so no controller waits for them.
// A replacement that started on their volume now would miss what they are still saving.

const (
	reasonVolumeInUse = "VolumeInUse"
	// maxHandover exceeds the 2 minutes after which a container without a pod spec is killed.
	maxHandover  = 150 * time.Second
	handoverPoll = time.Second
)

// volumeUserLister is a Runtime that knows which pods have a running container on a volume.
type volumeUserLister interface {
	VolumeUsers(ctx context.Context, m Mount) ([]types.UID, error)
}

// awaitsHandover reports whether a container has to wait for one of its claims, and if so schedules the next check.
func (k *Kubelet) awaitsHandover(ctx context.Context, w *worker, pod *corev1.Pod, c specContainer) bool {
	users, err := k.claimUsers(ctx, pod, c)
	if err != nil {
		k.startFailed(ctx, w, pod, c, reasonCreate, err)
		return true
	}
	now := k.Clock.Now()
	wasWaiting := w.reasonOf(c.Name) == reasonVolumeInUse
	var overdue []string
	for _, uid := range users {
		other := k.workerOf(uid)
		if other == nil || other == w || !k.isGone(other) {
			continue
		}
		name := fmt.Sprintf("%s/%s (%s)", other.key.Namespace, other.key.Name, uid)
		if !now.Before(other.handoverDeadline(now)) {
			overdue = append(overdue, name)
			continue
		}
		message := fmt.Sprintf("Waiting up to %s for deleted pod %s to stop using a persistent volume",
			maxHandover, name)
		if !wasWaiting {
			k.event(pod, c.fieldPath(), corev1.EventTypeNormal, reasonVolumeInUse, message)
		}
		w.report(c.Name, reason{reasonVolumeInUse, message})
		w.schedule(now.Add(handoverPoll))
		return true
	}
	for _, name := range overdue {
		k.event(pod, c.fieldPath(), corev1.EventTypeWarning, reasonVolumeInUse,
			fmt.Sprintf("Starting although deleted pod %s still uses a persistent volume after %s", name, maxHandover))
	}
	if wasWaiting {
		w.report(c.Name, reason{})
	}
	return false
}

// claimUsers returns the pods that are running on the volumes of a container's claims.
func (k *Kubelet) claimUsers(ctx context.Context, pod *corev1.Pod, c specContainer) ([]types.UID, error) {
	lister, ok := k.Runtime.(volumeUserLister)
	if !ok {
		return nil, nil
	}
	var all []types.UID
	for _, v := range pod.Spec.Volumes {
		isClaim := v.PersistentVolumeClaim != nil || v.Ephemeral != nil
		mounted := slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == v.Name })
		if !isClaim || !mounted {
			continue
		}
		m, _, err := k.claimedVolume(ctx, pod, &v)
		if isUnreadable(err) {
			return nil, err
		}
		if m.Persistent == "" && m.HostPath == "" { // the claim was deleted by force
			continue
		}
		m.Node = pod.Spec.NodeName
		users, err := lister.VolumeUsers(ctx, m)
		if err != nil {
			return nil, err
		}
		all = append(all, users...)
	}
	slices.Sort(all)
	return slices.Compact(all), nil
}

// handoverDeadline is shared by all that wait for this pod, so the waits of successive containers do not add up.
func (w *worker) handoverDeadline(now time.Time) time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.handoverBy.IsZero() {
		w.handoverBy = now.Add(maxHandover)
	}
	return w.handoverBy
}
