package kubelet

import (
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/kinds"
	"kuberow/api/simulate"
	"kuberow/controllers/internal/reconcile"
)

// The controller: how the kubelet hangs on the runner. Step shows each pod to
// its worker and writes the status that follows from what the worker reports.

// Name is the controller's name and the field manager of its writes.
const Name = "kubelet"

// housekeeping is how often missed events and orphans are looked for.
const housekeeping = 30 * time.Second

// Controller gives the control loop of this kubelet.
func (k *Kubelet) Controller() reconcile.Controller {
	return reconcile.Controller{
		Name: Name, Manager: Name,
		Keys: reconcile.Watches{
			reconcile.Pods:                   k.podKeys,
			reconcile.Nodes:                  k.nodeKeys,
			reconcile.ConfigMaps:             k.configMapKeys,
			reconcile.Secrets:                k.refKeys("secret"),
			reconcile.PersistentVolumeClaims: k.claimKeys,

			trustBundleResource:        k.trustBundleKeys,
			certificateRequestResource: k.certificateRequestKeys,
		},
		Step:  k.Step,
		Busy:  k.driver.busy,
		Every: housekeeping,

		Triggers:      []*reconcile.Trigger{mustStop},
		IgnoresLabels: true,
		Bystander:     k.isBystander,
	}
}

// podKeys gives pods that are or were bound.
func (k *Kubelet) podKeys(_ reconcile.View, o reconcile.Object) []reconcile.Key {
	k.noteBinding(o)
	k.noteForcedDeletion(o)
	for _, obj := range []runtime.Object{o.Now, o.Prev} {
		if p, ok := obj.(*corev1.Pod); ok && p != nil && p.Spec.NodeName != "" {
			return []reconcile.Key{{Namespace: p.Namespace, Name: p.Name}}
		}
	}
	return nil
}

// idle says whether a node's kubelet is made to leave its pods alone: a silent one hears and says nothing, and one whose
// runtime is down skips them, as a real kubelet does. So a pod that is deleted there stays Terminating.
func idle(node runtime.Object) bool {
	n, ok := node.(*corev1.Node)
	how := ""
	if ok && n != nil {
		how = n.Annotations[simulate.NodeFailure]
	}
	return how == simulate.Silent || how == simulate.NotReady
}

func (k *Kubelet) nodeKeys(v reconcile.View, o reconcile.Object) []reconcile.Key {
	return append(returnedKeys(v, o), k.staticKeys(o)...)
}

// returnedKeys gives the pods of a node that takes care of them again.
func returnedKeys(v reconcile.View, o reconcile.Object) (keys []reconcile.Key) {
	if !idle(o.Prev) || idle(o.Now) {
		return nil
	}
	for _, p := range reconcile.PodsOnNode(v, o.Prev.(*corev1.Node).Name) {
		keys = append(keys, reconcile.NameKey(p))
	}
	return keys
}

// Step looks at pods; see Controller. It has side effects, so its plan must not be discarded: it reads only through
// reconcile.Lookup and reconcile.ListReadable.
func (k *Kubelet) Step(v reconcile.View, keys []reconcile.Key) reconcile.Outcome {
	out := reconcile.Outcome{Again: map[reconcile.Key]time.Time{}}
	k.readManifests(v)
	k.driver.beginStep(keys)
	for key := range out.Admit(v, keys) {
		if key == (reconcile.Key{}) {
			k.housekeep(v)
		} else if key.Namespace != "" { // a driver's own keys have none
			k.stepPod(v, key, &out)
		}
	}
	k.driver.endStep(keys, &out)
	out.Writes = append(out.Writes, k.told.take()...)
	return out
}

// stepPod handles one key.
func (k *Kubelet) stepPod(v reconcile.View, key reconcile.Key, out *reconcile.Outcome) {
	obj, err := reconcile.Lookup(v, reconcile.Pods, key.Namespace, key.Name)
	if err != nil && k.static(key) == nil {
		return // its containers are left alone; a static pod does not depend on its mirror pod
	}
	pod, _ := obj.(*corev1.Pod)
	if k.isMirror(pod) || pod == nil && k.static(key) != nil {
		k.stepStatic(v, key, pod, out)
		return
	}
	if pod != nil {
		state, _ := k.service(pod.Spec.NodeName)
		node, err := reconcile.Lookup(v, reconcile.Nodes, "", pod.Spec.NodeName)
		if err != nil { // the node may have been made to fail
			_, unreadable := reconcile.ListReadable(v, reconcile.Nodes, "")
			reconcile.Warn(v, reconcile.ObjectKey(reconcile.Pods, pod), slices.DeleteFunc(unreadable,
				func(row *reconcile.Unreadable) bool { return row.Name != pod.Spec.NodeName })...)
		}
		if err != nil || !state.Connected || idle(node) {
			return
		}
	}
	if w := k.match(key, pod); w != nil {
		k.stepWorker(w, pod, out, func(now time.Time) { k.write(key, w, pod, now, out) })
	}
}

// stepWorker shows a pod to its worker, and calls report for the resulting status.
func (k *Kubelet) stepWorker(w *worker, pod *corev1.Pod, out *reconcile.Outcome, report func(now time.Time)) {
	k.noteEarlierMounts(w, pod)
	w.observe(pod)
	now := k.Clock.Now()
	if w.needsSync(now) {
		k.kick(w)
	}
	probe := k.driver.stepProbes(w)
	report(now)
	w.mu.Lock()
	next := w.next
	w.mu.Unlock()
	setAgain(out, w.key, next)
	setAgain(out, w.key, probe)
}

func setAgain(out *reconcile.Outcome, key reconcile.Key, t time.Time) {
	if !t.IsZero() {
		out.RequeueAt(key, t)
	}
}

// match finds the worker of a key's pod, making it. A worker whose pod is gone
// (deleted, or replaced by another of its name) is told so. nil when there is nothing of ours.
func (k *Kubelet) match(key reconcile.Key, pod *corev1.Pod) *worker {
	if pod != nil && (pod.Spec.NodeName == "" || k.NodeAddresses(pod.Spec.NodeName) == nil) {
		pod = nil
	}
	k.mu.Lock()
	old := k.byName[key]
	var w *worker
	if pod != nil {
		if w = k.pods[pod.UID]; w == nil {
			w = k.newWorker(key, pod.UID, pod.Spec.NodeName)
			k.pods[pod.UID] = w
		}
		if old != w {
			k.byName[key] = w
			k.addRefs(pod)
		}
	} else {
		delete(k.byName, key)
	}
	k.mu.Unlock()
	if old != nil && old != w && k.isGone(old) {
		old.lost()
		k.kick(old)
	}
	return w
}

// isGone asks the API whether a worker's pod is there no more. A View that
// could not be read has no pods either, and must not stop what runs.
func (k *Kubelet) isGone(w *worker) bool {
	if static := k.static(w.key); static != nil && static.UID == w.uid {
		return false
	}
	o, err := k.Reader.Get(k.ctx, reconcile.Pods, w.key.Namespace, w.key.Name)
	if err != nil {
		return apierrors.IsNotFound(err)
	}
	p, ok := o.(*corev1.Pod)
	k.mu.Lock()
	manifestsRead := k.manifestsRead[w.node]
	k.mu.Unlock()
	if ok && !manifestsRead {
		p = k.asStatic(p)
	}
	return ok && (p.UID != w.uid || p.Spec.NodeName == "") // restoring a snapshot can undo a binding
}

// forget drops a worker whose pod is gone and removed.
func (k *Kubelet) forget(w *worker) {
	k.mu.Lock()
	defer k.mu.Unlock()
	delete(k.pods, w.uid)
	k.secrets.forget(w.uid)
	w.mu.Lock()
	defer w.mu.Unlock()
	k.dropRefs(w.pod)
}

// patience is how long the first status of a pod waits for the worker: a pod
// that starts at once then needs only one.
const patience = 100 * time.Millisecond

// write wants the status write, or the delete, that a pod needs.
func (k *Kubelet) write(key reconcile.Key, w *worker, pod *corev1.Pod, now time.Time, out *reconcile.Outcome) {
	w.mu.Lock()
	if !k.up.Load() || w.awaitsRoom && !w.ending {
		w.mu.Unlock()
		return
	}
	if t := w.born.Add(patience); w.busy && pod.Status.StartTime == nil && pod.DeletionTimestamp == nil && now.Before(t) {
		w.mu.Unlock()
		setAgain(out, key, t)
		return
	}
	in := k.statusInput(w, pod, now)
	status := makeStatus(in)
	why := reasonForStatus(in, &status, w.killed)
	w.mu.Unlock()
	k.hideSecretsInStatus(pod, &status)

	if !equality.Semantic.DeepEqual(pod.Status, status) {
		write := k.statusWrite(key, pod, status)
		write.Reason = why
		if pod.DeletionTimestamp != nil {
			write = reconcile.Because(mustStop, key, write)
		}
		out.Writes = append(out.Writes, write)
		return // the change brings the key back
	}
	if pod.DeletionTimestamp != nil && in.stopped && terminalPhase(status.Phase) {
		zero := int64(0)
		out.Writes = append(out.Writes, reconcile.Because(mustStop, key, reconcile.Write{
			Verb: reconcile.Delete, Key: key, Ignore: goneOrOther,
			Write: kinds.Write{
				User: reconcile.NodeUser(pod.Spec.NodeName), Agent: Name, Resource: reconcile.Pods,
				Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID, GracePeriodSeconds: &zero,
			},
		}))
	}
}

// errOtherPod says that the name now belongs to another pod.
var errOtherPod = errors.New("the pod was replaced by another of the same name")

// goneOrOther are failures that mean there is nothing left to write.
func goneOrOther(err error) bool {
	return apierrors.IsNotFound(err) || apierrors.IsConflict(err) || errors.Is(err, errOtherPod)
}

// statusWrite puts the status on the pod as it is when the write is made:
// what others wrote into it meanwhile stays.
func (k *Kubelet) statusWrite(key reconcile.Key, pod *corev1.Pod, status corev1.PodStatus) reconcile.Write {
	uid := pod.UID
	return reconcile.Write{
		Verb: reconcile.Mutate, Key: key,
		Ignore: func(err error) bool { return apierrors.IsNotFound(err) || errors.Is(err, errOtherPod) },
		Write: kinds.Write{
			User: reconcile.NodeUser(pod.Spec.NodeName), Agent: Name, Resource: reconcile.Pods, Subresource: "status",
			Namespace: pod.Namespace, Name: pod.Name,
			Mutate: func(obj runtime.Object) error {
				p, ok := obj.(*corev1.Pod)
				if !ok {
					return fmt.Errorf("write status of pod %s: got a %T", key.Name, obj)
				}
				if p.UID != uid {
					return errOtherPod
				}
				p.Status = mergeStatus(p.Status, status)
				return nil
			},
		},
	}
}

// housekeep finds what no change told of: sandboxes whose pod is gone.
func (k *Kubelet) housekeep(v reconcile.View) {
	k.orphans(reconcile.PodUIDs(v))
}
