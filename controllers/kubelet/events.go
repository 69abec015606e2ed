package kubelet

import (
	"sync"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/internal/reconcile"
)

// Events that the kubelet tells: they wait here until the next Step hands them
// to the runner's recorder. Workers tell while they work, so a pod's key is woken.

// told keeps what has been told; mu guards it.
type told struct {
	mu     sync.Mutex
	writes []reconcile.Write
}

// event tells something about a pod, or about a container when field is its path.
func (k *Kubelet) event(pod *corev1.Pod, field, kind, why, message string) {
	if kind == corev1.EventTypeWarning {
		message = k.withoutSecrets(pod, message)
	}
	key := reconcile.Key{Namespace: pod.Namespace, Name: pod.Name}
	w := reconcile.NewEvent(key, Name, corev1.ObjectReference{
		APIVersion: "v1", Kind: "Pod", Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID,
		ResourceVersion: pod.ResourceVersion, FieldPath: field,
	}, kind, why, message)
	w.User, w.Agent, w.Event.Host = reconcile.NodeUser(pod.Spec.NodeName), Name, pod.Spec.NodeName
	k.journal(pod.Spec.NodeName, "%q pod=\"%s/%s\" %s: %s", why, pod.Namespace, pod.Name,
		map[string]string{corev1.EventTypeNormal: "message", corev1.EventTypeWarning: "error"}[kind], message)
	k.queue(w)
}

// queue keeps a write for the next Step.
func (k *Kubelet) queue(w reconcile.Write) {
	k.told.mu.Lock()
	first := len(k.told.writes) == 0
	k.told.writes = append(k.told.writes, w)
	k.told.mu.Unlock()
	if first {
		k.driver.wake(w.Key)
	}
}

// take gives what has been told since the last take.
func (t *told) take() []reconcile.Write {
	t.mu.Lock()
	defer t.mu.Unlock()
	out := t.writes
	t.writes = nil
	return out
}
