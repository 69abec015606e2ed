// Package daemonset implements the DaemonSet controller.
package daemonset

import (
	"fmt"
	"sort"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"
	"k8s.io/kubectl/pkg/util/podutils"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// The DaemonSet controller keeps one pod on each node that fits. Key: a DaemonSet. Woken by it, its pods, and all of them by
// nodes. The pod names its node in its affinity, and the scheduler binds it there.

// failedDaemonRest is how long a failed daemon pod stays at least: a kubelet that rejects pods must not be
// flooded with them.
const failedDaemonRest = 5 * time.Second

var daemonSetKind = appsv1.SchemeGroupVersion.WithKind("DaemonSet")

// New is daemonset-controller.
func New() reconcile.Controller {
	return reconcile.Controller{
		Name: "daemonset-controller", Account: "daemon-set-controller",
		For: reconcile.DaemonSets,
		Keys: reconcile.Watches{
			reconcile.DaemonSets: reconcile.Itself,
			reconcile.Pods: workload.PodOwnerKeys("DaemonSet", func(v reconcile.View, pod *corev1.Pod) []reconcile.Key {
				return daemonSetKeys(v, pod.Namespace, func(d *appsv1.DaemonSet) bool {
					return reconcile.SelectorOf(d.Spec.Selector).Matches(labels.Set(pod.Labels))
				})
			}),
			reconcile.ControllerRevisions: func(_ reconcile.View, c reconcile.Object) []reconcile.Key {
				if c.Now != nil {
					return nil
				}
				return reconcile.OwnerKeys(c, "DaemonSet")
			},
			reconcile.Nodes: func(v reconcile.View, c reconcile.Object) []reconcile.Key {
				now, _ := c.Now.(*corev1.Node)
				prev, _ := c.Prev.(*corev1.Node)
				if now != nil && prev != nil && equality.Semantic.DeepEqual(now.Labels, prev.Labels) && equality.Semantic.DeepEqual(now.Spec.Taints, prev.Spec.Taints) {
					return nil
				}
				return daemonSetKeys(v, "", func(*appsv1.DaemonSet) bool { return true })
			},
		},
		Significant: workload.Milestone,
		Step:        reconcile.Each(reconcile.DaemonSets, syncDaemonSet),
	}
}

// syncDaemonSet keeps one up-to-date pod on each eligible node.
func syncDaemonSet(step *reconcile.Step, set *appsv1.DaemonSet) {
	if set.DeletionTimestamp != nil {
		return
	}
	s := &daemonStep{Step: step, set: set}
	s.EventSource("daemonset-controller", daemonSetKind)
	selector := reconcile.SelectorOf(s.set.Spec.Selector)
	if selector.Empty() {
		s.Record(corev1.EventTypeWarning, "SelectingAll", "This daemon set is selecting all pods. A non-empty selector is required.")
		return
	}
	status := *s.set.Status.DeepCopy()
	history := workload.ReadLineage(s.Step, workload.Lineage{Owner: s.set, Kind: daemonSetKind,
		Selector: selector, Label: appsv1.DefaultDaemonSetUniqueLabelKey,
		Hash: func(t *corev1.PodTemplateSpec, _ []byte, collisions *int32) string {
			return workload.TemplateHash(t, collisions)
		}})
	latest, err := history.Latest(s.Step, &s.set.Spec.Template, &status.CollisionCount)
	if err != nil {
		s.Record(corev1.EventTypeWarning, "FailedUpdate", err.Error())
		return
	}
	s.hash = latest.Labels[appsv1.DefaultDaemonSetUniqueLabelKey]
	s.model = daemonPod(s.set, s.hash)
	pods := workload.Claim(s.Step,
		workload.Claims[*corev1.Pod]{Resource: reconcile.Pods, Owner: s.set, Kind: daemonSetKind, Selector: selector})
	s.survey(pods)
	s.manage()
	if s.set.Spec.UpdateStrategy.Type == appsv1.RollingUpdateDaemonSetStrategyType && len(s.doom)+len(s.births) == 0 {
		s.roll()
	}
	s.apply(s.storeStatus(status))
	live := map[string]bool{latest.Name: true}
	for _, r := range history.List {
		for _, p := range pods {
			if p.Labels[appsv1.DefaultDaemonSetUniqueLabelKey] == r.Labels[appsv1.DefaultDaemonSetUniqueLabelKey] {
				live[r.Name] = true
			}
		}
	}
	if limit := s.set.Spec.RevisionHistoryLimit; limit != nil {
		oldInUse := int32(len(live) - 1) // unlike a StatefulSet's, they count against the limit
		history.Prune(s.Step, new(max(0, *limit-oldInUse)), live)
	}
}

func daemonSetKeys(v reconcile.View, namespace string, fits func(*appsv1.DaemonSet) bool) []reconcile.Key {
	var keys []reconcile.Key
	for _, d := range reconcile.Typed[*appsv1.DaemonSet](v.List(reconcile.DaemonSets, namespace, nil)) {
		if fits(d) {
			keys = append(keys, reconcile.NameKey(d))
		}
	}
	return keys
}

// daemonStep is one step of one DaemonSet.
type daemonStep struct {
	*reconcile.Step
	set *appsv1.DaemonSet

	hash   string // of the template, in the pods' labels
	model  *corev1.Pod
	nodes  []daemonNode
	doom   []*corev1.Pod
	births []string // nodes to make a pod for
}

// daemonNode is a node and what the set has on it. starts says that a pod should be there, stays that one that is there
// may go on: a taint NoSchedule comes between the two.
type daemonNode struct {
	name         string
	starts, stay bool
	pods         []*corev1.Pod // oldest first, those on their way out included
}

// survey sorts the pods by node, and asks of each node whether it fits. A pod for a node that does not exist will never be bound.
func (s *daemonStep) survey(pods []*corev1.Pod) {
	on := map[string][]*corev1.Pod{}
	for _, p := range pods {
		if node := daemonTarget(p); node != "" && !(workload.PodEnded(p) && p.DeletionTimestamp != nil) {
			on[node] = append(on[node], p)
		}
	}
	affinity := nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: s.set.Spec.Template.Spec})
	for _, n := range reconcile.Typed[*corev1.Node](s.List(reconcile.Nodes, "", nil)) {
		d := daemonNode{name: n.Name, pods: on[n.Name]}
		sort.SliceStable(d.pods, func(i, j int) bool { return olderDaemon(d.pods[i], d.pods[j]) })
		delete(on, n.Name)
		fits, err := affinity.Match(n)
		if want := s.set.Spec.Template.Spec.NodeName; err == nil && fits && (want == "" || want == n.Name) {
			d.starts, d.stay = s.bears(n.Spec.Taints)
		}
		s.nodes = append(s.nodes, d)
	}
	for _, p := range pods {
		if _, missing := on[daemonTarget(p)]; missing && p.Spec.NodeName == "" && p.DeletionTimestamp == nil {
			s.doom = append(s.doom, p)
		}
	}
}

// olderDaemon: a bound pod goes before an unbound one, then by age.
func olderDaemon(a, b *corev1.Pod) bool {
	if (a.Spec.NodeName == "") != (b.Spec.NodeName == "") {
		return a.Spec.NodeName != ""
	}
	if !a.CreationTimestamp.Equal(&b.CreationTimestamp) {
		return a.CreationTimestamp.Before(&b.CreationTimestamp)
	}
	return a.Name < b.Name
}

// bears asks the tolerations that daemon pods have about a node's taints.
func (s *daemonStep) bears(taints []corev1.Taint) (starts, stays bool) {
	starts, stays = true, true
	for i := range taints {
		t, borne := &taints[i], false
		for j := range s.model.Spec.Tolerations {
			borne = borne || s.model.Spec.Tolerations[j].ToleratesTaint(klog.Background(), t, false)
		}
		switch {
		case borne:
		case t.Effect == corev1.TaintEffectNoExecute:
			starts, stays = false, false
		case t.Effect == corev1.TaintEffectNoSchedule:
			starts = false
		}
	}
	return starts, stays
}

// manage finds nodes that lack their pod, and pods that are too many, ended, or on the wrong node.
func (s *daemonStep) manage() {
	surge, _ := s.fences(1) // a percentage allows a surge even if no node is eligible
	for _, n := range s.nodes {
		if !n.stay {
			s.doom = append(s.doom, standing(n.pods)...)
			continue
		}
		if len(n.pods) == 0 {
			if n.starts {
				s.births = append(s.births, n.name)
			}
			continue
		}
		var run []*corev1.Pod
		for _, p := range standing(n.pods) {
			if !workload.PodEnded(p) {
				run = append(run, p)
			} else {
				s.ended(p, n.name)
			}
		}
		switch {
		case surge > 0 && len(run) == 0 && n.starts && len(standing(n.pods)) == 0:
			s.births = append(s.births, n.name)
		case surge > 0:
			s.prunePair(run)
		case len(run) > 1:
			s.doom = append(s.doom, run[1:]...)
		}
	}
}

// ended deletes a pod that ended, and says so.
func (s *daemonStep) ended(p *corev1.Pod, node string) {
	if p.Status.Phase == corev1.PodSucceeded {
		s.Record(corev1.EventTypeNormal, "SucceededDaemonPod", fmt.Sprintf("Found succeeded daemon pod %s/%s on node %s, will try to delete it", p.Namespace, p.Name, node))
	} else {
		if due := p.CreationTimestamp.Add(failedDaemonRest); due.After(s.Now()) {
			s.RequeueAt(due)
			return
		}
		s.Record(corev1.EventTypeWarning, "FailedDaemonPod", fmt.Sprintf("Found failed daemon pod %s/%s on node %s, will try to kill it", p.Namespace, p.Name, node))
	}
	s.doom = append(s.doom, p)
}

// prunePair leaves of the pods of a node an old and a new one, and only while the old one is ready and the new one not yet available.
func (s *daemonStep) prunePair(run []*corev1.Pod) {
	if len(run) < 2 {
		return
	}
	var latest, old *corev1.Pod
	for _, p := range run {
		switch {
		case s.updated(p) && latest == nil:
			latest = p
		case !s.updated(p) && old == nil:
			old = p
		default:
			s.doom = append(s.doom, p)
		}
	}
	if latest != nil && old != nil && (!podutils.IsPodReady(old) || s.available(latest)) {
		s.doom = append(s.doom, old)
	}
}

// apply makes the writes. stored is the one of the status, which a refused pod must not hold up.
func (s *daemonStep) apply(stored []reconcile.Write) {
	w := workload.PodWriter{Step: s.Step, Status: stored}
	ref := reconcile.ControllerRef(s.set, daemonSetKind)
	s.Add(w.Create(min(len(s.births), workload.Burst), func(i int) *corev1.Pod {
		p := s.model.DeepCopy()
		p.OwnerReferences = []metav1.OwnerReference{ref}
		pinTo(p, s.births[i])
		return p
	})...)
	s.Add(w.Delete(s.doom[:min(len(s.doom), workload.Burst)])...)
	s.Add(stored...)
}

// storeStatus counts, and makes the write of what changed.
func (s *daemonStep) storeStatus(status appsv1.DaemonSetStatus) []reconcile.Write {
	fresh := appsv1.DaemonSetStatus{ObservedGeneration: s.set.Generation, CollisionCount: status.CollisionCount, Conditions: status.Conditions}
	for _, n := range s.nodes {
		if !n.starts {
			if len(n.pods) > 0 {
				fresh.NumberMisscheduled++
			}
			continue
		}
		fresh.DesiredNumberScheduled++
		if len(n.pods) == 0 {
			continue
		}
		fresh.CurrentNumberScheduled++
		p := n.pods[0]
		if podutils.IsPodReady(p) {
			fresh.NumberReady++
			if s.available(p) {
				fresh.NumberAvailable++
			}
		}
		if s.updated(p) {
			fresh.UpdatedNumberScheduled++
		}
	}
	fresh.NumberUnavailable = fresh.DesiredNumberScheduled - fresh.NumberAvailable
	if equality.Semantic.DeepEqual(fresh, s.set.Status) {
		return nil
	}
	return []reconcile.Write{s.StatusWrite(fresh)}
}
