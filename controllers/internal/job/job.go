// Package job implements the Job, CronJob and TTL-after-finished controllers.
package job

import (
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// The Job controller runs pods until enough of them have succeeded. Keys: a Job, woken by it and its pods; and a pod that
// still carries the Job's finalizer when no Job may count it any more.
//
// A pod is counted exactly once, though it may be deleted at any time: it carries a finalizer. When it has ended, its uid is
// written into status.uncountedTerminatedPods, then the finalizer goes, then the uid becomes a number. The order of the
// writes of a step carries the meaning: whatever is interrupted between two of them is seen in the next step.

const (
	jobFinalizer    = batchv1.JobTrackingFinalizer
	jobComponent    = "job-controller"
	jobBackoffFirst = 10 * time.Second // after a failed pod, doubled for each in a row
	jobBackoffMost  = 10 * time.Minute
)

var jobKind = batchv1.SchemeGroupVersion.WithKind("Job")

// New is job-controller.
func New() reconcile.Controller {
	return reconcile.Controller{
		Name:        jobComponent,
		For:         reconcile.Jobs,
		Keys:        reconcile.Watches{reconcile.Jobs: jobKeys, reconcile.Pods: jobPodKeys},
		Triggers:    []*reconcile.Trigger{podNeeded},
		Significant: workload.Milestone,
		Step: reconcile.EachKey(func(s *reconcile.Step) {
			if s.Key.Resource == reconcile.Pods {
				reconcile.With(s, reconcile.Pods, releaseOrphan)
			} else {
				reconcile.With(s, reconcile.Jobs, syncJob)
			}
		}),
	}
}

// syncJob counts the Job's finished pods and runs new ones until the Job succeeds or fails.
func syncJob(step *reconcile.Step, j *batchv1.Job) {
	if managedElsewhere(j) {
		return
	}
	s := &jobStep{Step: step, job: j, status: *j.Status.DeepCopy(), stored: j.Status, now: metav1.NewTime(step.Now())}
	s.EventSource(jobComponent, jobKind)

	// 1. Whose pods? A finished Job only lets go of those that it still holds.
	if finalCondition(s.job) != "" {
		s.letGo(reconcile.Typed[*corev1.Pod](s.Owned(reconcile.Pods, s.job.UID)))
		return
	}
	s.pods = workload.Claim(s.Step, workload.Claims[*corev1.Pod]{Resource: reconcile.Pods,
		Owner: s.job, Kind: jobKind, Selector: reconcile.SelectorOf(s.job.Spec.Selector),
		Finalizer: jobFinalizer})

	// 2. Count them, and decide whether the Job has failed, or has done enough.
	if s.status.StartTime == nil && !s.suspended() {
		s.status.StartTime = &s.now
	}
	s.count()
	verdict := s.judge()

	// 3. Delete what must not run. This comes before all that is said about it: a status may be refused, and a Job
	// must be stoppable all the same. What a failed Job leaves behind counts as failed; what is too much or suspended
	// loses its finalizer first, and does not count.
	missing := 0
	if verdict != nil {
		s.delete(s.active)
	} else if s.job.DeletionTimestamp == nil {
		if doomed := s.surplus(); len(doomed) > 0 {
			s.letGo(doomed)
			s.delete(doomed)
		} else {
			missing = s.missing()
		}
	}
	if verdict == nil {
		verdict = s.success()
	}
	var told []reconcile.Write
	if verdict == nil && s.job.DeletionTimestamp == nil {
		told = s.noteSuspension()
	}

	// 4. Tell which pods have ended and how it ends, while the pods' finalizers still hold them.
	ended, more := s.uncounted(verdict)
	if s.enter(verdict) || len(ended) > 0 {
		s.store()
	}

	// 5. Let them go. Then their uids have done their work and become numbers.
	s.letGo(ended)
	u := s.status.UncountedTerminatedPods
	s.status.Succeeded += int32(len(u.Succeeded))
	s.status.Failed += int32(len(u.Failed))
	u.Succeeded, u.Failed = nil, nil

	// 6. Make new pods, and say so; or, when nothing is left to wait for, that the Job is finished.
	if missing > 0 {
		s.Because(podNeeded, func() { s.create(missing) })
	}
	if verdict != nil && !more && s.status.Active == 0 && *s.status.Terminating == 0 {
		told = append(told, s.finish(verdict))
	}
	s.store()
	s.Add(told...)
}

// managedElsewhere says that another controller runs the Job.
func managedElsewhere(j *batchv1.Job) bool {
	return j.Spec.ManagedBy != nil && *j.Spec.ManagedBy != batchv1.JobControllerName
}

// jobStep is one step of one Job.
type jobStep struct {
	*reconcile.Step
	job    *batchv1.Job
	status batchv1.JobStatus // as it will be
	stored batchv1.JobStatus // as the writes so far leave it
	now    metav1.Time

	pods      []*corev1.Pod
	active    []*corev1.Pod
	completed indexSet // of an indexed Job
	succeeded int32    // pods, counted or not
	failed    int32    // the same

	// Of a Job with a limit for each index, see job_perindex.go.
	failedIndexes indexSet
	heirless      map[int]*corev1.Pod // by index: the failed pod whose count no other has yet
}

// store writes the status, when it is not as stored.
func (s *jobStep) store() {
	if !equality.Semantic.DeepEqual(s.status, s.stored) {
		s.stored = *s.status.DeepCopy()
		s.Add(s.StatusWrite(s.status))
	}
}

func (s *jobStep) suspended() bool { return s.job.Spec.Suspend != nil && *s.job.Spec.Suspend }

func (s *jobStep) indexed() bool {
	return s.job.Spec.CompletionMode != nil && *s.job.Spec.CompletionMode == batchv1.IndexedCompletion
}

// condition makes one.
func (s *jobStep) condition(t batchv1.JobConditionType, reason, message string) *batchv1.JobCondition {
	return &batchv1.JobCondition{Type: t, Status: corev1.ConditionTrue, Reason: reason, Message: message,
		LastProbeTime: s.now, LastTransitionTime: s.now}
}

// judge decides whether the Job is over by what is known already: the interim condition of an earlier
// step, a reason to fail, or its successPolicy.
func (s *jobStep) judge() *batchv1.JobCondition {
	for i := range s.status.Conditions {
		c := s.status.Conditions[i]
		if (c.Type == batchv1.JobSuccessCriteriaMet || c.Type == batchv1.JobFailureTarget) && c.Status == corev1.ConditionTrue {
			return &c
		}
	}
	for _, p := range s.pods {
		// A pod that was stopped for a suspension is gone before upstream's next sync, a second after it failed.
		isLeaving := p.DeletionTimestamp != nil && len(p.Finalizers) == 0
		if p.Status.Phase == corev1.PodFailed && !isLeaving {
			if _, why := failurePolicy(s.job, p); why != "" {
				return s.condition(batchv1.JobFailureTarget, batchv1.JobReasonPodFailurePolicy, why)
			}
		}
	}
	if s.failed > *s.job.Spec.BackoffLimit || s.restartedTooOften() {
		return s.condition(batchv1.JobFailureTarget, batchv1.JobReasonBackoffLimitExceeded, "Job has reached the specified backoff limit")
	}
	if limit := s.job.Spec.ActiveDeadlineSeconds; limit != nil && !s.suspended() {
		end := s.status.StartTime.Add(time.Duration(*limit) * time.Second)
		if !end.After(s.now.Time) {
			return s.condition(batchv1.JobFailureTarget, batchv1.JobReasonDeadlineExceeded, "Job was active longer than specified deadline")
		}
		s.RequeueFor(reconcile.Deadline, end)
	}
	if s.limitedPerIndex() {
		if c := s.judgeIndexes(); c != nil {
			return c
		}
	}
	if why := successPolicy(s.job, s.completed); why != "" {
		return s.condition(batchv1.JobSuccessCriteriaMet, batchv1.JobReasonSuccessPolicy, why)
	}
	return nil
}

// success says that enough pods have succeeded and none runs any more.
func (s *jobStep) success() *batchv1.JobCondition {
	enough := s.succeeded > 0
	if s.job.Spec.Completions != nil {
		enough = s.succeeded >= *s.job.Spec.Completions
	}
	if !enough || s.status.Active > 0 {
		return nil
	}
	return s.condition(batchv1.JobSuccessCriteriaMet, batchv1.JobReasonCompletionsReached, "Reached expected number of succeeded pods")
}

// noteSuspension keeps the Suspended condition, and gives the event of a change.
func (s *jobStep) noteSuspension() []reconcile.Write {
	i := slices.IndexFunc(s.status.Conditions, func(c batchv1.JobCondition) bool { return c.Type == batchv1.JobSuspended })
	was := i >= 0 && s.status.Conditions[i].Status == corev1.ConditionTrue
	if was == s.suspended() {
		return nil
	}
	c, reason := s.condition(batchv1.JobSuspended, "JobSuspended", "Job suspended"), "Suspended"
	if s.suspended() {
		s.status.StartTime = nil
	} else { // the deadline is for the time since then
		c.Status, c.Reason, c.Message, reason = corev1.ConditionFalse, "JobResumed", "Job resumed", "Resumed"
		s.status.StartTime = &s.now
	}
	if i >= 0 {
		s.status.Conditions[i] = *c
	} else {
		s.status.Conditions = append(s.status.Conditions, *c)
	}
	return []reconcile.Write{s.Event(corev1.EventTypeNormal, reason, c.Message)}
}

// enter puts a verdict into the status as the interim condition, and says whether it was not there yet.
func (s *jobStep) enter(verdict *batchv1.JobCondition) bool {
	if verdict == nil || slices.ContainsFunc(s.status.Conditions, func(c batchv1.JobCondition) bool { return c.Type == verdict.Type }) {
		return false
	}
	s.status.Conditions = append(s.status.Conditions, *verdict)
	return true
}

// finish gives the Job its final condition, and makes the event that says so.
func (s *jobStep) finish(verdict *batchv1.JobCondition) reconcile.Write {
	if verdict.Type == batchv1.JobFailureTarget {
		if s.status.StartTime == nil { // it failed in the moment of its suspension
			s.status.StartTime = &s.now
		}
		s.status.Conditions = append(s.status.Conditions, *s.condition(batchv1.JobFailed, verdict.Reason, verdict.Message))
		return s.Event(corev1.EventTypeWarning, verdict.Reason, verdict.Message)
	}
	s.status.Conditions = append(s.status.Conditions, *s.condition(batchv1.JobComplete, verdict.Reason, verdict.Message))
	s.status.CompletionTime = &s.now
	return s.Event(corev1.EventTypeNormal, "Completed", "Job completed")
}
