package kubelet

import (
	"context"
	"errors"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/podsupport"
)

// Containers outlive the server, so one that it adopts may come from a release that ignored a security setting.
// Stopping it could lose data, so it keeps running, and the pod gets a warning.

// securityInspector is a Runtime whose containers may have been created by an earlier release.
type securityInspector interface {
	// MissingSecurity names the settings that would confine a new container, but that the container id lacks.
	MissingSecurity(ctx context.Context, id string, pod *corev1.Pod, c *corev1.Container) ([]string, error)
}

// reviewAdopted warns about the containers that were running before the worker's first sync.
func (k *Kubelet) reviewAdopted(ctx context.Context, w *worker) {
	inspector, ok := k.Runtime.(securityInspector)
	if !ok || w.reviewed {
		return
	}
	w.reviewed = true
	w.mu.Lock()
	pod := w.pod
	running := w.sandbox.running()
	w.mu.Unlock()
	if len(running) == 0 {
		return
	}
	warn := func(field, message string) {
		if ctx.Err() == nil {
			k.event(pod, field, corev1.EventTypeWarning, podsupport.NotApplied, message)
		}
	}
	const blocked = "Already running, perhaps without a setting that it requires, and cannot be restarted: "

	support := k.driver.support()
	k.warn(pod, "", support.CheckPod(&pod.Spec, ""))
	handler, err := k.driver.runtimeHandler(ctx, pod)
	if err != nil && !errors.As(err, new(missingRuntimeClass)) { // a pod outlives its RuntimeClass
		warn("", "Cannot check whether the running pod uses its RuntimeClass: "+err.Error())
	}
	if found, refused := support.CheckSandbox(&pod.Spec, handler).First(podsupport.Refused); refused {
		warn("", blocked+found.Message)
	}
	for _, attempt := range running {
		c, inSpec := findContainer(pod, attempt.Name)
		if !inSpec {
			continue
		}
		if found, refused := support.CheckContainer(&pod.Spec, c.Container).First(podsupport.Refused); refused {
			warn(c.fieldPath(), blocked+found.Message)
			continue
		}
		switch missing, err := inspector.MissingSecurity(ctx, attempt.ID, pod, c.Container); {
		case err != nil:
			warn(c.fieldPath(), "Cannot check the security settings of container "+c.Name+": "+err.Error())
		case len(missing) > 0:
			warn(c.fieldPath(), "Container "+c.Name+" is running with settings that differ from its "+
				strings.Join(missing, " and ")+"; recreate the pod to apply them")
		}
	}
}
