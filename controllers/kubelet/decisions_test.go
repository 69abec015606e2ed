package kubelet

// The expected results are those of computePodActions, getPhase and validateContainerLogStatus in
// k8s.io/kubernetes/pkg/kubelet.

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/yaml"

	"kuberow/controllers/internal/reconcile"
)

func everyProbe(v verdict) func(string, probeKind) (verdict, *corev1.Probe) {
	return func(string, probeKind) (verdict, *corev1.Probe) { return v, nil }
}

func statusFrom(t *testing.T, fields string) (status corev1.PodStatus) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte("{"+fields+"}"), &status); err != nil {
		t.Fatal(err)
	}
	return status
}

func TestNextActionAndPhase(t *testing.T) {
	for _, c := range []struct {
		policy               corev1.RestartPolicy
		containers, attempts string
		sandboxDied          bool
		want                 string
	}{
		{"OnFailure", "i c", "i0 exited 1", false, "Pending, start i"},
		{"Never", "i c", "i0 exited 1", false, "Failed, end"},
		{"Never", "s c", "s0 running", false, "Pending, start c"},
		{"Never", "s c", "s0 exited 0", false, "Pending, start s"},
		{"Always", "s c d", "s0 exited 1,c0 exited 1,d0 running", false, "Running, start s, start c"},
		{"OnFailure", "c d", "c0 exited 0,d0 exited 1", false, "Running, start d"},
		{"OnFailure", "c", "c1 exited 0,c0 exited 1", false, "Succeeded, end"},
		{"Never", "c d", "c0 exited 1,d0 running", false, "Running"},
		{"Never", "c d", "c0 exited 1,d0 exited 0", false, "Failed, end"},
		{"OnFailure", "i c", "i0 exited 1", true, "Pending, new sandbox"},
		{"OnFailure", "c", "c0 running", true, "Running, new sandbox"},
		{"OnFailure", "c", "c0 exited 0", true, "Succeeded, end"},
		{"Never", "i c", "i0 exited 1", true, "Failed, end"},
	} {
		pod := testPod(c.policy, strings.Fields(c.containers)...)
		sandbox := box(strings.Split(c.attempts, ",")...)
		sandbox.Ready = !c.sandboxDied
		got := string(makeStatus(statusInput{pod: pod, sandbox: sandbox, probes: everyProbe(passing)}).Phase)
		p := makePlan(planInput{pod: pod, sandbox: sandbox, probes: everyProbe(passing)})
		for _, container := range p.start {
			got += ", start " + container.Name
		}
		if p.sandbox {
			got += ", new sandbox"
		}
		if p.end {
			got += ", end"
		}
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestRestartedSidecarKeepsItsPodRunning(t *testing.T) {
	in := statusInput{pod: testPod("Always", "s", "c"), sandbox: box("s1 running", "c0 running")}
	in.probes = everyProbe(unknown)
	if got := makeStatus(in).Phase; got != corev1.PodRunning {
		t.Errorf("the phase is %s", got)
	}
}

func TestAdoptedContainerKeepsItsStatusUntilProbed(t *testing.T) {
	const same = "containerID: 'r://c0', "
	const other = "containerID: other, started: true, ready: true"
	for _, c := range []struct {
		before             string
		startup, readiness verdict
		started, ready     bool
	}{
		{same + "started: true, ready: true", adopted, adopted, true, true},
		{same + "started: true, ready: true", failing, adopted, false, false},
		{same + "started: true, ready: true", adopted, failing, true, false},
		{same + "started: true", adopted, adopted, true, false},
		{same + "started: false", adopted, adopted, false, false},
		{same, adopted, adopted, false, false},
		{other, adopted, adopted, false, false},
		{other, passing, adopted, true, false},
	} {
		in := statusInput{pod: testPod("Always", "c"), sandbox: box("c0 running")}
		in.pod.Status = statusFrom(t, "containerStatuses: [{name: c, "+c.before+"}]")
		in.probes = func(_ string, kind probeKind) (verdict, *corev1.Probe) {
			return map[probeKind]verdict{startupProbe: c.startup, readinessProbe: c.readiness}[kind], nil
		}
		if got := makeStatus(in).ContainerStatuses[0]; *got.Started != c.started || got.Ready != c.ready {
			t.Errorf("%+v: started: %t, ready: %t", c, *got.Started, got.Ready)
		}
		initial := new(Kubelet).initialVerdict(in.pod, startupProbe, &in.sandbox.Containers[0])
		if want := strings.HasPrefix(c.before, same+"started: true"); (initial == adopted) != want {
			t.Errorf("%s: the startup probe begins as %v", c.before, initial)
		}
	}
}

func TestInitContainerThatTheRuntimeForgot(t *testing.T) {
	for _, c := range []struct{ name, before, want string }{
		{"i", "running: {}", "Completed"},
		{"i", "terminated: {reason: Kept}", "Kept"},
		{"s", "running: {}", "PodInitializing"},
	} {
		in := statusInput{pod: testPod("Always", c.name, "c"), sandbox: box("c0 running"), probes: everyProbe(passing)}
		in.pod.Status = statusFrom(t, "initContainerStatuses: [{name: "+c.name+", state: {"+c.before+"}}]")
		if got := makeStatus(in).InitContainerStatuses[0].State.String(); !strings.Contains(got, "Reason:"+c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestWhichAttemptHasTheLog(t *testing.T) {
	const earlier = ", lastState: {terminated: {containerID: earlier}}"
	for status, want := range map[string]string{
		"state: {terminated: {containerID: latest}}" + earlier: "latest",
		"state: {terminated: {}}" + earlier:                    "earlier",
		"state: {waiting: {}}" + earlier:                       "earlier",
		"state: {terminated: {}}":                              "is terminated",
		"state: {waiting: {}}":                                 "is waiting to start",
	} {
		s := statusFrom(t, "containerStatuses: [{name: c, "+status+"}]")
		if got := fmt.Sprint(loggedContainer("p", &s, "c", false)); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", status, got, want)
		}
	}
}

func TestBackoffResetsAfterMoreThanTenMinutes(t *testing.T) {
	for ran, resets := range map[time.Duration]bool{600 * time.Second: false, 601 * time.Second: true} {
		b := backoff{delay: time.Minute, last: noon}
		exit := noon.Add(ran)
		atOnce := b.until(exit, exit).IsZero()
		b.next(exit, exit)
		if atOnce != resets || (b.delay == 10*time.Second) != resets {
			t.Errorf("after running for %s: restarts at once: %t, next delay: %s", ran, atOnce, b.delay)
		}
	}
}

func TestWritesToAPodThatIsGoneAreNotRetried(t *testing.T) {
	write := new(Kubelet).statusWrite(reconcile.Key{}, testPod("Always", "c"), corev1.PodStatus{})
	for _, c := range []struct {
		err              error
		status, deletion bool
	}{
		{apierrors.NewNotFound(reconcile.Pods, "p"), true, true},
		{write.Mutate(&corev1.Pod{}), true, true},
		{apierrors.NewConflict(reconcile.Pods, "p", nil), false, true},
		{apierrors.NewServiceUnavailable("busy"), false, false},
	} {
		if write.Ignore(c.err) != c.status || goneOrOther(c.err) != c.deletion {
			t.Errorf("%+v: ignored for a status: %t, for a deletion: %t", c, write.Ignore(c.err), goneOrOther(c.err))
		}
	}
}

func TestConditionsAndStates(t *testing.T) {
	type change = func(*statusInput)
	nothing := func(*statusInput) {}
	probing := func(in *statusInput) { in.probes = everyProbe(unknown) }
	backsOff := func(in *statusInput) {
		r := reason{Reason: "CrashLoopBackOff"}
		in.reasons = map[string]reason{"i": r, "s": r, "c": r}
	}
	stopped := func(in *statusInput) {
		backsOff(in)
		in.stopped = true
	}
	deleted := func(in *statusInput) { in.pod.DeletionTimestamp = new(stamp(noon)) }
	had := func(status string) change {
		return func(in *statusInput) { in.pod.Status = statusFrom(t, "containerStatuses: [{name: c, "+status+"}]") }
	}
	for _, c := range []struct {
		containers, attempts string
		change               change
		want                 string
	}{
		{"s c", "s0 running", probing, "Initialized=False"},
		{"s c", "s0 exited 1,c0 running", nothing, "Initialized=True"},
		{"s c", "s0 exited 1,c0 exited 1", nothing, "Initialized=True"},
		{"s c", "s0 exited 1,c0 exited 1", backsOff, "Initialized=True"},
		{"s c", "s0 exited 1,c0 running", nothing, "unready status: [s]"},
		{"i c", "i0 running", nothing, "unready status: [c]"},
		{"i c", "c0 running", nothing, "i ended 0"},
		{"i c", "i0 exited 0", backsOff, "i ended 0"},
		{"i c", "i0 exited 1", backsOff, "i waits CrashLoopBackOff after ended 1"},
		{"s c", "s0 exited 0", backsOff, "s waits CrashLoopBackOff after ended 0"},
		{"c", "c0 running", backsOff, "c running"},
		{"c", "c0 exited 1", stopped, "c ended 1 "},
		{"c", "c0 exited 1", stopped, "Running\n"},
		{"c", "c0 running", func(in *statusInput) { in.pod.Status.Phase = corev1.PodFailed }, "c running"},
		{"c", "c0 exited 1", deleted, "Running\n"},
		{"c", "c1 running", had("state: {waiting: {}}, lastState: {terminated: {exitCode: 7}}"),
			"running after ended 7"},
		{"i c", "i0 exited 0,i1 running", had("lastState: {terminated: {}}"), "Pending\n"},
		{"c", "c0 running", func(in *statusInput) { in.unallocated = true }, "PodResizeInProgress=True"},
	} {
		in := statusInput{pod: testPod("Always", strings.Fields(c.containers)...), probes: everyProbe(passing)}
		in.sandbox = box(strings.Split(c.attempts, ",")...)
		c.change(&in)
		if got := strings.Join(brief(makeStatus(in)), "\n"); !strings.Contains(got, c.want) {
			t.Errorf("%s: want %q in:\n%s", c.attempts, c.want, got)
		}
	}
}

func TestRejectedPodKeepsItsStatusAfterARestart(t *testing.T) {
	pod := testPod("Always", "c")
	pod.Status = statusFrom(t, "phase: Failed, reason: OutOfcpu")
	if got := makeStatus(statusInput{pod: pod}); got.Reason != "OutOfcpu" || got.ContainerStatuses != nil {
		t.Errorf("got %+v", got)
	}
}

func TestLastAttemptAccordingToTheStatus(t *testing.T) {
	const lost = "{terminated: {reason: ContainerStatusUnknown}}"
	for status, want := range map[string]int{
		"state: " + lost: 3,
		"state: {waiting: {}}, lastState: " + lost:                       2, // the count includes the coming restart
		"state: {waiting: {}}, lastState: {terminated: {reason: Error}}": 3,

		"state: {waiting: {}}, lastState: {terminated: {reason: ContainerStatusUnknown, containerID: known}}": 3,
	} {
		pod := testPod("Always", "c")
		pod.Status = statusFrom(t, "containerStatuses: [{name: c, restartCount: 3, "+status+"}]")
		if got := recordedAttempt(pod, "c").Attempt; got != want {
			t.Errorf("%s: got attempt %d, want %d", status, got, want)
		}
	}
}

func TestPodFinishedBeforeItsDeadline(t *testing.T) {
	for _, c := range []struct {
		attempt  string
		deadline time.Duration
		want     bool
	}{{"c0 exited 0", time.Minute, true}, {"c0 exited 0", 0, false}, {"c0 exited 1", time.Minute, false}} {
		if got := finishedBefore(testPod("OnFailure", "c"), box(c.attempt), noon.Add(c.deadline)); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

// The expected results are those of k8s.io/kubernetes/pkg/credentialprovider.
func TestCredentialsWithAPath(t *testing.T) {
	for _, c := range []struct {
		key, image string
		want       int
	}{
		{"r.test/v2/team", "r.test/team/app", 1},
		{"r.test/v2", "r.test/app", 0},
		{"r.test/team/app", "r.test/app", 0},
		{"index.docker.io/team", "nginx", 0},
	} {
		if got := credentialsFor(c.image, []RegistryAuth{{Registry: c.key}}); len(got) != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
