// Package statefulset implements the StatefulSet controller.
package statefulset

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/kubectl/pkg/util/podutils"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// The StatefulSet controller keeps pods that have names: NAME-0, NAME-1 and so on, each with claims of its own.
// Key: a StatefulSet. Woken by it, its pods and its claims.
//
// Ordered (the default), a step does at most one thing to pods, and nothing while an earlier pod is not available: create the
// first missing one, else delete the last surplus one, else delete the last outdated one. Parallel, it does all of each.

// New is statefulset-controller.
func New() reconcile.Controller {
	return reconcile.Controller{
		Name: "statefulset-controller",
		For:  reconcile.StatefulSets,
		Keys: reconcile.Watches{
			reconcile.StatefulSets:           reconcile.Itself,
			reconcile.Pods:                   setsForPod,
			reconcile.PersistentVolumeClaims: setsForClaim,
		},
		Significant: workload.Milestone,
		Step:        reconcile.Each(reconcile.StatefulSets, syncStatefulSet),
	}
}

// setsForPod returns a pod's owner, and the set that it is named after, which may adopt it or wait for its name.
func setsForPod(v reconcile.View, c reconcile.Object) []reconcile.Key {
	keys := reconcile.OwnerKeys(c, "StatefulSet")
	if c.Now != nil && !reconcile.Strayed(c) {
		return keys
	}
	k := reconcile.NameKey(c.Current())
	k.Name = k.Name[:max(0, strings.LastIndexByte(k.Name, '-'))]
	if !slices.Contains(keys, k) && v.Get(reconcile.StatefulSets, k.Namespace, k.Name) != nil {
		keys = append(keys, k)
	}
	return keys
}

// syncStatefulSet creates missing pods, deletes surplus ones and replaces outdated ones, in that order.
func syncStatefulSet(step *reconcile.Step, set *appsv1.StatefulSet) {
	if set.Spec.Replicas == nil {
		return
	}
	s := &setStep{Step: step, set: set}
	s.EventSource("statefulset-controller", workload.StatefulSetKind)
	selector := reconcile.SelectorOf(s.set.Spec.Selector)
	pods := workload.Claim(s.Step, workload.Claims[*corev1.Pod]{Resource: reconcile.Pods,
		Owner: s.set, Kind: workload.StatefulSetKind, Selector: selector,
		Member: func(p *corev1.Pod) bool { return ordinal(s.set, p.Name) >= 0 }})
	collisions := new(int32)
	if s.set.Status.CollisionCount != nil {
		*collisions = *s.set.Status.CollisionCount
	}
	history := workload.ReadLineage(s.Step, workload.Lineage{Owner: s.set, Kind: workload.StatefulSetKind,
		Selector: selector, Hash: workload.PatchHash, Label: workload.RevisionHashLabel})
	update := history.Newest()
	edited := s.set.Status.ObservedGeneration != s.set.Generation || reconcile.IsTrial(s)
	if update == nil || update.Name != s.set.Status.UpdateRevision || edited {
		var err error // the template is new, or may be: to compare it costs more than all the rest
		if update, err = history.Latest(s.Step, &s.set.Spec.Template, &collisions); err != nil {
			s.Record(corev1.EventTypeWarning, "FailedUpdate", err.Error())
			return
		}
	}
	s.update, s.current = update, history.Named(s.set.Status.CurrentRevision)
	if s.current == nil {
		s.current = update
	}
	s.status = appsv1.StatefulSetStatus{
		ObservedGeneration: s.set.Generation, CurrentRevision: s.current.Name, UpdateRevision: update.Name,
		CollisionCount: collisions, Conditions: s.set.Status.Conditions,
	}
	live := map[string]bool{s.current.Name: true, update.Name: true}
	for _, p := range pods {
		live[p.Labels[appsv1.StatefulSetRevisionLabel]] = true
	}
	history.Prune(s.Step, s.set.Spec.RevisionHistoryLimit, live) // first, because a failed write skips the later ones
	s.sort(pods)
	s.count(pods)
	s.truth = s.statusWrites()
	strategy := s.set.Spec.UpdateStrategy.Type
	recreates := strategy == appsv1.RecreateStatefulSetStrategyType
	if s.set.DeletionTimestamp == nil && (!recreates || s.clear()) && s.scale() && strategy == appsv1.RollingUpdateStatefulSetStrategyType {
		s.roll()
	}
	if n := *s.set.Spec.Replicas; s.status.UpdatedReplicas == n && s.status.ReadyReplicas == n && s.status.Replicas == n {
		s.status.CurrentReplicas, s.status.CurrentRevision = n, s.status.UpdateRevision // the rollout is over
		if recreates {
			s.finishRecreate()
		}
	}
	s.Add(s.statusWrites()...)
}

// setStep is one step of one StatefulSet.
type setStep struct {
	*reconcile.Step
	set *appsv1.StatefulSet

	current, update *appsv1.ControllerRevision
	have            []*corev1.Pod                      // that should be there, lowest ordinal first; a set may want a billion more
	surplus         []*corev1.Pod                      // that should not, highest ordinal first
	templates       map[string]*corev1.PodTemplateSpec // of revisions, once read
	status          appsv1.StatefulSetStatus
	blocked         bool              // a replica has failed, so no pod is scaled down or replaced
	truth           []reconcile.Write // stores the status before anything was done: what follows a refused write
}

func (s *setStep) parallel() bool {
	return s.set.Spec.PodManagementPolicy == appsv1.ParallelPodManagement
}

// sort tells the pods that should be there from the others.
func (s *setStep) sort(pods []*corev1.Pod) {
	for _, p := range pods {
		if i := s.place(p); i >= 0 && i < int(*s.set.Spec.Replicas) {
			s.have = append(s.have, p)
		} else {
			s.surplus = append(s.surplus, p)
		}
	}
	slices.SortFunc(s.have, func(a, b *corev1.Pod) int { return s.place(a) - s.place(b) })
	slices.SortFunc(s.surplus, func(a, b *corev1.Pod) int { return s.place(b) - s.place(a) })
}

// available says that a pod has been ready for long enough.
func (s *setStep) available(p *corev1.Pod) bool {
	return workload.PodAvailable(p, s.set.Spec.MinReadySeconds, s.Now())
}

// away says that a pod serves nobody.
func (s *setStep) away(p *corev1.Pod) bool { return !s.available(p) || p.DeletionTimestamp != nil }

// count fills the numbers of the status.
func (s *setStep) count(pods []*corev1.Pod) {
	for _, p := range pods {
		s.status.Replicas++
		if p.Status.Phase == corev1.PodRunning && podutils.IsPodReady(p) {
			s.status.ReadyReplicas++
			if s.available(p) {
				s.status.AvailableReplicas++
			} else {
				s.RequeueAt(workload.AvailableAt(p, s.set.Spec.MinReadySeconds))
			}
		}
		if p.DeletionTimestamp != nil {
			continue
		}
		if p.Labels[appsv1.StatefulSetRevisionLabel] == s.current.Name {
			s.status.CurrentReplicas++
		}
		if p.Labels[appsv1.StatefulSetRevisionLabel] == s.update.Name {
			s.status.UpdatedReplicas++
		}
	}
}

// scale creates missing pods and deletes surplus ones, and reports whether the sync continues. A Parallel set deletes
// first, so that a quota which refuses a new pod cannot keep it from shrinking.
func (s *setStep) scale() bool {
	if s.parallel() {
		return s.shrink() && s.replicas()
	}
	return s.replicas() && s.shrink()
}

// replicas sees to the pods that there should be, and says whether the step goes on.
func (s *setStep) replicas() bool {
	have, born := s.have, 0
	for i := range int(*s.set.Spec.Replicas) {
		// Upstream handles a Parallel set in batches of 1, 2, 4 and so on, and stops after one in which a pod fails.
		if startsBatch := i&(i+1) == 0; startsBatch && s.blocked {
			return false
		}
		fine := false
		switch {
		case len(have) > 0 && s.place(have[0]) == i:
			fine = s.replica(have[0])
			have = have[1:]
		case born == workload.Burst:
			return false
		default:
			s.birth(i)
			born++
		}
		if !fine && !s.parallel() {
			return false
		}
	}
	return !s.blocked
}

// nameTaken reports whether a pod outside the set has the name of a missing replica.
func (s *setStep) nameTaken(place int) bool {
	name := fmt.Sprintf("%s-%d", s.set.Name, first(s.set)+place)
	return reconcile.Get[*corev1.Pod](s, reconcile.Pods, s.set.Namespace, name) != nil
}

// birth makes the pod of a place and its claims, unless those of its predecessor are still on their way out.
func (s *setStep) birth(place int) {
	p, err := s.newPod(place)
	if err != nil {
		s.Record(corev1.EventTypeWarning, "FailedUpdate", err.Error())
		return
	}
	if s.claimsStale(p) {
		return
	}
	err = s.createClaims(p)
	if err == nil && s.nameTaken(place) { // an attempt would charge the quota, and skip the rest of the batch
		err = apierrors.NewAlreadyExists(reconcile.Pods, p.Name)
		s.blocked = true
	}
	if err != nil {
		s.Record(corev1.EventTypeWarning, "FailedCreate", s.podMessage("Create", p, "failed error: "+err.Error()))
		return
	}
	s.ownClaims(p) // they may be older than the policy
	s.create(p)
}

// replica sees to one that is there, and says whether its successors may be looked at.
func (s *setStep) replica(p *corev1.Pod) bool {
	if workload.PodEnded(p) {
		if p.DeletionTimestamp == nil {
			s.delete(p)
		}
		return false
	}
	pending := p.Status.Phase == corev1.PodPending
	if pending {
		if s.createClaims(p) != nil {
			return false
		}
		s.ownClaims(p)
	}
	if s.away(p) && !s.parallel() {
		return false
	}
	updated := !pending && s.ownClaims(p)
	if claim := s.unmountedClaim(p); claim != "" { // an adopted pod, whose data a replacement would not find
		if pending || s.createClaims(p) == nil {
			result := "failed error: it does not mount pvc " + claim + ", and a pod's volumes cannot be changed"
			s.Record(corev1.EventTypeWarning, "FailedUpdate", s.podMessage("Update", p, result))
		}
		s.blocked = true
		return false
	}
	if p.Labels[appsv1.StatefulSetPodNameLabel] != p.Name {
		updated = true
		s.Add(reconcile.Mutation(s.Key, reconcile.Pods, "", p, func(now *corev1.Pod) error {
			if now.Labels == nil {
				now.Labels = map[string]string{}
			}
			now.Labels[appsv1.StatefulSetPodNameLabel] = now.Name
			now.Labels[appsv1.PodIndexLabel] = strconv.Itoa(ordinal(s.set, now.Name))
			return nil
		}))
	}
	if updated {
		s.Record(corev1.EventTypeNormal, "SuccessfulUpdate", s.podMessage("Update", p, "successful"))
	}
	return true
}

// shrink deletes surplus pods from the end, and says whether the step goes on.
func (s *setStep) shrink() bool {
	for _, p := range s.surplus {
		s.ownClaims(p)
	}
	var sick *corev1.Pod // the first one; it does not wait for itself
	for i := len(s.surplus) - 1; i >= 0 && sick == nil; i-- {
		if s.away(s.surplus[i]) {
			sick = s.surplus[i]
		}
	}
	for _, p := range s.surplus {
		switch {
		case s.parallel() && p.DeletionTimestamp == nil:
			s.delete(p)
		case s.parallel():
		case p.DeletionTimestamp != nil || (!s.available(p) && p != sick):
			return false
		default:
			s.delete(p)
			return false
		}
	}
	return true
}

// roll deletes outdated pods from the end, above the partition, as far as maxUnavailable allows. Parallel, pods that are
// unavailable already go first, whatever the limit.
func (s *setStep) roll() {
	partition, most := 0, 1
	if u := s.set.Spec.UpdateStrategy.RollingUpdate; u != nil {
		if u.Partition != nil {
			partition = int(*u.Partition)
		}
		n, err := intstr.GetScaledValueFromIntOrPercent(intstr.ValueOrDefault(u.MaxUnavailable, intstr.FromInt32(1)), max(0, int(*s.set.Spec.Replicas)-partition), false)
		if err != nil {
			s.Record(corev1.EventTypeWarning, "FailedUpdate", err.Error())
			return
		}
		most = max(1, n)
	}
	most -= max(0, int(*s.set.Spec.Replicas)-partition) // each place counts as unavailable until its pod is found serving
	var outdated []*corev1.Pod
	for _, p := range slices.Backward(s.have) {
		if s.place(p) < partition {
			break
		}
		if !s.away(p) {
			most++
		}
		if p.DeletionTimestamp == nil && p.Labels[appsv1.StatefulSetRevisionLabel] != s.update.Name {
			outdated = append(outdated, p)
		}
	}
	for _, p := range outdated {
		if s.parallel() && !s.available(p) {
			s.delete(p)
			s.status.CurrentReplicas--
		}
	}
	for _, p := range outdated {
		if most > 0 && (!s.parallel() || s.available(p)) {
			s.delete(p)
			s.status.CurrentReplicas--
			most--
		}
	}
}

// create makes a pod.
func (s *setStep) create(p *corev1.Pod) {
	w := reconcile.Creation(s.Key, reconcile.Pods, p)
	w.Ignore = reconcile.Terminating
	s.writePod("Create", p, w)
}

// delete deletes one.
func (s *setStep) delete(p *corev1.Pod) {
	s.writePod("Delete", p, reconcile.Deletion(s.Key, reconcile.Pods, p))
}

// writePod plans a write to a pod, with the events that report its result.
func (s *setStep) writePod(verb string, p *corev1.Pod, w reconcile.Write) {
	w.OnSuccess(s.Event(corev1.EventTypeNormal, "Successful"+verb, s.podMessage(verb, p, "successful")))
	w.OnFailure(s.Event(corev1.EventTypeWarning, "Failed"+verb, s.podMessage(verb, p, "failed error: ")), s.truth...)
	s.Add(w)
}

func (s *setStep) podMessage(verb string, p *corev1.Pod, result string) string {
	return fmt.Sprintf("%s Pod %s in StatefulSet %s %s", verb, p.Name, s.set.Name, result)
}

// statusWrites stores the status as it is now, when it changed.
func (s *setStep) statusWrites() []reconcile.Write {
	if equality.Semantic.DeepEqual(s.status, s.set.Status) {
		return nil
	}
	return []reconcile.Write{s.StatusWrite(s.status)}
}
