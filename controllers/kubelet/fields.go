package kubelet

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	nodev1 "k8s.io/api/node/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"kuberow/controllers/podsupport"
)

// The kubelet enforces the table in podsupport at the three points where upstream's refuses a pod: admission, the
// creation of the sandbox, and the creation of each container.

// abilityReporter is a Runtime whose abilities depend on its engine.
type abilityReporter interface {
	// MissingAbilities must not block. Once Events has succeeded, only abilities of the network may be unknown.
	MissingAbilities() podsupport.Gaps
	// OnAbilityChange sets the function to call when that result changes.
	OnAbilityChange(func())
}

func (k blocking) support() podsupport.Runtime {
	if reporter, ok := k.Runtime.(abilityReporter); ok {
		return podsupport.Docker(reporter.MissingAbilities())
	}
	return podsupport.Docker(nil)
}

// support checks nothing if pods are kept Ready, because that mode asks for assumed results.
func (k *polled) support() podsupport.Runtime {
	if k.sim.KeepsReady() {
		return podsupport.Runtime{}
	}
	return podsupport.Simulated()
}

func (blocking) keepsReady() bool  { return false }
func (k *polled) keepsReady() bool { return k.sim.KeepsReady() }

// rejectionDelay slows the rejection of a pod that has a controller. The controller replaces a failed pod at once, and
// unlike upstream's, it has no client rate limit that would keep this loop from filling the database.
const rejectionDelay = 10 * time.Second

// admitFields reports whether a pod may go on. It fails a new pod that has a rejection.
func (k *Kubelet) admitFields(ctx context.Context, w *worker) bool {
	w.mu.Lock()
	pod := w.pod
	fresh := w.sandbox == nil && w.volumes == nil
	w.mu.Unlock()
	if !fresh || pod.Status.Phase == corev1.PodRunning {
		return true
	}
	found := k.rejection(pod)
	if found == nil {
		return true
	}
	if due := w.born.Add(rejectionDelay); metav1.GetControllerOf(pod) != nil && k.Clock.Now().Before(due) {
		w.schedule(due)
		return false
	}
	k.reject(w, pod, found.Reason, found.Message)
	k.terminate(ctx, w)
	return false
}

// rejection returns why a pod cannot run however much room its node has, or nil.
func (k *Kubelet) rejection(pod *corev1.Pod) *reason {
	if os, set := pod.Labels[corev1.LabelOSStable]; set && os != string(corev1.Linux) && !k.driver.keepsReady() {
		return &reason{"PodOSSelectorNodeLabelDoesNotMatch",
			"Failed to admit pod as the `kubernetes.io/os` label doesn't match node label"}
	}
	if found, rejected := k.driver.support().CheckPod(&pod.Spec, "").First(podsupport.Rejected); rejected {
		return &reason{found.Reason, found.Message}
	}
	return nil
}

// runSandbox runs a pod's sandbox unless the table refuses it. After the first, it warns about what is not applied.
func (k *Kubelet) runSandbox(ctx context.Context, pod *corev1.Pod, first bool) (Sandbox, error) {
	handler, err := k.driver.runtimeHandler(ctx, pod)
	if err != nil {
		return Sandbox{}, err
	}
	if found, refused := k.driver.support().CheckSandbox(&pod.Spec, handler).First(podsupport.Refused); refused {
		return Sandbox{}, errors.New(found.Message)
	}
	release := k.startSlot(ctx)
	s, err := k.Runtime.RunSandbox(ctx, pod)
	release()
	if err == nil && first { // by now the runtime knows the abilities of its network too
		k.warn(pod, "", k.driver.support().CheckPod(&pod.Spec, handler))
	}
	return s, err
}

// checkContainer repeats the checks of admission and of the sandbox. An ephemeral container is added after those, and
// the sandbox may have been created by an earlier release, or before the engine lost an ability.
func (k *Kubelet) checkContainer(ctx context.Context, pod *corev1.Pod, c specContainer) error {
	handler, err := k.driver.runtimeHandler(ctx, pod)
	if err != nil && !errors.As(err, new(missingRuntimeClass)) { // a pod outlives its RuntimeClass
		return err
	}
	if found, refused := k.driver.support().CheckSandbox(&pod.Spec, handler).First(podsupport.Refused); refused {
		return errors.New(found.Message)
	}
	findings := k.driver.support().CheckContainer(&pod.Spec, c.Container)
	if found, refused := findings.First(podsupport.Refused); refused {
		return errors.New(found.Message)
	}
	if c.kind == ephemeralContainer {
		k.warn(pod, c.fieldPath(), findings)
	}
	return nil
}

func (k *Kubelet) warn(pod *corev1.Pod, field string, findings podsupport.Findings) {
	for _, f := range findings {
		if f.Outcome == podsupport.Warned {
			k.event(pod, field, corev1.EventTypeWarning, f.Reason, f.Message)
		}
	}
}

type missingRuntimeClass struct{ name string }

func (e missingRuntimeClass) Error() string { return fmt.Sprintf("RuntimeClass %q not found", e.name) }

func (k blocking) runtimeHandler(ctx context.Context, pod *corev1.Pod) (string, error) {
	name := ptr.Deref(pod.Spec.RuntimeClassName, "")
	if name == "" {
		return "", nil
	}
	obj, err := k.get(ctx, nodev1.Resource("runtimeclasses"), "", name)
	if apierrors.IsNotFound(err) {
		return "", missingRuntimeClass{name}
	}
	if err != nil {
		return "", err
	}
	class, ok := obj.(*nodev1.RuntimeClass)
	if !ok {
		return "", fmt.Errorf("get RuntimeClass %s: got a %T", name, obj)
	}
	return class.Handler, nil
}

// runtimeHandler reads nothing, because the simulator treats all handlers alike.
func (*polled) runtimeHandler(context.Context, *corev1.Pod) (string, error) { return "", nil }

// isRecursive resolves a mount's recursiveReadOnly.
func isRecursive(m *corev1.VolumeMount, gaps podsupport.Gaps) bool {
	wanted := ptr.Deref(m.RecursiveReadOnly, corev1.RecursiveReadOnlyDisabled) != corev1.RecursiveReadOnlyDisabled
	return m.ReadOnly && wanted && !gaps.Lacks(podsupport.RecursiveReadOnly)
}
