package kubelet

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/wire"
	"kuberow/controllers/internal/reconcile"
)

// A real container keeps its variables and files when its kubelet restarts. A simulated one has to get them again, and
// a source may be unreadable or gone by then. Such a container is suspended: it counts as running, but has no command
// and no probe results until its inputs are back.

// resumption is the state of a pod whose containers were running before the simulator started.
type resumption struct {
	suspended map[string]string // by container ID: the cause that was last reported, or ""
	at        time.Time         // when a command was last started again
}

// readablePods lists the pods to restore. A corrupt row must not keep the server from starting: an administrator needs
// it to delete the row. If the row is repaired instead, restoreRepaired takes over.
func (k *polled) readablePods(ctx context.Context) (pods []runtime.Object, complete bool, err error) {
	pods, err = k.Reader.List(ctx, reconcile.Pods, "", nil)
	if errors.As(err, new(*wire.CorruptError)) { // the list has the other pods
		return pods, false, nil
	}
	return pods, true, err
}

// restoreRepaired restores a pod that was unreadable at the start, before its first sync. That sync would otherwise
// find no sandbox, and start new attempts of the containers whatever their restart policy is.
func (k *polled) restoreRepaired(w *worker) {
	pod := w.pod
	if !k.incomplete || pod == nil || w.synced != "" || w.sandbox != nil || k.static(w.key) != nil {
		return
	}
	k.sim.RestoreSuspended(pod)
	if err := k.refresh(k.ctx, w); err != nil {
		w.stale = true // the sync reads the sandbox again, and reports the error
		return
	}
	if len(w.sandbox.running()) == 0 {
		return
	}
	if k.resumes {
		for _, running := range w.sandbox.running() {
			w.resumption.suspend(running.ID, "")
		}
	}
	k.event(pod, "", corev1.EventTypeNormal, "SimulationRestored",
		"The pod was unreadable when the simulator restarted. It is restored from its status, "+
			"and the commands of its running containers start again")
	if ips := w.sandbox.IPs; len(ips) > 0 && pod.Status.PodIP != "" && ips[0] != pod.Status.PodIP {
		k.event(pod, "", corev1.EventTypeWarning, "PodIPChanged", fmt.Sprintf(
			"Another pod took the address %s while this one was unreadable; the new address is %s",
			pod.Status.PodIP, ips[0]))
	}
}

// resumeAll starts the commands of the restored containers whose inputs can be read. The first sync of a pod reports
// the others.
func (k *polled) resumeAll(ctx context.Context, pods []*corev1.Pod) {
	var configs []ContainerConfig
	for _, pod := range pods {
		w := k.pods[pod.UID]
		if w == nil || len(w.sandbox.running()) == 0 {
			continue
		}
		w.resumption.at = k.Clock.Now()
		volumes, failure := k.resolveVolumes(ctx, pod, nil, false)
		if failure == nil {
			w.volumes = volumes
		}
		for _, running := range w.sandbox.running() {
			if config, ok := k.originalConfig(ctx, w, pod, running); ok {
				configs = append(configs, config)
				continue
			}
			config, err := k.restoredConfig(ctx, w, pod, running, failure)
			if err != nil {
				w.resumption.suspend(running.ID, "")
				continue
			}
			configs = append(configs, config)
		}
	}
	k.sim.Resume(ctx, configs)
}

// resumeSuspended starts the suspended containers whose inputs are back, and reports why the others wait.
func (k *polled) resumeSuspended(ctx context.Context, w *worker, mountErr error) {
	if len(w.resumption.suspended) == 0 || errors.Is(mountErr, errWaiting) {
		return
	}
	for _, running := range w.sandbox.running() {
		if !w.resumption.isSuspended(running.ID) {
			continue
		}
		config, err := k.restoredConfig(ctx, w, w.pod, running, mountErr)
		if err != nil {
			k.reportSuspended(w, running, err)
			continue
		}
		delete(w.resumption.suspended, running.ID)
		w.resumption.at = k.Clock.Now()
		k.sim.ResumeSuspended(running.ID, config)
	}
}

// restoredConfig resolves the inputs of a running container, given the result of resolving the pod's volumes.
func (k *polled) restoredConfig(
	ctx context.Context, w *worker, pod *corev1.Pod, running *Container, mountErr error,
) (ContainerConfig, error) {
	if mountErr != nil {
		return ContainerConfig{}, mountErr
	}
	c, ok := findContainer(pod, running.Name)
	if !ok {
		return ContainerConfig{}, errNotFound(running.Name)
	}
	config, err := k.containerConfig(ctx, w, pod, c)
	config.Attempt = running.Attempt
	return config, err
}

func (k *polled) reportSuspended(w *worker, running *Container, cause error) {
	if isUnreadable(cause) { // an object that is only missing wakes the pod when it is created
		w.schedule(k.Clock.Now().Add(retryStart))
	}
	c, ok := findContainer(w.pod, running.Name)
	if !ok || w.resumption.suspended[running.ID] == cause.Error() {
		return
	}
	w.resumption.suspend(running.ID, cause.Error())
	k.event(w.pod, c.fieldPath(), corev1.EventTypeWarning, "SimulationSuspended", fmt.Sprintf(
		"The simulator restarted, and container %s is suspended until its variables and volumes can be read again: %v",
		c.Name, cause))
}

func (r *resumption) suspend(id, cause string) {
	if r.suspended == nil {
		r.suspended = map[string]string{}
	}
	r.suspended[id] = cause
}

func (r *resumption) isSuspended(id string) bool {
	_, suspended := r.suspended[id]
	return suspended
}

// holdsProbe reports whether a probe must not run yet, and when it may if that is known. A command that starts again
// gets its startup probe and its initial delay again, or the restart of the simulator would fail its liveness probe.
func (w *worker) holdsProbe(now time.Time, id string, kind probeKind, p *probeState) (until time.Time, held bool) {
	if w.resumption.isSuspended(id) {
		return time.Time{}, true
	}
	if kind == readinessProbe || p.early || w.resumption.at.IsZero() {
		return time.Time{}, false
	}
	if until = nextTick(p.spec, w.resumption.at, w.resumption.at); now.Before(until) {
		return until, true
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	startup, _ := w.verdict(id, startupProbe)
	return time.Time{}, kind == livenessProbe && startup == adopted
}
