package kubelet

import (
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/auth"
	"kuberow/internal/base/textmask"
)

// Events and pod status are not encrypted at rest, and their messages may quote a command line, a path or a program's
// output. While Secrets are encrypted, the kubelet hides the values of a pod's Secrets in them.

const (
	hidden         = "(hidden)"
	maxSecretBytes = 64 << 10 // of the values of one pod that are no longer in its Secrets
)

// secretValues remembers the values that each pod's containers started with, because a container keeps its variables
// when their Secret changes.
type secretValues struct {
	mu    sync.Mutex
	byPod map[types.UID][]string // newest first
}

func (s *secretValues) add(pod types.UID, current []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	values := current
	size := 0
	for _, value := range s.byPod[pod] {
		if !slices.Contains(current, value) && size+len(value) <= maxSecretBytes {
			size += len(value)
			values = append(values, value)
		}
	}
	if s.byPod == nil {
		s.byPod = map[types.UID][]string{}
	}
	s.byPod[pod] = values
}

func (s *secretValues) of(pod types.UID) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.byPod[pod]
}

func (s *secretValues) forget(pod types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.byPod, pod)
}

func (k *Kubelet) encrypts() bool { return k.Cluster != nil && k.Cluster.Encryption.Encrypts() }

// readSecrets returns the current values of a pod's Secrets. They are incomplete if one of those is unreadable.
func (k *Kubelet) readSecrets(pod *corev1.Pod) (values []string, complete bool) {
	complete = true
	for _, name := range auth.PodSecrets(pod) {
		secret, err := k.secret(k.ctx, pod.Namespace, name)
		if err != nil {
			complete = complete && !isUnreadable(err)
			continue
		}
		for _, value := range secret.Data {
			values = append(values, string(value))
		}
	}
	slices.Sort(values)
	return slices.Compact(values), complete
}

// rememberSecrets is called when a container gets its variables.
func (k *Kubelet) rememberSecrets(pod *corev1.Pod) {
	if !k.encrypts() {
		return
	}
	if values, _ := k.readSecrets(pod); len(values) > 0 {
		k.secrets.add(pod.UID, values)
	}
}

// withoutSecrets hides the known values in a message of the kubelet.
func (k *Kubelet) withoutSecrets(pod *corev1.Pod, message string) string {
	if message == "" || !k.encrypts() {
		return message
	}
	values, _ := k.readSecrets(pod)
	return hide(message, slices.Concat(values, k.secrets.of(pod.UID)))
}

// outputWithoutSecrets is for text that comes from a container. A container on Docker still has the values of a Secret
// whose key is missing, and then nothing of its output is known to be safe.
func (k *Kubelet) outputWithoutSecrets(pod *corev1.Pod, output string) string {
	if output == "" {
		return ""
	}
	if _, complete := k.readSecrets(pod); !complete {
		return hidden
	}
	return k.withoutSecrets(pod, output)
}

// hide replaces each value, in any spelling. Hiding a text twice changes nothing more.
func hide(text string, values []string) string {
	var known textmask.Matcher
	for _, value := range values {
		for _, part := range textmask.Parts(value) {
			known.AddSecret(part, hidden)
		}
	}
	return known.Hide(text)
}

// hideSecretsInStatus changes the messages in a pod's next status. That may share its states with the stored one, so
// they are copied first.
func (k *Kubelet) hideSecretsInStatus(pod *corev1.Pod, status *corev1.PodStatus) {
	for _, list := range [][]corev1.ContainerStatus{
		status.InitContainerStatuses, status.ContainerStatuses, status.EphemeralContainerStatuses,
	} {
		for i := range list {
			k.hideSecretsInState(pod, list[i].Name, &list[i].State)
			k.hideSecretsInState(pod, list[i].Name, &list[i].LastTerminationState)
		}
	}
}

func (k *Kubelet) hideSecretsInState(pod *corev1.Pod, container string, state *corev1.ContainerState) {
	if state.Waiting != nil && state.Waiting.Message != "" {
		state.Waiting = state.Waiting.DeepCopy()
		state.Waiting.Message = k.withoutSecrets(pod, state.Waiting.Message)
	}
	if state.Terminated == nil || state.Terminated.Message == "" {
		return
	}
	state.Terminated = state.Terminated.DeepCopy()
	// A stored message is final: the values that were hidden in it may be unknown by now.
	if stored := storedMessage(pod, container, state.Terminated.ContainerID); stored != "" {
		state.Terminated.Message = stored
	} else {
		state.Terminated.Message = k.outputWithoutSecrets(pod, state.Terminated.Message)
	}
}

// storedMessage returns the termination message that the pod's status has for one attempt of a container.
func storedMessage(pod *corev1.Pod, container, id string) string {
	status := oldContainerStatus(pod, container)
	if status == nil || id == "" {
		return ""
	}
	for _, state := range []corev1.ContainerState{status.State, status.LastTerminationState} {
		if t := state.Terminated; t != nil && t.ContainerID == id {
			return t.Message
		}
	}
	return ""
}
