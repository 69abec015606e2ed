package kubelet

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// evictionInterval is how often an emptyDir with a sizeLimit is measured, as upstream.
const evictionInterval = 10 * time.Second

// exceedsSizeLimit marks a pod as evicted if an emptyDir has outgrown its sizeLimit. Volumes in memory are not
// measured, because their file system enforces the limit.
func (k *Kubelet) exceedsSizeLimit(ctx context.Context, w *worker) bool {
	meter, ok := k.Runtime.(VolumeMeter)
	if !ok {
		return false
	}
	pod, volumes := w.volumesToMeasure(k.Clock.Now())
	for _, v := range volumes {
		used, err := meter.VolumeUsage(ctx, w.uid, v.Name)
		if err != nil && ctx.Err() == nil {
			k.event(pod, "", corev1.EventTypeWarning, "SizeLimitNotEnforced",
				fmt.Sprintf("Cannot measure EmptyDir volume %q: %v", v.Name, err))
		}
		if err != nil || used <= v.EmptyDir.SizeLimit.Value() {
			continue
		}
		limit := *v.EmptyDir.SizeLimit // String caches its result, and the pod is shared
		message := fmt.Sprintf("Usage of EmptyDir volume %q exceeds the limit %q. ", v.Name, limit.String())
		k.event(pod, "", corev1.EventTypeWarning, reasonEvicted, message)
		w.mu.Lock()
		w.evict = &reason{reasonEvicted, message}
		w.mu.Unlock()
		return true
	}
	return false
}

const reasonEvicted = "Evicted"

// volumesToMeasure returns the volumes whose measurement is due, and schedules the next one.
func (w *worker) volumesToMeasure(now time.Time) (pod *corev1.Pod, volumes []corev1.Volume) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, v := range w.pod.Spec.Volumes {
		e := v.EmptyDir
		if e != nil && e.Medium != corev1.StorageMediumMemory && e.SizeLimit != nil && !e.SizeLimit.IsZero() {
			volumes = append(volumes, v)
		}
	}
	if len(volumes) == 0 {
		return nil, nil
	}
	due := !now.Before(w.measureAt)
	if due {
		w.measureAt = now.Add(evictionInterval)
	}
	w.again(w.measureAt)
	if !due || len(w.sandbox.running()) == 0 {
		return nil, nil
	}
	return w.pod, volumes
}
