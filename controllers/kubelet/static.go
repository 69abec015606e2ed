package kubelet

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"kuberow/api/kinds"
	"kuberow/controllers/internal/reconcile"
	"kuberow/internal/base/yamllimit"
	"kuberow/internal/model/nodeos"
)

// A static pod comes from a manifest on its node, and its UID is a hash of that file. It runs without the API, and
// keeps its status in memory. Its mirror pod is only a copy in the API, so deleting that does not affect it.

// machines is a Runtime whose nodes may have an operating system.
type machines interface {
	NodeKubelet(node string) (nodeos.Kubelet, bool)
	NodeLog(node, text string)
}

// service returns the state of a node's kubelet. On a node without an operating system, it always runs.
func (k *Kubelet) service(node string) (state nodeos.Kubelet, modelled bool) {
	if m, ok := k.Runtime.(machines); ok {
		if state, ok = m.NodeKubelet(node); ok {
			return state, true
		}
	}
	return nodeos.Kubelet{Running: true, Connected: true, TrustsAPI: true}, false
}

func (k *Kubelet) journal(node, format string, args ...any) {
	if _, modelled := k.service(node); modelled {
		k.Runtime.(machines).NodeLog(node, fmt.Sprintf(format, args...))
	}
}

// isMirror reports whether a pod represents a static pod of a node that has an operating system.
func (k *Kubelet) isMirror(pod *corev1.Pod) bool {
	if pod == nil || pod.Annotations[corev1.MirrorPodAnnotationKey] == "" {
		return false
	}
	_, modelled := k.service(pod.Spec.NodeName)
	return modelled
}

// asStatic returns the static pod that a mirror pod describes, and other pods unchanged.
func (k *Kubelet) asStatic(pod *corev1.Pod) *corev1.Pod {
	if !k.isMirror(pod) {
		return pod
	}
	static := *pod
	static.UID = types.UID(pod.Annotations[corev1.MirrorPodAnnotationKey])
	static.DeletionTimestamp = nil
	return &static
}

func (k *Kubelet) static(key reconcile.Key) *corev1.Pod {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.statics[key]
}

// reach returns the pod that the runtime knows, or the error of a connection from the API server to its kubelet.
func (k *Kubelet) reach(pod *corev1.Pod) (*corev1.Pod, error) {
	switch state, _ := k.service(pod.Spec.NodeName); {
	case !state.Running:
		return nil, fmt.Errorf("dial tcp %s:10250: connect: connection refused", pod.Spec.NodeName)
	case !state.TrustsAPI:
		return nil, fmt.Errorf("the kubelet of %s responded Unauthorized: it does not trust the API server",
			pod.Spec.NodeName)
	}
	return k.running(pod), nil
}

// running returns the static pod behind a mirror pod. It ignores the annotation's value, which any user can set.
func (k *Kubelet) running(pod *corev1.Pod) *corev1.Pod {
	if k.isMirror(pod) {
		return cmp.Or(k.static(reconcile.NameKey(pod)), pod)
	}
	return pod
}

// readManifests updates the static pods of the nodes whose kubelet has changed, and wakes all their pods.
func (k *Kubelet) readManifests(v reconcile.View) {
	if len(k.changedNodes) == 0 {
		return
	}
	read := map[string]bool{}
	for _, node := range k.changedNodes {
		state, _ := k.service(node)
		if !state.Running || read[node] {
			continue
		}
		read[node] = true
		pods := map[reconcile.Key]*corev1.Pod{}
		for _, file := range state.Manifests {
			pod, err := parseManifest(v, node, file.Data)
			if err == nil && pods[reconcile.NameKey(pod)] != nil {
				err = fmt.Errorf("an earlier file defines the pod %s too", pod.Name)
			}
			if err != nil {
				k.journal(node, "\"Could not process manifest file\" path=%q error: %v", file.Path, err)
				continue
			}
			pods[reconcile.NameKey(pod)] = pod
			if other := readable[*corev1.Pod](v, reconcile.Pods, pod.Namespace, pod.Name); other != nil &&
				!k.isMirror(other) {
				k.journal(node, "The pod of %s waits until the ordinary pod %s is deleted", file.Path, pod.Name)
			}
		}
		for _, key := range k.replaceStatics(v, node, pods) {
			k.Wake(key)
		}
	}
	for _, pod := range reconcile.Readable[*corev1.Pod](v, reconcile.Pods, "") {
		if read[pod.Spec.NodeName] {
			k.Wake(reconcile.NameKey(pod))
		}
	}
	k.changedNodes = nil
}

// replaceStatics returns the keys of the node's old and new static pods, in order.
func (k *Kubelet) replaceStatics(v reconcile.View, node string, pods map[reconcile.Key]*corev1.Pod) []reconcile.Key {
	keys := slices.Collect(maps.Keys(pods))
	k.mu.Lock()
	defer k.mu.Unlock()
	for key, old := range k.statics {
		if old.Spec.NodeName == node && pods[key] == nil {
			delete(k.statics, key)
			keys = append(keys, key)
		}
	}
	for key, pod := range pods {
		if old := k.statics[key]; old != nil && old.UID == pod.UID {
			continue
		}
		mirror := readable[*corev1.Pod](v, reconcile.Pods, key.Namespace, key.Name)
		if !k.manifestsRead[node] && mirror != nil && k.asStatic(mirror).UID == pod.UID && hasStaticStatus(mirror) {
			pod.Status = mirror.Status // the server has restarted
		}
		k.statics[key] = pod
	}
	k.manifestsRead[node] = true
	slices.SortFunc(keys, compareKeys)
	return keys
}

// hasStaticStatus is false between the creation of a mirror pod and the first update of its status. A static pod
// with that status would count as unscheduled, and be rejected because its own mirror pod has its host ports.
func hasStaticStatus(mirror *corev1.Pod) bool {
	return findCondition(mirror.Status.Conditions, corev1.PodScheduled) != nil
}

func compareKeys(a, b reconcile.Key) int {
	return cmp.Or(strings.Compare(a.Namespace, b.Namespace), strings.Compare(a.Name, b.Name))
}

// staticKeys returns the static pods of a node that has registered or returned, which can now have mirror pods.
func (k *Kubelet) staticKeys(o reconcile.Object) (keys []reconcile.Key) {
	if o.Prev != nil && !idle(o.Prev) {
		return nil
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	for key, pod := range k.statics {
		if pod.Spec.NodeName == reconcile.Meta(o.Current()).GetName() {
			keys = append(keys, key)
		}
	}
	slices.SortFunc(keys, compareKeys)
	return keys
}

func manifestHash(node string, data []byte) string {
	sum := sha256.Sum256(append([]byte(node+"\n"), data...))
	return fmt.Sprintf("%x", sum[:16])
}

// isOutdated reports whether a pod mirrors a manifest that is known to be gone, as in a fork of the past. It must not
// resume even briefly: an etcd on an earlier data directory would replace the cluster's objects.
func (k *Kubelet) isOutdated(pod *corev1.Pod) bool {
	state, _ := k.service(pod.Spec.NodeName)
	return k.isMirror(pod) && state.Running && !slices.ContainsFunc(state.Manifests, func(f nodeos.File) bool {
		return manifestHash(pod.Spec.NodeName, f.Data) == pod.Annotations[corev1.MirrorPodAnnotationKey]
	})
}

func parseManifest(v reconcile.View, node string, data []byte) (*corev1.Pod, error) {
	pod := &corev1.Pod{}
	if err := yamllimit.Unmarshal(data, pod); err != nil {
		return nil, fmt.Errorf("couldn't parse as pod: %w", err)
	}
	if pod.APIVersion != "v1" || pod.Kind != "Pod" || pod.Name == "" {
		return nil, errors.New("couldn't parse as pod: it needs apiVersion v1, kind Pod and a name")
	}
	hash := manifestHash(node, data)
	pod.ObjectMeta = metav1.ObjectMeta{
		Name: pod.Name + "-" + node, Namespace: cmp.Or(pod.Namespace, metav1.NamespaceDefault), UID: types.UID(hash),
		Labels: pod.Labels, Annotations: pod.Annotations, ResourceVersion: "1", CreationTimestamp: stamp(v.Now()),
	}
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, nodeos.HashAnnotation, hash)
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, "kubernetes.io/config.source", "file")
	pod.Spec.NodeName = node
	pod.Spec.Tolerations = append(pod.Spec.Tolerations,
		corev1.Toleration{Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute})

	resource := v.Registry().Get(reconcile.Pods)
	request := &kinds.Context{Ctx: v.Context(), Resource: resource, Cluster: v.Cluster(), Warn: func(string) {}}
	resource.Strategy.Default(pod)
	resource.Strategy.PrepareForCreate(request, pod)
	pod.Status.Conditions = []corev1.PodCondition{
		{Type: corev1.PodScheduled, Status: corev1.ConditionTrue, LastTransitionTime: pod.CreationTimestamp},
	}
	errs := validation.ValidateObjectMeta(
		&pod.ObjectMeta, true, validation.NameIsDNSSubdomain, field.NewPath("metadata"))
	if errs = append(errs, resource.Strategy.Validate(request, pod)...); len(errs) > 0 {
		return nil, fmt.Errorf("invalid pod: %w", errs.ToAggregate())
	}
	usesAPI := func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil || v.Ephemeral != nil || v.Projected != nil
	}
	if pod.Spec.ServiceAccountName != "" || len(podRefs(pod)) > 0 || slices.ContainsFunc(pod.Spec.Volumes, usesAPI) {
		return nil, errors.New("static pods may not reference service accounts, ConfigMaps, Secrets or claims")
	}
	return pod, nil
}

// stepStatic handles a key that has a static pod, a mirror pod or both.
func (k *Kubelet) stepStatic(v reconcile.View, key reconcile.Key, mirror *corev1.Pod, out *reconcile.Outcome) {
	static := k.static(key)
	name := cmp.Or(static, mirror).Spec.NodeName
	state, _ := k.service(name)
	if !state.Running || !k.manifestsRead[name] {
		return
	}
	if mirror != nil { // after a restart, match does not know an outdated pod's worker
		if old := k.workerOf(k.asStatic(mirror).UID); old != nil && old.key == key && k.isGone(old) {
			old.lost()
			k.kick(old)
		}
	}
	if w := k.match(key, static); w != nil {
		k.stepWorker(w, static, out, func(now time.Time) { static = k.updateStatic(w, static, now) })
	}
	node := readable[*corev1.Node](v, reconcile.Nodes, "", name)
	if !state.Connected || node == nil || idle(node) {
		return
	}
	var write reconcile.Write
	switch {
	case mirror == nil:
		write = reconcile.Creation(key, reconcile.Pods, mirrorOf(static, node))
		write.Ignore = reconcile.There
		write.Failed = func(err error) []reconcile.Write {
			k.journal(name, "\"Failed creating a mirror pod\" pod=\"%s/%s\" error: %v", key.Namespace, key.Name, err)
			return nil
		}
	case static == nil || mirror.DeletionTimestamp != nil || k.asStatic(mirror).UID != static.UID:
		write = reconcile.Deletion(key, reconcile.Pods, mirror)
		write.GracePeriodSeconds = new(int64)
		write.Ignore = goneOrOther
	case !equality.Semantic.DeepEqual(mirror.Status, mergeStatus(mirror.Status, static.Status)):
		write = k.statusWrite(key, mirror, static.Status)
	default:
		return
	}
	write.User = reconcile.NodeUser(cmp.Or(mirror, static).Spec.NodeName)
	out.Writes = append(out.Writes, write)
}

// updateStatic stores a static pod's status. As for other pods, a change leads to another step.
func (k *Kubelet) updateStatic(w *worker, static *corev1.Pod, now time.Time) *corev1.Pod {
	next := *static
	w.mu.Lock()
	next.Status = makeStatus(k.statusInput(w, static, now))
	w.mu.Unlock()
	if equality.Semantic.DeepEqual(next.Status, static.Status) {
		return static
	}
	version, _ := strconv.Atoi(static.ResourceVersion)
	next.ResourceVersion = strconv.Itoa(version + 1)
	k.mu.Lock()
	k.statics[w.key] = &next
	k.mu.Unlock()
	k.Wake(w.key)
	return &next
}

func mirrorOf(static *corev1.Pod, node *corev1.Node) *corev1.Pod {
	mirror := static.DeepCopy()
	mirror.UID = ""
	mirror.ResourceVersion = ""
	mirror.Annotations[corev1.MirrorPodAnnotationKey] = string(static.UID)
	mirror.OwnerReferences = []metav1.OwnerReference{
		{APIVersion: "v1", Kind: "Node", Name: node.Name, UID: node.UID, Controller: new(true)},
	}
	return mirror
}
