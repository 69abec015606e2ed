package kubelet

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"

	"kuberow/api/auth"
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
	if kind == corev1.EventTypeWarning && k.Cluster != nil && k.Cluster.Encryption.Encrypts() {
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
	k.told.mu.Lock()
	first := len(k.told.writes) == 0
	k.told.writes = append(k.told.writes, w)
	k.told.mu.Unlock()
	if first {
		k.driver.wake(key)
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

// withoutSecrets hides the values of the pod's Secrets in a message, which may quote a command line or a probe's
// output. Events are not encrypted at rest.
func (k *Kubelet) withoutSecrets(pod *corev1.Pod, message string) string {
	const shortest = 4 // a shorter value would match ordinary words
	var values []string
	for _, name := range auth.PodSecrets(pod) {
		if secret, err := k.secret(k.ctx, pod.Namespace, name); err == nil {
			for _, value := range secret.Data {
				if text := strings.TrimSpace(string(value)); len(text) >= shortest {
					values = append(values, text)
				}
			}
		}
	}
	// Longest first, because one value may contain another.
	slices.SortFunc(values, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	for _, value := range values {
		message = strings.ReplaceAll(message, value, "(hidden)")
	}
	return message
}
