package job

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"sort"
	"strconv"
	"time"
	_ "time/tzdata" // Windows and slim containers have no time zone database

	"github.com/robfig/cron/v3"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/internal/reconcile"
)

// The CronJob controller creates a Job each time that a schedule is due. Key: a
// CronJob. Woken by it and its Jobs; it asks to be called at the next time of the schedule.
//
// The name of a Job is made of the time that it is for, so that no time gets two.

// mostMissed is how many times may be missed before that is told.
const mostMissed = 100

var cronJobKind = batchv1.SchemeGroupVersion.WithKind("CronJob")

// CronJob is cronjob-controller.
func CronJob() reconcile.Controller {
	return reconcile.Controller{
		Name: "cronjob-controller",
		For:  reconcile.CronJobs,
		Keys: reconcile.Watches{
			reconcile.CronJobs: reconcile.Itself,
			reconcile.Jobs:     func(_ reconcile.View, c reconcile.Object) []reconcile.Key { return reconcile.OwnerKeys(c, "CronJob") },
		},
		Step: reconcile.Each(reconcile.CronJobs, syncCronJob),
	}
}

// syncCronJob tracks the CronJob's Jobs, prunes old ones, and starts a new one if the schedule is due.
func syncCronJob(step *reconcile.Step, cj *batchv1.CronJob) {
	s := &cronStep{Step: step, cj: cj, status: *cj.Status.DeepCopy()}
	s.EventSource("cronjob-controller", cronJobKind)
	var jobs []*batchv1.Job
	for _, j := range reconcile.Typed[*batchv1.Job](s.Owned(reconcile.Jobs, s.cj.UID)) {
		if metav1.IsControlledBy(j, s.cj) {
			jobs = append(jobs, j)
		}
	}
	s.reconcileActive(jobs)
	s.forgetOld(jobs)
	if s.cj.DeletionTimestamp == nil && (s.cj.Spec.Suspend == nil || !*s.cj.Spec.Suspend) {
		if due := s.schedule(); !due.IsZero() && s.start(due) {
			return // the status follows the new Job
		}
	}
	s.SetStatus(s.status)
}

// cronStep is one step of one CronJob.
type cronStep struct {
	*reconcile.Step
	cj     *batchv1.CronJob
	status batchv1.CronJobStatus
}

// reconcileActive drops finished and vanished Jobs from status.active. A Job that somebody else made in the CronJob's name is
// told of while it runs, and counts when it succeeds.
func (s *cronStep) reconcileActive(jobs []*batchv1.Job) {
	known, running := map[types.UID]bool{}, map[types.UID]bool{}
	for _, ref := range s.status.Active {
		known[ref.UID] = true
	}
	for _, j := range jobs {
		switch ended := finalCondition(j); {
		case ended == "" && !known[j.UID]:
			s.Record(corev1.EventTypeWarning, "UnexpectedJob", "Saw a job that the controller did not create or forgot: "+j.Name)
		case ended == "":
			running[j.UID] = true
		case known[j.UID]:
			s.Record(corev1.EventTypeNormal, "SawCompletedJob", fmt.Sprintf("Saw completed job: %s, condition: %s", j.Name, ended))
			fallthrough
		case ended == batchv1.JobComplete:
			last := s.status.LastSuccessfulTime
			if end := j.Status.CompletionTime; ended == batchv1.JobComplete && (last == nil || last.Before(end)) {
				s.status.LastSuccessfulTime = end
			}
		}
		delete(known, j.UID)
	}
	s.status.Active = slices.DeleteFunc(slices.Clone(s.status.Active), func(ref corev1.ObjectReference) bool {
		if known[ref.UID] {
			if s.activeJob(ref) != nil {
				return false // it has only lost its owner reference
			}
			s.Record(corev1.EventTypeNormal, "MissingJob", "Active job went missing: "+ref.Name)
		}
		return !running[ref.UID]
	})
}

// activeJob returns the Job that an entry of status.active refers to, or nil if it is gone.
func (s *cronStep) activeJob(ref corev1.ObjectReference) *batchv1.Job {
	if j := reconcile.Get[*batchv1.Job](s, reconcile.Jobs, s.cj.Namespace, ref.Name); j != nil && j.UID == ref.UID {
		return j
	}
	return nil
}

// finalCondition is how a Job ended.
func finalCondition(j *batchv1.Job) batchv1.JobConditionType {
	for _, c := range j.Status.Conditions {
		if (c.Type == batchv1.JobComplete || c.Type == batchv1.JobFailed) && c.Status == corev1.ConditionTrue {
			return c.Type
		}
	}
	return ""
}

// forgetOld deletes finished Jobs beyond the history limits, the oldest first.
func (s *cronStep) forgetOld(jobs []*batchv1.Job) {
	for _, kept := range []struct {
		end   batchv1.JobConditionType
		limit *int32
	}{{batchv1.JobComplete, s.cj.Spec.SuccessfulJobsHistoryLimit}, {batchv1.JobFailed, s.cj.Spec.FailedJobsHistoryLimit}} {
		if kept.limit == nil {
			continue
		}
		var done []*batchv1.Job
		for _, j := range jobs {
			if finalCondition(j) == kept.end && j.DeletionTimestamp == nil {
				done = append(done, j)
			}
		}
		slices.SortStableFunc(done, func(a, b *batchv1.Job) int { return startOf(a).Compare(startOf(b)) })
		for i := 0; i < len(done)-int(*kept.limit); i++ {
			s.delete(done[i])
		}
	}
}

// startOf is when a Job started; one that never did is the newest.
func startOf(j *batchv1.Job) time.Time {
	if j.Status.StartTime == nil {
		return time.Unix(math.MaxInt32, 0)
	}
	return j.Status.StartTime.Time
}

// delete deletes a Job and, behind it, its pods.
func (s *cronStep) delete(j *batchv1.Job) {
	w := reconcile.Deletion(s.Key, reconcile.Jobs, j)
	w.Propagation = string(metav1.DeletePropagationBackground)
	w.OnSuccess(s.Event(corev1.EventTypeNormal, "SuccessfulDelete", "Deleted job "+j.Name))
	s.Add(w)
}

// schedule gives the last time that is due, zero when there is none, and asks for the next.
func (s *cronStep) schedule() (due time.Time) {
	spec := s.cj.Spec.Schedule
	if zone := s.cj.Spec.TimeZone; zone != nil {
		if _, err := time.LoadLocation(*zone); err != nil {
			s.Record(corev1.EventTypeWarning, "UnknownTimeZone", fmt.Sprintf("invalid timeZone: %q: %s", *zone, err))
			return due
		}
		spec = "TZ=" + *zone + " " + spec
	}
	plan, err := cron.ParseStandard(spec)
	if err != nil {
		s.Record(corev1.EventTypeWarning, "UnparseableSchedule", fmt.Sprintf("unparseable schedule: %q : %s", s.cj.Spec.Schedule, err))
		return due
	}
	from, now := s.cj.CreationTimestamp.Time, s.Now()
	if s.status.LastScheduleTime != nil {
		from = s.status.LastScheduleTime.Time
	}
	due, next := cronTimes(plan, from, now)
	if due.IsZero() && next.IsZero() { // the 30th of February
		s.Record(corev1.EventTypeWarning, "InvalidSchedule",
			fmt.Sprintf("invalid schedule: %s : time difference between two schedules is less than 1 second", s.cj.Spec.Schedule))
		return due
	}
	if !next.IsZero() {
		s.RequeueFor(reconcile.Schedule, next)
	}
	if d := s.cj.Spec.StartingDeadlineSeconds; d != nil {
		if earliest := now.Add(-time.Duration(*d) * time.Second); earliest.After(from) {
			from = earliest
		}
		if !due.After(from) {
			return time.Time{}
		}
	}
	first := plan.Next(from)
	if gap := plan.Next(first).Sub(first); !due.IsZero() && gap > 0 && now.Sub(first)/gap >= mostMissed {
		s.Record(corev1.EventTypeWarning, "TooManyMissedTimes",
			"too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew")
	}
	return due
}

// cronTimes finds the last time of a schedule after from that has passed, and the one after it. Either is zero when there is none.
func cronTimes(plan cron.Schedule, from, now time.Time) (last, next time.Time) {
	first := plan.Next(from)
	if first.IsZero() || first.After(now) {
		return time.Time{}, first
	}
	if every, ok := plan.(cron.ConstantDelaySchedule); ok { // @every 5m goes on from its first time
		last = first.Add(now.Sub(first).Truncate(every.Delay))
		return last, last.Add(every.Delay)
	}
	// Next never falls while its argument grows, and times are whole seconds: the last one is the first second whose next
	// time has not passed. So a server that was off for a year counts no minutes.
	last = first.Add(time.Duration(sort.Search(int(now.Sub(first)/time.Second), func(i int) bool {
		t := plan.Next(first.Add(time.Duration(i) * time.Second))
		return t.IsZero() || t.After(now)
	})) * time.Second)
	return last, plan.Next(last)
}

// start creates the Job for a time that is due, unless it is there or another one forbids it. It says whether it does.
func (s *cronStep) start(due time.Time) bool {
	name, at := s.cj.Name+"-"+strconv.FormatInt(due.Unix()/60, 10), metav1.NewTime(due)
	if j := reconcile.Get[*batchv1.Job](s, reconcile.Jobs, s.cj.Namespace, name); j != nil {
		if metav1.IsControlledBy(j, s.cj) { // the server was killed before it could say so
			s.status.LastScheduleTime = &at
			if finalCondition(j) == "" && !slices.ContainsFunc(s.status.Active, func(ref corev1.ObjectReference) bool { return ref.UID == j.UID }) {
				s.status.Active = append(s.status.Active, reconcile.Reference(j, jobKind))
			}
		}
		return false
	}
	if len(s.status.Active) > 0 {
		switch s.cj.Spec.ConcurrencyPolicy {
		case batchv1.ForbidConcurrent:
			s.Record(corev1.EventTypeNormal, "JobAlreadyActive", "Not starting job because prior execution is running and concurrency policy is Forbid")
			return false
		case batchv1.ReplaceConcurrent:
			for _, ref := range s.status.Active { // which omits Jobs that were started by hand
				if j := s.activeJob(ref); j != nil {
					s.delete(j)
				}
			}
			s.status.Active = nil
		}
	}
	s.create(name, at)
	return true
}

// create makes the Job for a time. Its uid is known afterwards only, so the status is stored by what follows the create.
func (s *cronStep) create(name string, at metav1.Time) {
	t := s.cj.Spec.JobTemplate.DeepCopy()
	annotations := maps.Clone(t.Annotations)
	if annotations == nil {
		annotations = map[string]string{}
	}
	zone := time.UTC
	if s.cj.Spec.TimeZone != nil {
		if z, err := time.LoadLocation(*s.cj.Spec.TimeZone); err == nil {
			zone = z
		}
	}
	annotations[batchv1.CronJobScheduledTimestampAnnotation] = at.In(zone).Format(time.RFC3339)
	w := reconcile.Creation(s.Key, reconcile.Jobs, &batchv1.Job{
		TypeMeta: metav1.TypeMeta{APIVersion: "batch/v1", Kind: "Job"},
		ObjectMeta: metav1.ObjectMeta{
			Name: name, Namespace: s.cj.Namespace, Labels: t.Labels, Annotations: annotations, CreationTimestamp: at,
			OwnerReferences: []metav1.OwnerReference{reconcile.ControllerRef(s.cj, cronJobKind)},
		},
		Spec: t.Spec,
	})
	status := s.status.DeepCopy()
	status.LastScheduleTime = &at
	w.Done = func(obj runtime.Object) []reconcile.Write {
		ref := reconcile.Reference(obj, jobKind)
		status.Active = append(status.Active, ref)
		return []reconcile.Write{s.Event(corev1.EventTypeNormal, "SuccessfulCreate", "Created job "+ref.Name),
			s.StatusWrite(*status)}
	}
	w.Ignore = reconcile.Terminating
	w.OnFailure(s.Event(corev1.EventTypeWarning, "FailedCreate", "Error creating job: "), s.StatusWrite(s.status))
	s.Add(w)
}
