package kubelet

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/kubelet/simapi"
	"kuberow/internal/model/imagemodel"
)

// polled is the driver of a Simulator. What takes time is started by one sync, and collected by a later one after a
// report has named the pod. Its probes and hooks are in polledprobes.go and polledhooks.go.
type polled struct {
	*Kubelet
	sim         programRunner
	resumes     bool                                // restored containers have programs to start
	incomplete  bool                                // a pod was unreadable at the start, and so was not restored
	serviceEnvs map[serviceEnvKey]map[string]string // of the current Step
	leaving     []*worker                           // of pods that are gone while a preStop hook runs
}

// programRunner is a Simulator whose containers run programs.
type programRunner interface {
	Simulator
	// OnChange sets the function to call when a report is due earlier than announced.
	OnChange(func())
	// Report runs the programs up to the present and stores what has to survive a restart.
	Report(context.Context) simapi.Report
	// Poll starts an action unless it is in progress, and returns its result once there is one.
	Poll(id string, action simapi.Action) (result simapi.Result, done bool)
	// Signal sends the stop signal once, and reports whether the container is still handling it.
	Signal(id string) (stopping bool)
	// RemoveOrphans deletes what is stored for pods other than those of Restore and Reserve.
	RemoveOrphans()
	// Resume starts the programs of the running containers that Restore found, and suspends those that it gets no
	// configuration for.
	Resume(context.Context, []ContainerConfig)
	// RestoreSuspended restores a pod after Resume, and suspends its running containers. If another pod has taken its
	// address, it gets a new one.
	RestoreSuspended(*corev1.Pod)
	// ResumeSuspended starts the program of a suspended container.
	ResumeSuspended(id string, config ContainerConfig)
	// CheckHostPathType fails if a path on the pod's node is known to have another type than the volume requires.
	CheckHostPathType(*corev1.Pod, *corev1.HostPathVolumeSource) error
	// ReadDescriptions applies what the cluster's users have stated about images.
	ReadDescriptions(context.Context)
	// KeepsReady reports whether pods become Ready regardless of their probes, hooks and claims.
	KeepsReady() bool
}

// withoutPrograms adapts a Simulator that has only the exported methods. Its hooks succeed and it stops at once.
type withoutPrograms struct{ Simulator }

func (withoutPrograms) OnChange(func())                      {}
func (withoutPrograms) Report(context.Context) simapi.Report { return simapi.Report{} }
func (withoutPrograms) Poll(string, simapi.Action) (simapi.Result, bool) {
	return simapi.Result{}, true
}
func (withoutPrograms) Signal(string) bool                        { return false }
func (withoutPrograms) Resume(context.Context, []ContainerConfig) {}
func (withoutPrograms) ResumeSuspended(string, ContainerConfig)   {}
func (withoutPrograms) RemoveOrphans()                            {}
func (withoutPrograms) ReadDescriptions(context.Context)          {}
func (withoutPrograms) KeepsReady() bool                          { return true }

func (withoutPrograms) CheckHostPathType(*corev1.Pod, *corev1.HostPathVolumeSource) error { return nil }

func (s withoutPrograms) RestoreSuspended(pod *corev1.Pod) { s.Restore([]*corev1.Pod{pod}) }

// start gives the simulator the containers that the pods' status shows as running.
func (k *polled) start(ctx context.Context) error {
	k.serviceEnvs = map[serviceEnvKey]map[string]string{}
	k.asked.Store(true) // a simulator is never Starting
	objs, complete, err := k.readablePods(ctx)
	if err != nil {
		return fmt.Errorf("restore simulated pods: %w", err)
	}
	var pods, others []*corev1.Pod
	existing := sets.New[types.UID]()
	for _, o := range objs {
		switch p, ok := o.(*corev1.Pod); {
		case !ok || p.Spec.NodeName == "" || k.isOutdated(p):
		case k.NodeAddresses(p.Spec.NodeName) != nil:
			pods = append(pods, k.asStatic(p))
			existing.Insert(p.UID)
		default:
			others = append(others, p)
		}
	}
	k.sim.Restore(pods)
	k.sim.Reserve(others)
	if _, err := k.connect(existing); err != nil {
		return fmt.Errorf("restore simulated pods: %w", err)
	}
	k.sim.OnChange(func() { k.Wake(simulatorKey) })
	k.incomplete = !complete
	if complete {
		k.sim.RemoveOrphans()
	}
	if k.resumes {
		k.resumeAll(ctx, pods)
	}
	return nil
}

func (*polled) run(f func()) bool     { f(); return true }
func (k *polled) poke(w *worker)      { k.Wake(w.key) }
func (*polled) wake(reconcile.Key)    {}
func (*polled) busy() []reconcile.Key { return nil }

// beginSync has every sync read the sandbox again, because an annotation or the time may have changed it.
func (k *polled) beginSync(w *worker) {
	k.restoreRepaired(w)
	w.mu.Lock()
	if w.stale {
		w.wakeProbes(k.Clock.Now())
	}
	w.stale = w.stale || w.sandbox != nil
	w.mu.Unlock()
	if w.pod != nil {
		k.sim.Update(w.pod)
	}
}

// simulatorKey schedules the simulator's reports. No pod has this key, because it has no namespace.
var simulatorKey = reconcile.Key{Name: "simulator"}

// descriptionsKey is due when the ConfigMap that describes images has changed.
var descriptionsKey = reconcile.Key{Name: "images"}

func (k *Kubelet) configMapKeys(v reconcile.View, o reconcile.Object) []reconcile.Key {
	keys := k.refKeys("configmap")(v, o)
	m := reconcile.Meta(o.Current())
	if m.GetNamespace() == imagemodel.ConfigMapNamespace && m.GetName() == imagemodel.ConfigMapName {
		return append(keys, descriptionsKey)
	}
	return keys
}

// beginStep reads new descriptions first, so that a pod which was created after them starts with them.
func (k *polled) beginStep(keys []reconcile.Key) {
	if slices.Contains(keys, descriptionsKey) {
		k.sim.ReadDescriptions(k.ctx)
	}
}

// endStep takes the simulator's report, so a container's final log is stored before its status shows that it exited.
func (k *polled) endStep(_ []reconcile.Key, out *reconcile.Outcome) {
	clear(k.serviceEnvs)
	k.stepLeaving(out)
	report := k.sim.Report(k.ctx)
	for _, uid := range report.Changed {
		k.changed(uid)
	}
	if len(report.Nodes) > 0 {
		k.changedNodes = append(k.changedNodes, report.Nodes...)
		k.Wake(simulatorKey)
		k.nodesChanged()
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

// serviceVariables are computed once for all containers of a namespace that start in one Step.
func (k *polled) serviceVariables(ctx context.Context, pod *corev1.Pod) (map[string]string, error) {
	key := serviceEnvKey{pod.Namespace, pod.Spec.EnableServiceLinks == nil || *pod.Spec.EnableServiceLinks}
	var err error
	if k.serviceEnvs[key] == nil {
		k.serviceEnvs[key], err = k.serviceEnv(ctx, pod)
	}
	return k.serviceEnvs[key], err
}

// externalVolume leaves host paths to the simulator, whose nodes have their own files. Other storage systems become an
// emptyDir, or a stored volume if they are behind a claim.
func (k *polled) externalVolume(ctx context.Context, pod *corev1.Pod, v *corev1.Volume) (Mount, error) {
	switch {
	case v.HostPath != nil:
		return Mount{HostPath: v.HostPath.Path}, k.sim.CheckHostPathType(pod, v.HostPath)
	case v.PersistentVolumeClaim != nil || v.Ephemeral != nil:
		m, pv, err := k.claimedVolume(ctx, pod, v)
		if err == nil && pv.Spec.HostPath != nil {
			err = k.sim.CheckHostPathType(pod, pv.Spec.HostPath)
		}
		if err == nil && m.HostPath == "" && m.Persistent == "" {
			m.Persistent = simapi.VolumePrefix + pv.Name
		}
		if err == nil || isUnreadable(err) || !k.sim.KeepsReady() {
			return m, err
		}
	case !k.sim.KeepsReady():
		k.event(pod, "", corev1.EventTypeWarning, "NotSimulated",
			"The storage behind volume "+v.Name+" is not simulated; it is an empty directory")
	}
	return Mount{EmptyDir: &corev1.EmptyDirVolumeSource{}}, nil
}

// tokenFile adds nothing: most tokens are never read, so the simulator requests one when a program opens it.
func (*polled) tokenFile(
	context.Context, *corev1.Pod, string, *corev1.ServiceAccountTokenProjection, access, *volumeSet, *fileSet,
) error {
	return nil
}

func (*polled) explainPullError(_ context.Context, _ *corev1.Pod, _ specContainer, err error) error {
	return err
}
