package job

import (
	"strconv"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/internal/workload"
)

// spec.backoffLimitPerIndex: each index of a Job fails by itself, and the others go on (KEP 3850).
//
// How often an index has failed stands in an annotation of its newest pod, and nowhere else. So the last pod that failed
// keeps its finalizer until there is another that inherits its count: the heir.

func (s *jobStep) limitedPerIndex() bool { return s.job.Spec.BackoffLimitPerIndex != nil }

// countPerIndex finds the indexes that have failed for good, and the last failed pod of each one that will be tried again.
func (s *jobStep) countPerIndex() {
	if old := s.status.FailedIndexes; old != nil {
		s.failedIndexes = parseIndexes(*old, int(*s.job.Spec.Completions))
	}
	var failed []int
	for _, p := range s.pods {
		if index, valid := s.index(p); valid && tracked(p) && s.failsIndex(p) {
			failed = append(failed, index)
		}
	}
	s.failedIndexes = s.failedIndexes.with(failed)
	s.status.FailedIndexes = new(s.failedIndexes.String())

	over := s.completed.with(indexesOf(s, s.active))
	s.heirless = map[int]*corev1.Pod{}
	for _, p := range s.pods {
		index, valid := s.index(p)
		if !valid || !tracked(p) || !s.hasFailed(p) || over.has(index) || s.failedIndexes.has(index) {
			continue
		}
		if last := s.heirless[index]; last == nil || failuresOf(last) <= failuresOf(p) && !endOf(p).Before(endOf(last)) {
			s.heirless[index] = p
		}
	}
}

// hasFailed tells whether a pod failed, counted or not.
func (s *jobStep) hasFailed(p *corev1.Pod) bool {
	return p.Status.Phase == corev1.PodFailed || workload.PodTerminating(p) && s.replacesTerminating()
}

// failsIndex tells whether a pod's index is not tried again after it.
func (s *jobStep) failsIndex(p *corev1.Pod) bool {
	if !s.hasFailed(p) {
		return false
	}
	action, _ := failurePolicy(s.job, p)
	return action == batchv1.PodFailurePolicyActionFailIndex ||
		action != batchv1.PodFailurePolicyActionIgnore && failuresIn(p, batchv1.JobIndexFailureCountAnnotation) >= int(*s.job.Spec.BackoffLimitPerIndex)
}

// indexesOf are those of some pods.
func indexesOf(s *jobStep, pods []*corev1.Pod) (out []int) {
	for _, p := range pods {
		if index, valid := s.index(p); valid {
			out = append(out, index)
		}
	}
	return out
}

// failuresIn reads one of the two counts that a pod inherited.
func failuresIn(p *corev1.Pod, annotation string) int {
	n, _ := strconv.Atoi(p.Annotations[annotation])
	return max(0, n)
}

// failuresOf is how often an index had failed before a pod, also by what the policy ignores.
func failuresOf(p *corev1.Pod) int {
	return failuresIn(p, batchv1.JobIndexFailureCountAnnotation) + failuresIn(p, batchv1.JobIndexIgnoredFailureCountAnnotation)
}

// inherit gives a new pod of an index the count of the last one.
func (s *jobStep) inherit(p *corev1.Pod, index int) {
	failures, ignored := 0, 0
	if last := s.heirless[index]; last != nil {
		failures, ignored = failuresIn(last, batchv1.JobIndexFailureCountAnnotation), failuresIn(last, batchv1.JobIndexIgnoredFailureCountAnnotation)
		if action, _ := failurePolicy(s.job, last); action == batchv1.PodFailurePolicyActionIgnore {
			ignored++
		} else {
			failures++
		}
	}
	p.Annotations[batchv1.JobIndexFailureCountAnnotation] = strconv.Itoa(failures)
	if ignored > 0 {
		p.Annotations[batchv1.JobIndexIgnoredFailureCountAnnotation] = strconv.Itoa(ignored)
	}
}

// rested leaves the indexes that need not wait after a failure any more. When there are none, the step comes again for the first that will be.
func (s *jobStep) rested(indexes []int) (now []int) {
	var next time.Time
	for _, i := range indexes {
		last := s.heirless[i]
		if last == nil {
			now = append(now, i)
		} else if until := endOf(last).Add(jobBackoff(failuresOf(last) + 1)); !until.After(s.now.Time) {
			now = append(now, i)
		} else if next.IsZero() || until.Before(next) {
			next = until
		}
	}
	if len(now) == 0 && !next.IsZero() {
		s.RequeueAt(next)
	}
	return now
}

// judgeIndexes decides whether the Job fails by its indexes.
func (s *jobStep) judgeIndexes() *batchv1.JobCondition {
	failed := s.failedIndexes.size()
	switch most := s.job.Spec.MaxFailedIndexes; {
	case failed == 0:
		return nil
	case most != nil && failed > int(*most):
		return s.condition(batchv1.JobFailureTarget, batchv1.JobReasonMaxFailedIndexesExceeded, "Job has exceeded the specified maximal number of failed indexes")
	case failed+s.completed.size() >= int(*s.job.Spec.Completions):
		return s.condition(batchv1.JobFailureTarget, batchv1.JobReasonFailedIndexes, "Job has failed indexes")
	}
	return nil
}
