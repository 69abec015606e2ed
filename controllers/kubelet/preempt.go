package kubelet

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	schedulinghelper "k8s.io/component-helpers/scheduling/corev1"
)

// A critical pod that lacks resources on its node takes those of other pods. Unlike the scheduler, the kubelet chooses
// its victims by QoS class, ignores disruption budgets, and leaves the victims in the API as Failed.

const (
	criticalPriority = 2_000_000_000 // of system-cluster-critical
	reasonPreempting = "Preempting"
	preemptionPoll   = time.Second // for a victim that does not wake this pod
)

func isCritical(p *corev1.Pod) bool { return schedulinghelper.PodPriority(p) >= criticalPriority }

// makeRoom turns pods into victims until nothing is lacking. If that is impossible, it changes nothing.
func (u *admittedUsage) makeRoom(pod *corev1.Pod, lack amounts) error {
	if len(lack) == 0 {
		return nil
	}
	candidates := slices.DeleteFunc(slices.Clone(u.pods), func(p *corev1.Pod) bool {
		isStatic := p.Annotations[corev1.MirrorPodAnnotationKey] != ""
		return isStatic || schedulinghelper.PodPriority(p) >= schedulinghelper.PodPriority(pod)
	})
	if rest := lack.after(candidates...); len(rest) > 0 {
		var list []byte
		for _, name := range rest.names() {
			list = fmt.Appendf(list, "(res: %s, q: %d), ", name, rest[name])
		}
		return fmt.Errorf("preemption: error finding a set of pods to preempt: "+
			"no set of running pods found to reclaim resources: [%s]", list)
	}
	for _, victim := range chooseVictims(candidates, lack) {
		u.victims = append(u.victims, victim)
		u.pods = without(u.pods, victim)
		u.requested = u.requested.after(victim)
	}
	return nil
}

// chooseVictims takes from each QoS class only what all the lower classes together cannot provide.
func chooseVictims(candidates []*corev1.Pod, lack amounts) (victims []*corev1.Pod) {
	classes := []corev1.PodQOSClass{corev1.PodQOSGuaranteed, corev1.PodQOSBurstable, corev1.PodQOSBestEffort}
	for _, class := range classes {
		var members, lower []*corev1.Pod
		for _, p := range candidates {
			if cmp.Or(p.Status.QOSClass, corev1.PodQOSBestEffort) == class {
				members = append(members, p)
			} else {
				lower = append(lower, p)
			}
		}
		for rest := lack.after(victims...).after(lower...); len(rest) > 0; {
			next := slices.MinFunc(members, rest.compareVictims)
			victims = append(victims, next)
			members = without(members, next)
			rest = rest.after(next)
		}
		candidates = lower
	}
	return victims
}

func without(pods []*corev1.Pod, pod *corev1.Pod) []*corev1.Pod {
	return slices.DeleteFunc(pods, func(p *corev1.Pod) bool { return p == pod })
}

// after subtracts what the pods hold, and keeps the amounts that remain positive.
func (a amounts) after(pods ...*corev1.Pod) amounts {
	rest := maps.Clone(a)
	for _, p := range pods {
		for name, held := range heldBy(p) {
			rest[name] -= held
		}
	}
	maps.DeleteFunc(rest, func(_ corev1.ResourceName, left int64) bool { return left <= 0 })
	return rest
}

// compareVictims prefers the pod that leaves the least of a shortage, and then the smaller one.
func (a amounts) compareVictims(x, y *corev1.Pod) int {
	uncovered := func(p *corev1.Pod) (squares float64) {
		rest := a.after(p)
		for _, name := range rest.names() {
			share := float64(rest[name]) / float64(a[name])
			squares += share * share
		}
		return squares
	}
	bySize := func(name corev1.ResourceName) int { return cmp.Compare(heldBy(x)[name], heldBy(y)[name]) }
	return cmp.Or(cmp.Compare(uncovered(x), uncovered(y)), bySize(corev1.ResourceMemory), bySize(corev1.ResourceCPU))
}

// preempt has the victims' workers stop them, and reports whether all have stopped.
func (k *Kubelet) preempt(pod *corev1.Pod, victims []*corev1.Pod) (done bool) {
	const message = "Preempted in order to admit critical pod"
	done = true
	for _, victim := range victims {
		w := k.workerOf(victim.UID)
		if w == nil { // Step has not seen it yet
			done = false
			continue
		}
		w.mu.Lock()
		done = done && w.stopped
		w.preemptor = cmp.Or(w.preemptor, pod.UID)
		interrupt := w.evict == nil && !w.mustEnd()
		if interrupt {
			w.evict = &reason{reasonPreempting, message}
			if w.cancel != nil {
				w.cancel()
			}
		}
		w.mu.Unlock()
		if interrupt {
			k.event(victim, "", corev1.EventTypeWarning, reasonPreempting, message)
			k.changed(victim.UID)
		}
	}
	return done
}

func (k *Kubelet) isPreempted(pod *corev1.Pod) bool {
	w := k.workerOf(pod.UID)
	if w == nil {
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.preemptor != ""
}

// awaitRoom notes whether a pod's admission has to be repeated once its victims have stopped.
func (k *Kubelet) awaitRoom(w *worker, waits bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.awaitsRoom = waits
	if waits {
		w.admissionPending = true
		w.again(k.Clock.Now().Add(preemptionPoll))
	}
}

// withDisruption adds the condition by which a Job's failure policy recognizes a victim, unless it is already true.
func withDisruption(list []corev1.PodCondition, generation int64, at time.Time) []corev1.PodCondition {
	if old := findCondition(list, corev1.DisruptionTarget); old != nil && old.Status == corev1.ConditionTrue {
		return list
	}
	list = slices.DeleteFunc(list, func(c corev1.PodCondition) bool { return c.Type == corev1.DisruptionTarget })
	return append(list, corev1.PodCondition{
		Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: corev1.PodReasonTerminationByKubelet,
		Message:            "Pod was preempted by Kubelet to accommodate a critical pod.",
		ObservedGeneration: generation, LastTransitionTime: stamp(at),
	})
}
