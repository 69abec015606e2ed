package integration

import (
	"fmt"
	"slices"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/job"
	"kuberow/controllers/internal/reconcile"
)

func TestCronJobStartsWhatIsDue(t *testing.T) {
	cj := &batchv1.CronJob{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "tick", UID: "tick-uid", CreationTimestamp: metav1.NewTime(controllertest.Now)},
		Spec:       batchv1.CronJobSpec{Schedule: "*/5 * * * *", ConcurrencyPolicy: batchv1.ForbidConcurrent},
	}
	key := reconcile.Key{Namespace: "default", Name: "tick"}
	v := controllertest.NewView(t, cj)
	out := job.CronJob().Step(v, []reconcile.Key{key})
	next := time.Date(2026, 1, 2, 3, 5, 0, 0, time.UTC)
	if len(out.Writes) != 0 || !out.Again[key].Equal(next) {
		t.Fatalf("before its time: writes %q, again at %v", v.Told(out), out.Again[key])
	}
	v.Time = next
	told := v.Told(job.CronJob().Step(v, []reconcile.Key{key}))
	if len(told) != 3 || told[0] != fmt.Sprintf("create jobs tick-%d", next.Unix()/60) || told[2] != "  mutate cronjobs/status tick" {
		t.Errorf("at its time: got %q", told)
	}
	running := cj.DeepCopy()
	running.Status.Active = []corev1.ObjectReference{{Name: "tick-1", UID: "tick-1-uid"}}
	v = controllertest.NewView(t, running, &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "tick-1", UID: "tick-1-uid",
		OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(cj, batchv1.SchemeGroupVersion.WithKind("CronJob"))}}})
	v.Time = next
	told = v.Told(job.CronJob().Step(v, []reconcile.Key{key}))
	if len(told) != 1 || told[0] != "event Normal JobAlreadyActive: Not starting job because prior execution is running and concurrency policy is Forbid" {
		t.Errorf("while one runs: got %q", told)
	}
}

// Whatever the schedule and however long the server was off: the last time that has passed gets a Job, and the next one is known.
func TestCronJobTimes(t *testing.T) {
	const now = "2026-01-02T03:04:05Z" // a Friday
	for _, c := range []struct {
		schedule, last string
		deadline       int64
		job, next      string // "" for none
		told           string
	}{
		{schedule: "*/5 * * * *", last: "2026-01-02T02:55:00Z", job: "2026-01-02T03:00:00Z", next: "2026-01-02T03:05:00Z"},
		{schedule: "*/5 * * * *", last: "2026-01-02T03:00:00Z", next: "2026-01-02T03:05:00Z"},
		{schedule: "*/5 * * * *", last: "2020-01-02T03:00:00Z", job: "2026-01-02T03:00:00Z", next: "2026-01-02T03:05:00Z", told: "TooManyMissedTimes"},
		{schedule: "*/5 * * * *", last: "2020-01-02T03:00:00Z", deadline: 600, job: "2026-01-02T03:00:00Z", next: "2026-01-02T03:05:00Z"},
		{schedule: "*/5 * * * *", last: "2020-01-02T03:00:00Z", deadline: 60, next: "2026-01-02T03:05:00Z"},
		{schedule: "30 6-16/4 * * 1-4", last: "2025-12-31T14:30:00Z", job: "2026-01-01T14:30:00Z", next: "2026-01-05T06:30:00Z"},
		{schedule: "@every 7m", last: "2026-01-01T00:00:00Z", job: "2026-01-02T03:04:00Z", next: "2026-01-02T03:11:00Z", told: "TooManyMissedTimes"},
		{schedule: "0 0 29 2 *", last: "2025-12-31T00:00:00Z", next: "2028-02-29T00:00:00Z"},
		{schedule: "0 0 30 2 *", last: "2025-12-31T00:00:00Z", told: "InvalidSchedule"},
	} {
		at := func(text string) time.Time {
			v, err := time.Parse(time.RFC3339, text)
			if err != nil {
				t.Fatal(err)
			}
			return v
		}
		cj := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "c"}, Spec: batchv1.CronJobSpec{Schedule: c.schedule}}
		cj.Status.LastScheduleTime = &metav1.Time{Time: at(c.last)}
		if c.deadline > 0 {
			cj.Spec.StartingDeadlineSeconds = &c.deadline
		}
		key := reconcile.Key{Namespace: "default", Name: "c"}
		v := controllertest.NewView(t, cj)
		v.Time = at(now)
		out := job.CronJob().Step(v, []reconcile.Key{key})
		var job, next, told string
		for _, w := range out.Writes {
			if j, ok := w.Object.(*batchv1.Job); ok {
				job = j.Annotations[batchv1.CronJobScheduledTimestampAnnotation]
			} else if w.Event != nil {
				told = w.Event.Reason
			}
		}
		if again, ok := out.Again[key]; ok {
			next = again.Format(time.RFC3339)
		}
		if job != c.job || next != c.next || told != c.told {
			t.Errorf("%s since %s: a Job for %q, next %q, told %q; want %q, %q, %q", c.schedule, c.last, job, next, told, c.job, c.next, c.told)
		}
	}
}

// A server that was killed between the Job and the status does not start another one.
func TestACronJobFindsItsJobAgain(t *testing.T) {
	cj := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "tick", CreationTimestamp: metav1.NewTime(controllertest.Now)},
		Spec: batchv1.CronJobSpec{Schedule: "*/5 * * * *", ConcurrencyPolicy: batchv1.ForbidConcurrent}}
	key := reconcile.Key{Namespace: "default", Name: "tick"}
	v := controllertest.NewView(t, cj)
	v.Time = controllertest.Now.Add(time.Minute)
	v.Apply(job.CronJob().Step(v, []reconcile.Key{key}), 1)
	out := job.CronJob().Step(v, []reconcile.Key{key})
	v.Apply(out, len(out.Writes))
	s := v.Get(reconcile.CronJobs, "default", "tick").(*batchv1.CronJob).Status
	if jobs := v.List(reconcile.Jobs, "default", nil); len(jobs) != 1 || len(s.Active) != 1 || s.LastScheduleTime == nil {
		t.Errorf("%d jobs, status %+v", len(jobs), s)
	}
	if told := v.Told(job.CronJob().Step(v, []reconcile.Key{key})); len(told) != 0 {
		t.Errorf("then: %q", told)
	}
}

func TestAJobInACronJobsNameIsToldAndCounted(t *testing.T) {
	suspend, end := true, metav1.NewTime(controllertest.Now)
	cj := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "tick", UID: "tick-uid"},
		Spec: batchv1.CronJobSpec{Suspend: &suspend}, Status: batchv1.CronJobStatus{Active: []corev1.ObjectReference{{Name: "lost", UID: "lost-uid"}}}}
	byHand := fixture.Job("by-hand", 1, 1, func(j *batchv1.Job) {
		j.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(cj, batchv1.SchemeGroupVersion.WithKind("CronJob"))}
	})
	done := byHand.DeepCopy()
	done.Name, done.UID, done.Status.CompletionTime = "done", "done-uid", &end
	done.Status.Conditions = []batchv1.JobCondition{{Type: batchv1.JobComplete, Status: corev1.ConditionTrue}}
	v := controllertest.NewView(t, cj, byHand, done)
	out := job.CronJob().Step(v, []reconcile.Key{{Namespace: "default", Name: "tick"}})
	want := []string{"event Warning UnexpectedJob: Saw a job that the controller did not create or forgot: by-hand",
		"event Normal MissingJob: Active job went missing: lost", "mutate cronjobs/status tick"}
	if told := v.Told(out); !slices.Equal(told, want) {
		t.Errorf("got %q, want %q", told, want)
	}
	s := v.Changed(out, reconcile.CronJobs, "default", "tick").(*batchv1.CronJob).Status
	if len(s.Active) != 0 || !s.LastSuccessfulTime.Equal(&end) {
		t.Errorf("status: %+v", s)
	}
}
