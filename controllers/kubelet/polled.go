package kubelet

import (
	"context"
	"maps"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers"
	"kuberow/controllers/kubelet/internal/simapi"
)

// programRunner is a Simulator whose containers run programs. Workers must not wait inside Step, so they poll: what
// takes time is started by one sync, and collected by a later one after a report has named the pod.
type programRunner interface {
	// OnChange sets the function to call when a report is due earlier than announced.
	OnChange(func())
	// Report runs the programs up to the present and stores what has to survive a restart.
	Report(context.Context) simapi.Report
	// Poll starts an action unless it is in progress, and returns its result once there is one.
	Poll(id string, action simapi.Action) (result simapi.Result, done bool)
	// Signal sends the stop signal once, and reports whether the container is still handling it.
	Signal(id string) (stopping bool)
	// Resume starts the programs of the running containers that Restore found.
	Resume(context.Context, []ContainerConfig)
	// KeepsReady reports whether pods become Ready regardless of their probes, hooks and claims.
	KeepsReady() bool
}

// simulatorKey schedules the simulator's reports. No pod has this key, because it has no namespace.
var simulatorKey = controllers.Key{Name: "simulator"}

// stepSimulator ends each Step, so a container's final log is stored before its status shows that it has exited.
func (k *Kubelet) stepSimulator(out *controllers.Outcome) {
	clear(k.serviceEnvs)
	if k.programs == nil {
		return
	}
	report := k.programs.Report(k.ctx)
	for _, uid := range report.Changed {
		k.changed(uid)
	}
	for _, e := range report.Events {
		if c, ok := findContainer(e.Pod, e.Container); ok {
			k.event(e.Pod, c.fieldPath(), e.Type, e.Reason, e.Message)
		}
	}
	setAgain(out, simulatorKey, report.Next)
}

type serviceEnvKey struct {
	namespace string
	links     bool
}

// sharedServiceEnv is serviceEnv, computed once for all simulated containers of a namespace that start in one Step.
func (k *Kubelet) sharedServiceEnv(ctx context.Context, pod *corev1.Pod) (map[string]string, error) {
	if k.sim == nil {
		return k.serviceEnv(ctx, pod)
	}
	key := serviceEnvKey{pod.Namespace, pod.Spec.EnableServiceLinks == nil || *pod.Spec.EnableServiceLinks}
	var err error
	if k.serviceEnvs[key] == nil {
		k.serviceEnvs[key], err = k.serviceEnv(ctx, pod)
	}
	return k.serviceEnvs[key], err
}

// changesVolumes reports whether an update of a pod can change its downward API volumes.
func changesVolumes(old, pod *corev1.Pod) bool {
	return old != nil && old != pod && (old.Generation != pod.Generation ||
		!maps.Equal(old.Labels, pod.Labels) || !maps.Equal(old.Annotations, pod.Annotations))
}

// resume resolves the environment and volumes of restored containers, and has the simulator start their programs.
// A container whose ConfigMap or Secret is gone is left out, which the simulator reports.
func (k *Kubelet) resume(ctx context.Context, pods []*corev1.Pod) {
	var configs []ContainerConfig
	for _, pod := range pods {
		w := k.pods[pod.UID]
		if w == nil || len(w.sandbox.running()) == 0 {
			continue
		}
		var err error
		if w.volumes, _, err = k.resolveVolumes(ctx, pod, nil); err != nil {
			continue
		}
		for _, running := range w.sandbox.running() {
			c, ok := findContainer(pod, running.Name)
			if !ok {
				continue
			}
			if config, err := k.containerConfig(ctx, w, pod, c); err == nil {
				config.Attempt = running.Attempt
				configs = append(configs, config)
			}
		}
	}
	k.programs.Resume(ctx, configs)
}

// simulatedVolume resolves a volume whose files are outside the pod. Other storage systems become an emptyDir.
func (k *Kubelet) simulatedVolume(ctx context.Context, pod *corev1.Pod, v *corev1.Volume) (m Mount, err error) {
	empty := Mount{EmptyDir: &corev1.EmptyDirVolumeSource{}}
	lenient := k.programs == nil || k.programs.KeepsReady()
	switch {
	case v.HostPath != nil:
		return k.hostPath(ctx, v.HostPath)
	case v.PersistentVolumeClaim != nil:
		m, err = k.claim(ctx, pod, v.PersistentVolumeClaim.ClaimName, v.PersistentVolumeClaim.ReadOnly)
	case v.Ephemeral != nil:
		m, err = k.claim(ctx, pod, pod.Name+"-"+v.Name, false)
	default:
		if m = empty; !lenient {
			k.event(pod, "", corev1.EventTypeWarning, "NotSimulated",
				"The storage behind volume "+v.Name+" is not simulated; it is an empty directory")
		}
	}
	if err != nil && lenient {
		return empty, nil
	}
	return m, err
}
