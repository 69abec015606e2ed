package integration

import (
	"fmt"
	"slices"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/job"
	"kuberow/controllers/internal/reconcile"
)

func TestJobsComplete(t *testing.T) {
	e := controllertest.New(t)
	r := e.Runner(1, fixture.Controllers(1)...)
	fixture.Run(t, r)
	indexed := batchv1.IndexedCompletion
	e.Create(reconcile.Jobs, fixture.Job("plain", 4, 2))
	e.Create(reconcile.Jobs, fixture.Job("indexed", 3, 3, func(j *batchv1.Job) { j.Spec.CompletionMode = &indexed }))
	fixture.Run(t, r)
	for name, want := range map[string]string{"plain": "4 []", "indexed": "3 [0-2]"} {
		j := controllertest.Get[*batchv1.Job](e, reconcile.Jobs, "default", name)
		var types []batchv1.JobConditionType
		for _, c := range j.Status.Conditions {
			types = append(types, c.Type)
		}
		if got := fmt.Sprintf("%d [%s]", j.Status.Succeeded, j.Status.CompletedIndexes); got != want || fmt.Sprint(types) != "[SuccessCriteriaMet Complete]" ||
			j.Status.CompletionTime == nil || j.Status.Active != 0 {
			t.Errorf("%s: got %s, want %s; status %+v", name, got, want, j.Status)
		}
	}
	for _, p := range controllertest.List[*corev1.Pod](e, reconcile.Pods, "default") {
		if len(p.Finalizers) != 0 {
			t.Errorf("%s still has finalizers %v", p.Name, p.Finalizers)
		}
	}
}

// A Job must be stoppable while its pods are ready: its status may say nothing that is refused, and the pods go first.
func TestAJobCanBeStopped(t *testing.T) {
	e := controllertest.New(t)
	r := e.Runner(1, fixture.Controllers(1)...)
	fixture.Run(t, r)
	for _, name := range []string{"deadline", "suspend", "shrink"} {
		e.Create(reconcile.Jobs, fixture.Job(name, 3, 3, func(j *batchv1.Job) { j.Spec.Template.Spec.RestartPolicy = corev1.RestartPolicyOnFailure }))
	}
	fixture.Run(t, r)
	look := func(name string) string {
		t.Helper()
		s := controllertest.Get[*batchv1.Job](e, reconcile.Jobs, "default", name).Status
		text := fmt.Sprintf("active %d ready %d terminating %d failed %d started %t",
			s.Active, *s.Ready, *s.Terminating, s.Failed, s.StartTime != nil)
		for _, c := range s.Conditions {
			text += fmt.Sprintf(" %s=%s(%s)", c.Type, c.Status, c.Reason)
		}
		pods := 0
		for _, p := range controllertest.List[*corev1.Pod](e, reconcile.Pods, "default") {
			if p.Labels[batchv1.JobNameLabel] == name {
				pods++
			}
		}
		return fmt.Sprintf("%s, %d pods", text, pods)
	}
	change := func(name string, f func(*batchv1.JobSpec)) {
		t.Helper()
		e.Mutate(reconcile.Jobs, "default", name, "", func(obj runtime.Object) { f(&obj.(*batchv1.Job).Spec) })
		fixture.Run(t, r)
	}
	check := func(name, want string) {
		t.Helper()
		if got := look(name); got != want {
			t.Errorf("%s: got  %s\nwant %s", name, got, want)
		}
	}
	const running = "active 3 ready 3 terminating 0 failed 0 started true, 3 pods"
	check("deadline", running)
	change("deadline", func(s *batchv1.JobSpec) { s.ActiveDeadlineSeconds = ptr.To[int64](0) })
	check("deadline", "active 0 ready 0 terminating 0 failed 3 started true "+
		"FailureTarget=True(DeadlineExceeded) Failed=True(DeadlineExceeded), 0 pods")
	change("suspend", func(s *batchv1.JobSpec) { s.Suspend = ptr.To(true) })
	check("suspend", "active 0 ready 0 terminating 0 failed 0 started false Suspended=True(JobSuspended), 0 pods")
	change("suspend", func(s *batchv1.JobSpec) { s.Suspend = ptr.To(false) })
	check("suspend", "active 3 ready 3 terminating 0 failed 0 started true Suspended=False(JobResumed), 3 pods")
	change("shrink", func(s *batchv1.JobSpec) { s.Parallelism = ptr.To[int32](1) })
	check("shrink", "active 1 ready 1 terminating 0 failed 0 started true, 1 pods")
}

// owned makes a pod of a Job, with an index for indexed ones.
func owned(j *batchv1.Job, name string, phase corev1.PodPhase, change ...func(*corev1.Pod)) *corev1.Pod {
	p := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name, Labels: map[string]string{"job": j.Name},
			Finalizers:      []string{batchv1.JobTrackingFinalizer},
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(j, batchv1.SchemeGroupVersion.WithKind("Job"))}},
		Status: corev1.PodStatus{Phase: phase},
	}
	for _, f := range change {
		f(p)
	}
	return p
}

// storedJob is a Job as the API server stores it.
func storedJob(completions, parallelism int32, change ...func(*batchv1.Job)) *batchv1.Job {
	j := fixture.Job("j", completions, parallelism, change...)
	j.UID, j.Spec.Selector = "j-uid", &metav1.LabelSelector{MatchLabels: map[string]string{"job": "j"}}
	j.Spec.Template.Labels = j.Spec.Selector.MatchLabels
	return j
}

var jobKey = reconcile.Key{Namespace: "default", Name: "j"}

// In a foreground deletion, the garbage collector can reach a pod before the Job controller does.
func TestDeletedJobDoesNotFailForItsPods(t *testing.T) {
	now := &metav1.Time{Time: controllertest.Now}
	j := storedJob(1, 1, func(j *batchv1.Job) {
		j.DeletionTimestamp = now
		j.Finalizers = []string{metav1.FinalizerDeleteDependents}
		j.Spec.BackoffLimit = ptr.To[int32](0)
	})
	v := controllertest.NewView(t, j, owned(j, "a", corev1.PodRunning, func(p *corev1.Pod) { p.DeletionTimestamp = now }))
	out := job.New().Step(v, []reconcile.Key{jobKey})
	v.Apply(out, len(out.Writes))
	if s := v.Get(reconcile.Jobs, "default", "j").(*batchv1.Job).Status; s.Failed != 0 || len(s.Conditions) != 0 {
		t.Errorf("the status is %+v", s)
	}
}

// Wherever the server is killed in a step, each pod is counted once.
func TestAKilledStepLosesNoPod(t *testing.T) {
	start := func() *controllertest.View {
		j := storedJob(5, 2, func(j *batchv1.Job) {
			j.Status.Succeeded, j.Status.StartTime = 1, &metav1.Time{Time: controllertest.Now}
		})
		deleted := func(p *corev1.Pod) { p.DeletionTimestamp = &metav1.Time{Time: controllertest.Now} }
		return controllertest.NewView(t, j, owned(j, "a", corev1.PodSucceeded), owned(j, "b", corev1.PodSucceeded, deleted),
			owned(j, "c", corev1.PodRunning, deleted), owned(j, "d", corev1.PodRunning))
	}
	step := func(v *controllertest.View) reconcile.Outcome {
		return job.New().Step(v, []reconcile.Key{jobKey})
	}
	writes := len(step(start()).Writes)
	if writes < 6 { // the status, three finalizers, a pod, the status
		t.Fatalf("the step wants %d writes only: %q", writes, start().Told(step(start())))
	}
	for n := range writes + 1 {
		v := start()
		v.Apply(step(v), n)
		for range 10 {
			out := step(v)
			v.Apply(out, len(out.Writes))
		}
		s := v.Get(reconcile.Jobs, "default", "j").(*batchv1.Job).Status
		left := len(s.UncountedTerminatedPods.Succeeded) + len(s.UncountedTerminatedPods.Failed)
		if s.Succeeded != 3 || s.Failed != 1 || s.Active != 2 || left != 0 {
			t.Errorf("killed after %d writes: %+v", n, s)
		}
	}
}

func TestAFailingJobWaitsThenGivesUp(t *testing.T) {
	j := storedJob(1, 1, func(j *batchv1.Job) { j.Spec.BackoffLimit = ptr.To[int32](1) })
	ended := func(p *corev1.Pod) {
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{
			Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, FinishedAt: metav1.NewTime(controllertest.Now)}}}}
	}
	v := controllertest.NewView(t, j, owned(j, "a", corev1.PodFailed, ended))
	out := job.New().Step(v, []reconcile.Key{jobKey})
	if at := out.Again[jobKey]; !at.Equal(controllertest.Now.Add(10 * time.Second)) {
		t.Errorf("after one failure: called again at %v, want ten seconds later", at)
	}
	v = controllertest.NewView(t, j, owned(j, "a", corev1.PodFailed, ended), owned(j, "b", corev1.PodFailed, ended))
	out = job.New().Step(v, []reconcile.Key{jobKey})
	want := []string{"mutate jobs/status j", "mutate pods a", "mutate pods b", "mutate jobs/status j",
		"event Warning BackoffLimitExceeded: Job has reached the specified backoff limit"}
	if told := v.Told(out); !slices.Equal(told, want) {
		t.Errorf("after two: got %q, want %q", told, want)
	}
	v.Apply(out, 1)
	first := v.Get(reconcile.Jobs, "default", "j").(*batchv1.Job).Status
	if len(first.UncountedTerminatedPods.Failed) != 2 || len(first.Conditions) != 1 || first.Conditions[0].Type != batchv1.JobFailureTarget {
		t.Errorf("before the pods are let go: %+v", first)
	}
}

// Pods that are too many go without being failures; of an indexed Job, those whose index is taken or out of range.
func TestSurplusPodsOfAJob(t *testing.T) {
	indexed := batchv1.IndexedCompletion
	j := storedJob(3, 3, func(j *batchv1.Job) {
		j.Spec.CompletionMode, j.Status.StartTime = &indexed, &metav1.Time{Time: controllertest.Now}
	})
	at := func(index string, ready corev1.ConditionStatus) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Annotations = map[string]string{batchv1.JobCompletionIndexAnnotation: index}
			p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: ready}}
		}
	}
	v := controllertest.NewView(t, j, owned(j, "a", corev1.PodRunning, at("0", "True")), owned(j, "b", corev1.PodRunning, at("0", "False")),
		owned(j, "c", corev1.PodRunning, at("3", "True")))
	out := job.New().Step(v, []reconcile.Key{jobKey})
	want := []string{"mutate pods b", "mutate pods c", "delete pods b", "  event Normal SuccessfulDelete: Deleted pod: b",
		"delete pods c", "  event Normal SuccessfulDelete: Deleted pod: c", "mutate jobs/status j"}
	if told := v.Told(out); !slices.Equal(told, want) {
		t.Errorf("got %q, want %q", told, want)
	}
	v.Apply(out, len(out.Writes))
	out = job.New().Step(v, []reconcile.Key{jobKey})
	var names []string
	for _, w := range out.Writes {
		if p, ok := w.Object.(*corev1.Pod); ok {
			names = append(names, p.GenerateName)
		}
	}
	if !slices.Equal(names, []string{"j-1-", "j-2-"}) {
		t.Errorf("then makes %q", names)
	}
}

// A Job adopts what fits and lets go of what does not; what it counts carries its finalizer, and nothing else does.
func TestAJobClaimsPods(t *testing.T) {
	j := storedJob(2, 2)
	stray := owned(j, "stray", corev1.PodRunning, func(p *corev1.Pod) { p.OwnerReferences, p.Finalizers = nil, nil })
	other := owned(j, "other", corev1.PodRunning, func(p *corev1.Pod) { p.Labels = nil })
	v := controllertest.NewView(t, j, stray, other)
	v.Apply(job.New().Step(v, []reconcile.Key{jobKey}), 2)
	for name, want := range map[string]int{"stray": 1, "other": 0} {
		p := v.Get(reconcile.Pods, "default", name).(*corev1.Pod)
		if len(p.OwnerReferences) != want || len(p.Finalizers) != want {
			t.Errorf("%s: owners %v, finalizers %v, want %d of each", name, p.OwnerReferences, p.Finalizers, want)
		}
	}
}

// Nobody could delete a pod that keeps the finalizer of a Job that is gone, whatever its labels are.
func TestPodsOfALostJobAreLetGo(t *testing.T) {
	for _, policy := range []string{"Background", "Foreground", "Orphan"} {
		t.Run(policy, func(t *testing.T) {
			e := controllertest.New(t)
			r := e.Runner(1, fixture.Controllers(1)...)
			own := map[string]string{"mine": "yes"}
			e.Create(reconcile.Jobs, fixture.Job("j", 1, 1, func(j *batchv1.Job) {
				j.Spec.ManualSelector, j.Spec.Selector = ptr.To(true), &metav1.LabelSelector{MatchLabels: own}
				j.Spec.Template.Labels, j.Spec.Template.Spec.RestartPolicy = own, corev1.RestartPolicyOnFailure
			}))
			fixture.Run(t, r)
			e.Delete(reconcile.Jobs, "default", "j", policy)
			fixture.Run(t, r)
			pods := controllertest.List[*corev1.Pod](e, reconcile.Pods, "default")
			if policy != "Orphan" && len(pods) != 0 {
				t.Errorf("%d pods are left", len(pods))
			}
			if policy == "Orphan" && (len(pods) != 1 || len(pods[0].Finalizers) != 0) {
				t.Errorf("orphans: %+v", pods)
			}
		})
	}
}

// TestAJobFailsByIndex: each index has its own limit, and its next pod inherits how often it failed.
func TestAJobFailsByIndex(t *testing.T) {
	indexed := batchv1.IndexedCompletion
	j := storedJob(3, 3, func(j *batchv1.Job) {
		j.Spec.CompletionMode, j.Spec.BackoffLimitPerIndex, j.Spec.BackoffLimit = &indexed, ptr.To[int32](1), ptr.To[int32](100)
		j.Status.StartTime = &metav1.Time{Time: controllertest.Now}
	})
	of := func(index, failures string, ended time.Duration) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Annotations = map[string]string{batchv1.JobCompletionIndexAnnotation: index, batchv1.JobIndexFailureCountAnnotation: failures}
			p.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{
				Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, FinishedAt: metav1.NewTime(controllertest.Now.Add(-ended))}}}}
		}
	}
	v := controllertest.NewView(t, j, owned(j, "a", corev1.PodFailed, of("0", "0", time.Minute)),
		owned(j, "b", corev1.PodFailed, of("1", "1", 0)), owned(j, "c", corev1.PodSucceeded, of("2", "0", 0)))
	out := job.New().Step(v, []reconcile.Key{jobKey})
	v.Apply(out, len(out.Writes))
	s := v.Get(reconcile.Jobs, "default", "j").(*batchv1.Job).Status
	if s.FailedIndexes == nil || *s.FailedIndexes != "1" || s.CompletedIndexes != "2" || s.Failed != 1 || s.Active != 1 {
		t.Errorf("after the first step: %+v", s)
	}
	for name, want := range map[string]int{"a": 1, "b": 0, "c": 0} {
		if p := v.Get(reconcile.Pods, "default", name).(*corev1.Pod); len(p.Finalizers) != want {
			t.Errorf("%s has the finalizers %v, want %d: it is held until its count is inherited", name, p.Finalizers, want)
		}
	}
	var made *corev1.Pod
	for _, w := range out.Writes {
		if p, ok := w.Object.(*corev1.Pod); ok {
			made = p
		}
	}
	if made == nil || made.Annotations[batchv1.JobCompletionIndexAnnotation] != "0" || made.Annotations[batchv1.JobIndexFailureCountAnnotation] != "1" {
		t.Fatalf("index 0 is tried again by %+v", made)
	}
	v = controllertest.NewView(t, j, owned(j, "a", corev1.PodFailed, of("0", "1", 0)),
		owned(j, "b", corev1.PodFailed, of("1", "1", 0)), owned(j, "c", corev1.PodSucceeded, of("2", "0", 0)))
	for range 3 {
		out = job.New().Step(v, []reconcile.Key{jobKey})
		v.Apply(out, len(out.Writes))
	}
	s = v.Get(reconcile.Jobs, "default", "j").(*batchv1.Job).Status
	if n := len(s.Conditions); n != 2 || s.Conditions[1].Type != batchv1.JobFailed || s.Conditions[1].Reason != batchv1.JobReasonFailedIndexes || *s.FailedIndexes != "0,1" {
		t.Errorf("with nothing left to try: %+v", s)
	}
}

// TestASuccessPolicy ends a Job whose leader is done, and the workers that still run.
func TestASuccessPolicy(t *testing.T) {
	for _, test := range []struct {
		rule batchv1.SuccessPolicyRule
		met  bool
	}{
		{batchv1.SuccessPolicyRule{SucceededIndexes: ptr.To("0")}, true},
		{batchv1.SuccessPolicyRule{SucceededIndexes: ptr.To("0,2-3")}, false},
		{batchv1.SuccessPolicyRule{SucceededIndexes: ptr.To("0,2-3"), SucceededCount: ptr.To[int32](1)}, true},
		{batchv1.SuccessPolicyRule{SucceededCount: ptr.To[int32](1)}, true},
		{batchv1.SuccessPolicyRule{SucceededCount: ptr.To[int32](2)}, false},
	} {
		indexed := batchv1.IndexedCompletion
		j := storedJob(4, 2, func(j *batchv1.Job) {
			j.Spec.CompletionMode, j.Spec.SuccessPolicy = &indexed, &batchv1.SuccessPolicy{Rules: []batchv1.SuccessPolicyRule{test.rule}}
			j.Status.StartTime = &metav1.Time{Time: controllertest.Now}
		})
		at := func(index string) func(*corev1.Pod) {
			return func(p *corev1.Pod) { p.Annotations = map[string]string{batchv1.JobCompletionIndexAnnotation: index} }
		}
		v := controllertest.NewView(t, j, owned(j, "leader", corev1.PodSucceeded, at("0")), owned(j, "worker", corev1.PodRunning, at("1")))
		out := job.New().Step(v, []reconcile.Key{jobKey})
		stopped := slices.Contains(v.Told(out), "delete pods worker")
		v.Apply(out, len(out.Writes))
		s := v.Get(reconcile.Jobs, "default", "j").(*batchv1.Job).Status
		met := len(s.Conditions) > 0 && s.Conditions[0].Type == batchv1.JobSuccessCriteriaMet && s.Conditions[0].Message == "Matched rules at index 0"
		if met != test.met || stopped != test.met || s.Succeeded != 1 || s.Failed != 0 {
			t.Errorf("%v: met %t, worker stopped %t, want %t; %+v", test.rule, met, stopped, test.met, s)
		}
	}
}
