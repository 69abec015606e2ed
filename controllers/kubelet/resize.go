package kubelet

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/internal/reconcile"
	"kuberow/internal/model/podspec"
)

// In-place resize. A container's resources pass through three states:
//
//	desired     in the pod's spec
//	allocated   accepted by the node; until then the pod has the condition PodResizePending
//	applied     in effect in the container; until then the pod has the condition PodResizeInProgress
//
// The pod's status is the checkpoint: a new kubelet starts from the resources that it reports.

// retryResize is how long a deferred or failed resize waits.
const retryResize = 5 * time.Second

// resizeState is guarded by the worker's mutex.
type resizeState struct {
	allocated *corev1.Pod // only its resources matter; nil before the first sync
	pending   reason      // why the desired resources are not allocated
	failure   string      // why the allocated resources are not applied
	// outdated holds the applied resources of running containers that lag behind the allocation, by container ID.
	outdated map[string]corev1.ResourceRequirements
}

// allocatedPod returns pod with the allocated resources in place of the desired ones.
func (r *resizeState) allocatedPod(pod *corev1.Pod) *corev1.Pod {
	if r.allocated == pod {
		return pod
	}
	out := pod
	edit := func() *corev1.Pod {
		if out == pod {
			out = pod.DeepCopy()
		}
		return out
	}
	for _, c := range allContainers(pod) {
		if have := r.allocation(pod, c.Name); have != nil && !sameResources(have, &c.Resources) {
			copied, _ := findContainer(edit(), c.Name)
			copied.Resources = *have
		}
	}
	if r.allocated != nil && !sameResources(r.allocated.Spec.Resources, pod.Spec.Resources) {
		edit().Spec.Resources = r.allocated.Spec.Resources
	}
	if r.allocated == nil && pod.Spec.Resources != nil && pod.Status.Resources != nil && slices.ContainsFunc(pod.Status.Conditions, isResizePending) {
		edit().Spec.Resources = pod.Status.Resources
	}
	return out
}

func isResizePending(c corev1.PodCondition) bool { return c.Type == corev1.PodResizePending }

// allocation returns nil for a container that has none yet.
func (r *resizeState) allocation(pod *corev1.Pod, name string) *corev1.ResourceRequirements {
	if r.allocated != nil {
		if c, ok := findContainer(r.allocated, name); ok {
			return &c.Resources
		}
	} else if status := oldContainerStatus(pod, name); status != nil {
		return status.Resources
	}
	return nil
}

var resizable = []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory}

func sameResources(a, b *corev1.ResourceRequirements) bool {
	if a == nil || b == nil {
		return a == b
	}
	return sameResource(a, b, corev1.ResourceCPU) && sameResource(a, b, corev1.ResourceMemory)
}

func sameResource(a, b *corev1.ResourceRequirements, name corev1.ResourceName) bool {
	return a.Requests[name].Equal(b.Requests[name]) && a.Limits[name].Equal(b.Limits[name])
}

// needsRestart reports whether the resizePolicy of c requires the attempt id to be replaced.
func (r *resizeState) needsRestart(id string, c *corev1.Container) bool {
	applied, ok := r.outdated[id]
	return ok && resizeRestarts(&applied, c)
}

func resizeRestarts(applied *corev1.ResourceRequirements, c *corev1.Container) bool {
	return slices.ContainsFunc(c.ResizePolicy, func(p corev1.ContainerResizePolicy) bool {
		return p.RestartPolicy == corev1.RestartContainer && !sameResource(applied, &c.Resources, p.ResourceName)
	})
}

// allocate accepts the desired resources if the node has room for them.
func (k *Kubelet) allocate(ctx context.Context, w *worker) {
	w.mu.Lock()
	desired := w.pod
	current := w.resize.allocatedPod(w.pod)
	w.mu.Unlock()
	var pending reason
	if current != desired {
		pending = k.admitResize(ctx, current, desired)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if pending.Reason != "" && pending.Reason != w.resize.pending.Reason {
		k.event(desired, "", corev1.EventTypeWarning, "Resize"+pending.Reason, pending.Message)
	}
	if pending.Reason == corev1.PodReasonDeferred {
		w.again(k.Clock.Now().Add(retryResize))
	}
	w.resize.allocated = current
	w.resize.pending = pending
	if current != desired && pending.Reason == "" {
		k.event(desired, "", corev1.EventTypeNormal, "ResizeStarted", "Pod resize started")
		w.resize.allocated = desired
		w.markOutdated(current, desired)
	}
}

// markOutdated notes which running containers a new allocation affects. The caller holds mu.
func (w *worker) markOutdated(before, after *corev1.Pod) {
	if w.resize.outdated == nil {
		w.resize.outdated = map[string]corev1.ResourceRequirements{}
	}
	for _, old := range allContainers(before) {
		c, _ := findContainer(after, old.Name)
		if sameResources(&old.Resources, &c.Resources) && sameResources(before.Spec.Resources, after.Spec.Resources) {
			continue
		}
		delete(w.backoff, restartKey(c)) // the new resources may be the fix for a crash loop
		if last := w.sandbox.latest(c.Name); last != nil && last.State == StateRunning {
			if _, ok := w.resize.outdated[last.ID]; !ok {
				w.resize.outdated[last.ID] = old.Resources
			}
		}
	}
}

// admitResize returns why the node cannot provide the desired resources, or the zero value if it can.
func (k *Kubelet) admitResize(ctx context.Context, current, desired *corev1.Pod) reason {
	if !k.canResize {
		return reason{corev1.PodReasonInfeasible, "The container runtime does not support in-place resize"}
	}
	node, err := k.nodeOf(ctx, desired)
	if err != nil {
		return reason{corev1.PodReasonDeferred, err.Error()}
	}
	if node == nil {
		return reason{}
	}
	var deferred reason
	var usage *admittedUsage
	for _, name := range resizable {
		want := requested(desired, name)
		capacity := amount(name, node.Status.Allocatable[name])
		if want <= requested(current, name) {
			continue
		}
		if want > capacity {
			return reason{corev1.PodReasonInfeasible,
				fmt.Sprintf("Node didn't have enough capacity: %s, requested: %d, capacity: %d", name, want, capacity)}
		}
		if usage, err = k.usageBefore(ctx, desired, node); err != nil {
			deferred = reason{corev1.PodReasonDeferred, err.Error()}
		} else if used := usage.requested[name]; want > capacity-used {
			_, message := outOf(name, want, used, capacity)
			deferred = reason{corev1.PodReasonDeferred, message}
		}
	}
	if usage != nil && isCritical(desired) {
		if why, _ := usage.admit(desired); why == "" && !k.preempt(desired, usage.victims) {
			return reason{corev1.PodReasonDeferred, "Waiting for preempted pods to stop"}
		}
	}
	return deferred
}

// nodeOf returns nil and no error if the pod's node does not exist.
func (k *Kubelet) nodeOf(ctx context.Context, pod *corev1.Pod) (*corev1.Node, error) {
	o, err := k.get(ctx, reconcile.Nodes, "", pod.Spec.NodeName)
	if isUnreadable(err) {
		return nil, err
	}
	node, _ := o.(*corev1.Node)
	return node, nil
}

func requested(pod *corev1.Pod, name corev1.ResourceName) int64 {
	return amount(name, podspec.Requests(pod, podspec.ResourceOptions{})[name])
}

// applyResize updates the outdated containers in place. Those that need a restart are left to the plan.
func (k *Kubelet) applyResize(ctx context.Context, w *worker) {
	w.mu.Lock()
	state := w.resize // only this goroutine changes the state
	sandbox := w.sandbox
	w.mu.Unlock()
	if state.outdated == nil {
		return
	}
	left := maps.Clone(state.outdated)
	failure := ""
	for _, running := range sandbox.running() {
		c, _ := findContainer(state.allocated, running.Name)
		if _, ok := left[running.ID]; !ok || state.needsRestart(running.ID, c.Container) {
			continue
		}
		if resizer, ok := k.Runtime.(Resizer); ok {
			if err := resizer.ResizeContainer(ctx, running.ID, state.allocated, c.Container); err != nil {
				failure = cmp.Or(failure, err.Error())
				continue
			}
		}
		delete(left, running.ID)
	}
	if len(left) == 0 {
		left = nil
		k.event(state.allocated, "", corev1.EventTypeNormal, "ResizeCompleted", "Pod resize completed")
	} else if failure != "" && state.failure == "" {
		k.event(state.allocated, "", corev1.EventTypeWarning, "ResizeError", "Pod resize error: "+failure)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.resize.outdated = left
	w.resize.failure = failure
	if failure != "" {
		w.again(k.Clock.Now().Add(retryResize))
	}
}

// resizeConditions returns the conditions of an unfinished resize.
func resizeConditions(in statusInput) (out []corev1.PodCondition) {
	if in.stopped {
		return nil
	}
	pending := in.resize.pending
	if in.unallocated && pending.Reason != "" {
		out = append(out, corev1.PodCondition{
			Type: corev1.PodResizePending, Status: corev1.ConditionTrue,
			Reason: pending.Reason, Message: pending.Message,
		})
	}
	// A change that no sync has seen yet also counts, because observedGeneration already includes it.
	if len(in.resize.outdated) > 0 || in.unallocated && pending.Reason == "" {
		c := corev1.PodCondition{Type: corev1.PodResizeInProgress, Status: corev1.ConditionTrue}
		if in.resize.failure != "" {
			c.Reason = corev1.PodReasonError
			c.Message = in.resize.failure
		}
		out = append(out, c)
	}
	return out
}
