package job

import (
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/kubectl/pkg/util/podutils"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// The pods of a Job: how they count, how many there should be, and how long to wait after failures.

// tracked says that a pod is still to be counted.
func tracked(p *corev1.Pod) bool { return slices.Contains(p.Finalizers, jobFinalizer) }

// count fills the numbers of the status, and those that decide about the Job.
func (s *jobStep) count() {
	if s.status.UncountedTerminatedPods == nil {
		s.status.UncountedTerminatedPods = &batchv1.UncountedTerminatedPods{}
	}
	u := s.status.UncountedTerminatedPods
	known := uidSet(u)
	s.succeeded = s.status.Succeeded + int32(len(u.Succeeded))
	s.failed = s.status.Failed + int32(len(u.Failed))
	if s.indexed() {
		s.completed = parseIndexes(s.status.CompletedIndexes, int(*s.job.Spec.Completions))
	}
	ready, terminating := int32(0), int32(0)
	var indexes []int
	for _, p := range s.pods {
		if workload.PodActive(p) {
			s.active = append(s.active, p)
			if podutils.IsPodReady(p) {
				ready++
			}
		} else if workload.PodTerminating(p) {
			terminating++
		}
		if !tracked(p) || known[p.UID] {
			continue
		}
		switch index, valid := s.index(p); s.end(p) {
		case corev1.PodSucceeded:
			s.succeeded++
			if valid {
				indexes = append(indexes, index)
			}
		case corev1.PodFailed:
			s.failed++
		}
	}
	if s.indexed() {
		s.completed = s.completed.with(indexes)
		s.succeeded = int32(s.completed.size())
		s.status.Succeeded, s.status.CompletedIndexes = s.succeeded, s.completed.String()
	}
	if s.limitedPerIndex() {
		s.countPerIndex()
	}
	s.status.Active, s.status.Ready, s.status.Terminating = int32(len(s.active)), &ready, &terminating
}

// uidSet holds the pods that were taken down as ended.
func uidSet(u *batchv1.UncountedTerminatedPods) map[types.UID]bool {
	set := make(map[types.UID]bool, len(u.Succeeded)+len(u.Failed))
	for _, uid := range slices.Concat(u.Succeeded, u.Failed) {
		set[uid] = true
	}
	return set
}

// end says how a pod counts that ended by itself: as succeeded, as failed, or not at all ("").
func (s *jobStep) end(p *corev1.Pod) corev1.PodPhase {
	_, valid := s.index(p)
	switch {
	case !valid:
		return ""
	case p.Status.Phase == corev1.PodSucceeded:
		return corev1.PodSucceeded
	case p.Status.Phase != corev1.PodFailed && s.job.DeletionTimestamp != nil:
		return "" // upstream has released the pod by the time that the garbage collector deletes it
	case p.Status.Phase == corev1.PodFailed, p.DeletionTimestamp != nil && s.replacesTerminating():
		if action, _ := failurePolicy(s.job, p); action != batchv1.PodFailurePolicyActionIgnore {
			return corev1.PodFailed
		}
	}
	return ""
}

// uncounted takes down the pods that have ended since the last step, and gives them with those that an interrupted step had
// taken down. The list in the status is bounded, so more of them may be left for the next step.
func (s *jobStep) uncounted(verdict *batchv1.JobCondition) (ended []*corev1.Pod, more bool) {
	u := s.status.UncountedTerminatedPods
	known := uidSet(u)
	failed := verdict != nil && verdict.Type == batchv1.JobFailureTarget
	for _, p := range s.pods {
		gone := workload.PodEnded(p) || (p.DeletionTimestamp != nil && s.replacesTerminating())
		if !tracked(p) || (!gone && verdict == nil && s.job.DeletionTimestamp == nil) {
			continue
		}
		if index, valid := s.index(p); valid && s.heirless[index] == p && verdict == nil && s.job.DeletionTimestamp == nil {
			continue // until there is a pod that has its count
		}
		if len(ended) == workload.Burst {
			return ended, true
		}
		ended = append(ended, p)
		end := s.end(p)
		if _, valid := s.index(p); !gone && failed && valid {
			if action, _ := failurePolicy(s.job, p); action != batchv1.PodFailurePolicyActionIgnore {
				end = corev1.PodFailed // it was deleted, in step 3 at the latest
			}
		}
		switch {
		case known[p.UID]:
		case end == corev1.PodSucceeded && !s.indexed(): // of an indexed Job the index says it
			u.Succeeded = append(u.Succeeded, p.UID)
		case end == corev1.PodFailed:
			u.Failed = append(u.Failed, p.UID)
		}
	}
	return ended, false
}

// replacesTerminating says that a pod on its way out counts as failed already.
func (s *jobStep) replacesTerminating() bool {
	return s.job.Spec.PodReplacementPolicy == nil || *s.job.Spec.PodReplacementPolicy == batchv1.TerminatingOrFailed
}

// restartedTooOften is the back-off limit of pods that restart in place.
func (s *jobStep) restartedTooOften() bool {
	if s.job.Spec.Template.Spec.RestartPolicy != corev1.RestartPolicyOnFailure {
		return false
	}
	n := int32(0)
	for _, p := range s.pods {
		if !workload.PodEnded(p) {
			for _, c := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
				n += c.RestartCount
			}
		}
	}
	return n >= max(1, *s.job.Spec.BackoffLimit)
}

// wanted is how many pods should be active.
func (s *jobStep) wanted() int {
	switch {
	case s.suspended():
		return 0
	case s.job.Spec.Completions != nil:
		return int(max(0, min(*s.job.Spec.Parallelism, *s.job.Spec.Completions-s.succeeded)))
	case s.succeeded > 0: // the others may end as they like
		return len(s.active)
	}
	return int(*s.job.Spec.Parallelism)
}

// surplus picks the active pods that should not be: those too many, and in an indexed Job those whose index is out of range
// or has another pod. Those that are missed most stay.
func (s *jobStep) surplus() []*corev1.Pod {
	want, taken := s.wanted(), map[int]bool{}
	for _, p := range s.active {
		if index, valid := s.index(p); valid {
			taken[index] = true
		}
	}
	if len(s.active) <= want && (!s.indexed() || len(taken) == len(s.active)) {
		return nil
	}
	clear(taken)
	ranked := slices.Clone(s.active)
	workload.RankByProgress(ranked)
	var doomed []*corev1.Pod
	kept := 0
	for _, p := range slices.Backward(ranked) {
		index, valid := s.index(p)
		if !valid || kept == want || (s.indexed() && taken[index]) {
			doomed = append(doomed, p)
			continue
		}
		taken[index] = true
		kept++
	}
	slices.Reverse(doomed)
	return doomed[:min(len(doomed), workload.Burst)]
}

// missing is how many pods are to be made now: none while the Job waits after a failure.
func (s *jobStep) missing() int {
	n := s.wanted() - len(s.active)
	if !s.replacesTerminating() {
		n -= int(*s.status.Terminating)
	}
	if n <= 0 {
		return 0
	}
	if s.limitedPerIndex() {
		return min(n, workload.Burst) // each index waits for itself: see rested
	}
	if until := s.backoff(); until.After(s.now.Time) {
		s.RequeueAt(until)
		return 0
	}
	return min(n, workload.Burst)
}

// backoff is until when the Job waits after failures in a row. Pods that are being deleted and do not count are no failures.
func (s *jobStep) backoff() time.Time {
	var lastSuccess, last time.Time
	for _, p := range s.pods {
		if end := endOf(p); p.Status.Phase == corev1.PodSucceeded && end.After(lastSuccess) {
			lastSuccess = end
		}
	}
	failures := 0
	for _, p := range s.pods {
		end := endOf(p)
		if p.Status.Phase != corev1.PodFailed || !end.After(lastSuccess) || (p.DeletionTimestamp != nil && !tracked(p)) {
			continue
		}
		failures++
		if end.After(last) {
			last = end
		}
	}
	if failures == 0 {
		return time.Time{}
	}
	return last.Add(jobBackoff(failures))
}

// jobBackoff is how long to wait after so many failures in a row.
func jobBackoff(failures int) time.Duration {
	if failures >= 8 {
		return jobBackoffMost
	}
	return min(jobBackoffMost, jobBackoffFirst<<(failures-1))
}

// endOf is when the last container of a pod ended.
func endOf(p *corev1.Pod) time.Time {
	end := time.Time{}
	for _, c := range p.Status.ContainerStatuses {
		if c.State.Terminated != nil && c.State.Terminated.FinishedAt.After(end) {
			end = c.State.Terminated.FinishedAt.Time
		}
	}
	if c := workload.PodCondition(p, corev1.PodReady); end.IsZero() && c != nil {
		end = c.LastTransitionTime.Time
	}
	if end.IsZero() {
		end = p.CreationTimestamp.Time
	}
	return end
}

// podWriter makes the writes of pods. When one is refused, the status says what there is without them.
func (s *jobStep) podWriter() *workload.PodWriter {
	return &workload.PodWriter{Step: s.Step, Status: []reconcile.Write{s.StatusWrite(s.status)}}
}

// create makes n pods.
func (s *jobStep) create(n int) {
	var free []int
	if s.indexed() {
		free = s.freeIndexes(n)
		if s.limitedPerIndex() {
			free = s.rested(free)
		}
		n = len(free)
	}
	ref := reconcile.ControllerRef(s.job, jobKind)
	s.Add(s.podWriter().Create(n, func(i int) *corev1.Pod {
		p := workload.PodFromTemplate(&s.job.Spec.Template, s.job, ref)
		p.Finalizers = append(reconcile.Without(p.Finalizers, jobFinalizer), jobFinalizer)
		if s.indexed() {
			giveIndex(p, s.job.Name, free[i])
			if s.limitedPerIndex() {
				s.inherit(p, free[i])
			}
		}
		return p
	})...)
	s.status.Active += int32(n)
}

// delete ends active pods.
func (s *jobStep) delete(pods []*corev1.Pod) {
	s.Add(s.podWriter().Delete(pods)...)
	for _, p := range pods {
		s.status.Active--
		*s.status.Terminating++
		if podutils.IsPodReady(p) {
			*s.status.Ready--
		}
	}
}

// letGo makes the writes that take the finalizer from pods.
func (s *jobStep) letGo(pods []*corev1.Pod) {
	beside := false
	for _, p := range pods {
		if tracked(p) {
			w := reconcile.WithoutFinalizer(s.Key, reconcile.Pods, p, jobFinalizer)
			w.Beside, beside = beside, true
			s.Add(w)
		}
	}
}
