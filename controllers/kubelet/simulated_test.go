package kubelet_test

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"

	"kuberow/api/kinds"
	"kuberow/api/simulate"
	"kuberow/controllers"
	"kuberow/controllers/kubelet"
	"kuberow/internal/model/imagemodel"
	"kuberow/simulator"
)

func openSimulated(c clock.PassiveClock, reader kinds.Reader) (*simulator.Runtime, error) {
	return simulator.Open(context.Background(), simulator.Config{Clock: c, Reader: reader, KeepReady: true})
}

func newSimulator(t *testing.T) *world {
	t.Helper()
	w := newWorld(t)
	r, err := openSimulated(w.clock, w)
	if err != nil {
		t.Fatal(err)
	}
	w.start(r)
	return w
}

// A simulated pod goes from bound to running and ready with one write.
func TestSimulatedOneWrite(t *testing.T) {
	w := newSimulator(t)
	w.put(pods, newPod("a"))
	if n := w.step("a"); n != 1 {
		t.Fatalf("%d writes, want 1", n)
	}
	p := w.pod("a")
	if p.Status.Phase != corev1.PodRunning || condition(p, corev1.PodReady) != "True  " {
		t.Errorf("phase %s, ready %q", p.Status.Phase, condition(p, corev1.PodReady))
	}
	if p.Status.PodIP != "10.244.0.2" || p.Status.HostIP != "192.0.2.1" || !p.Status.StartTime.Equal(&metav1.Time{Time: start}) {
		t.Errorf("pod IP %s, host IP %s, start %v", p.Status.PodIP, p.Status.HostIP, p.Status.StartTime)
	}
	if n := w.step("a"); n != 0 {
		t.Errorf("%d writes although nothing changed: %q", n, w.writes)
	}
	want := []string{
		`Normal Pulled Container image "nginx:1" already present on machine and can be accessed by the pod`,
		"Normal Created Container created",
		"Normal Started Container started",
	}
	if d := cmp.Diff(want, w.events); d != "" {
		t.Errorf("events (-want +got):\n%s", d)
	}
	if len(w.again) != 0 {
		t.Errorf("asked to be called again at %v", w.again)
	}
}

// A pod that a Job owns ends after a moment with success.
func TestSimulatedJobPod(t *testing.T) {
	w := newSimulator(t)
	yes := true
	w.put(pods, newPod("j", func(p *corev1.Pod) {
		p.OwnerReferences = []metav1.OwnerReference{{Kind: "Job", Name: "j", Controller: &yes}}
		p.Spec.RestartPolicy = corev1.RestartPolicyNever
	}))
	w.settle("j")
	if got := w.pod("j").Status.Phase; got != corev1.PodRunning {
		t.Fatalf("phase %s before its end", got)
	}
	w.pass("j", 2*time.Second)
	p := w.pod("j")
	if p.Status.Phase != corev1.PodSucceeded || condition(p, corev1.PodReady) != "False PodCompleted " {
		t.Errorf("phase %s, ready %q", p.Status.Phase, condition(p, corev1.PodReady))
	}
	end := p.Status.ContainerStatuses[0].State.Terminated
	if end == nil || end.ExitCode != 0 || end.Reason != "Completed" || !end.FinishedAt.Time.Equal(start.Add(time.Second)) {
		t.Errorf("terminated %+v", end)
	}
}

// A crash loop: restarted at once, then after 10 s, then after 20.
func TestSimulatedCrashLoop(t *testing.T) {
	w := newSimulator(t)
	w.put(pods, newPod("c", func(p *corev1.Pod) { p.Annotations = map[string]string{simulate.ExitCode: "3"} }))
	w.settle("c")
	w.pass("c", time.Second)
	st := w.pod("c").Status.ContainerStatuses[0]
	if st.RestartCount != 1 || st.State.Running == nil || st.LastTerminationState.Terminated.ExitCode != 3 {
		t.Fatalf("after the first crash: %+v", st)
	}
	w.pass("c", time.Second)
	p := w.pod("c")
	st = p.Status.ContainerStatuses[0]
	if st.State.Waiting == nil || st.State.Waiting.Reason != "CrashLoopBackOff" ||
		st.State.Waiting.Message != "back-off 10s restarting failed container=c pod=c_default(c-uid)" || st.RestartCount != 1 {
		t.Fatalf("after the second crash: %+v", st.State.Waiting)
	}
	if p.Status.Phase != corev1.PodRunning {
		t.Errorf("phase %s in the back-off", p.Status.Phase)
	}
	if !w.told("Warning BackOff Back-off restarting failed container c in pod c_default(c-uid)") {
		t.Errorf("events %q", w.events)
	}
	w.pass("c", 10*time.Second)
	if st = w.pod("c").Status.ContainerStatuses[0]; st.RestartCount != 2 || st.State.Running == nil {
		t.Fatalf("after the back-off: %+v", st)
	}
	w.pass("c", time.Second)
	if m := w.pod("c").Status.ContainerStatuses[0].State.Waiting.Message; m != "back-off 20s restarting failed container=c pod=c_default(c-uid)" {
		t.Errorf("third back-off: %s", m)
	}
}

// An image that does not exist is told in the words of a real node, and tried again; once it exists the pod runs.
func TestSimulatedMissingImage(t *testing.T) {
	w := newSimulator(t)
	registry := metav1.ObjectMeta{Namespace: imagemodel.ConfigMapNamespace, Name: imagemodel.ConfigMapName}
	w.put(configMaps, &corev1.ConfigMap{ObjectMeta: registry,
		Data: map[string]string{simulator.Missing: "nginx:1"}})
	w.put(pods, newPod("m"))
	w.settle("m")
	waiting := func() corev1.ContainerStateWaiting {
		t.Helper()
		if s := w.pod("m").Status.ContainerStatuses[0].State.Waiting; s != nil {
			return *s
		}
		t.Fatalf("it does not wait: %+v", w.pod("m").Status)
		return corev1.ContainerStateWaiting{}
	}
	text := `rpc error: code = NotFound desc = failed to pull and unpack image "docker.io/library/nginx:1": failed to resolve reference ` +
		`"docker.io/library/nginx:1": docker.io/library/nginx:1: not found (simulated, see kuberow fail --help)`
	if d := cmp.Diff(corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: text}, waiting()); d != "" {
		t.Errorf("after the pull (-want +got):\n%s", d)
	}
	w.pass("m", 2*time.Second)
	if d := cmp.Diff(corev1.ContainerStateWaiting{Reason: "ImagePullBackOff", Message: `Back-off pulling image "nginx:1": ErrImagePull: ` + text}, waiting()); d != "" {
		t.Errorf("in the back-off (-want +got):\n%s", d)
	}
	want := []string{
		`Normal Pulling Pulling image "nginx:1"`, `Warning Failed Failed to pull image "nginx:1": ` + text, "Warning Failed Error: ErrImagePull",
		`Normal BackOff Back-off pulling image "nginx:1"`, "Warning Failed Error: ImagePullBackOff",
	}
	if d := cmp.Diff(want, w.events); d != "" {
		t.Errorf("events (-want +got):\n%s", d)
	}
	w.drop(configMaps, imagemodel.ConfigMapNamespace, imagemodel.ConfigMapName)
	w.pass("m", 10*time.Second)
	if got := w.pod("m").Status.Phase; got != corev1.PodRunning {
		t.Errorf("phase %s though the image exists now", got)
	}
}

// ready-delay holds readiness back, with one write when it comes.
func TestSimulatedReadyDelay(t *testing.T) {
	w := newSimulator(t)
	w.put(pods, newPod("r", func(p *corev1.Pod) { p.Annotations = map[string]string{simulate.ReadyDelay: "5s"} }))
	w.settle("r")
	p := w.pod("r")
	if p.Status.Phase != corev1.PodRunning || condition(p, corev1.ContainersReady) != "False ContainersNotReady containers with unready status: [c]" {
		t.Fatalf("phase %s, %s", p.Status.Phase, condition(p, corev1.ContainersReady))
	}
	w.pass("r", 5*time.Second)
	if got := condition(w.pod("r"), corev1.PodReady); got != "True  " {
		t.Errorf("ready %q after the delay", got)
	}
	if len(w.writes) != 2 {
		t.Errorf("writes %q, want two", w.writes)
	}
}

// A liveness probe that fails three times has its container killed and started again.
func TestSimulatedLiveness(t *testing.T) {
	w := newSimulator(t)
	w.put(pods, newPod("l", func(p *corev1.Pod) {
		p.Annotations = map[string]string{simulate.ProbeFailsAfter: "20s"}
		p.Spec.Containers[0].LivenessProbe = &corev1.Probe{PeriodSeconds: 10, FailureThreshold: 3}
	}))
	w.settle("l")
	w.pass("l", 39*time.Second)
	if p := w.pod("l"); p.Status.ContainerStatuses[0].RestartCount != 0 || condition(p, corev1.PodReady) == "True  " {
		t.Errorf("after two failures: %+v", p.Status)
	}
	w.pass("l", time.Second)
	if p := w.pod("l"); p.Status.ContainerStatuses[0].RestartCount != 1 || condition(p, corev1.PodReady) != "True  " {
		t.Errorf("after three: %+v", p.Status)
	}
	if !w.told("Normal Killing Container c failed liveness probe, will be restarted") || !w.told("Warning Unhealthy Liveness probe failed: simulated: fails since 12:00:20") {
		t.Errorf("events %q", w.events)
	}
}

// A start delay keeps the pod pending, with a status that says so.
func TestSimulatedStartDelay(t *testing.T) {
	w := newSimulator(t)
	w.put(pods, newPod("s", func(p *corev1.Pod) { p.Annotations = map[string]string{simulate.StartDelay: "5s"} }))
	w.settle("s")
	p := w.pod("s")
	if p.Status.Phase != corev1.PodPending || p.Status.ContainerStatuses[0].State.Waiting.Reason != "ContainerCreating" ||
		condition(p, corev1.PodReadyToStartContainers) != "False PodSandboxNotReady no pod sandbox exists" {
		t.Fatalf("status %+v", p.Status)
	}
	w.pass("s", 5*time.Second)
	if got := w.pod("s").Status.Phase; got != corev1.PodRunning {
		t.Errorf("phase %s after the delay", got)
	}
}

// A deleted pod is stopped, told to have ended, and removed from the API.
func TestSimulatedDelete(t *testing.T) {
	w := newSimulator(t)
	w.put(pods, newPod("d"))
	w.settle("d")
	w.remove("d", 30)
	w.settle("d")
	if p := w.pod("d"); p != nil {
		t.Fatalf("still there: %+v", p.Status)
	}
	want := []string{"mutate status d", "mutate status d", "delete  d"}
	if d := cmp.Diff(want, w.writes); d != "" {
		t.Errorf("writes (-want +got):\n%s", d)
	}
	if !w.told("Normal Killing Stopping container c") {
		t.Errorf("events %q", w.events)
	}
}

// A node that is cut off, or has no runtime, leaves its pods alone: one that is deleted meanwhile ends when the node is back.
func TestALostNodeLeavesItsPods(t *testing.T) {
	for _, how := range []string{simulate.Silent, simulate.NotReady} {
		w := newSimulator(t)
		w.put(pods, newPod("l"))
		w.settle("l")
		name := w.pod("l").Spec.NodeName
		well := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}
		ill := well.DeepCopy()
		ill.Annotations = map[string]string{simulate.NodeFailure: how}
		w.put(nodes, ill)
		w.remove("l", 30)
		if n := w.step("l"); n != 0 {
			t.Errorf("%s: %d writes, want none", how, n)
		}
		w.put(nodes, well)
		woken := w.k.Controller().Keys[nodes](view{w}, controllers.Object{Resource: nodes, Prev: ill, Now: well})
		if d := cmp.Diff([]controllers.Key{key("l")}, woken); d != "" {
			t.Errorf("%s: the node came back (-want +got):\n%s", how, d)
		}
		w.settle("l")
		if p := w.pod("l"); p != nil {
			t.Errorf("%s: still there: %+v", how, p.Status)
		}
	}
}

// A program that is slow to stop has until the grace period ends; then it is killed.
func TestSimulatedSlowStop(t *testing.T) {
	for grace, want := range map[int64]struct {
		after time.Duration
		code  int32
	}{30: {20 * time.Second, 0}, 5: {5 * time.Second, 137}} {
		w := newSimulator(t)
		w.put(pods, newPod("s", func(p *corev1.Pod) { p.Annotations = map[string]string{simulate.StopDelay: "20s"} }))
		w.settle("s")
		w.remove("s", grace)
		w.settle("s")
		w.pass("s", want.after-time.Second)
		if s := w.pod("s").Status.ContainerStatuses[0].State; s.Running == nil {
			t.Fatalf("grace %d: ended too early: %+v", grace, s.Terminated)
		}
		w.clock.Step(time.Second)
		w.step("s") // one write: the next deletes the pod
		if s := w.pod("s").Status.ContainerStatuses[0].State.Terminated; s == nil || s.ExitCode != want.code {
			t.Errorf("grace %d: ended with %+v, want status %d", grace, s, want.code)
		}
	}
}

// After a restart of the server the same containers go on, with the same addresses.
func TestSimulatedAdoption(t *testing.T) {
	w := newSimulator(t)
	w.put(pods, newPod("a", func(p *corev1.Pod) {
		p.Spec.InitContainers = []corev1.Container{{Name: "i", Image: "busybox:1"}}
		p.Annotations = map[string]string{simulate.ExitTimes: "1", simulate.ExitCode: "1"}
	}))
	w.settle("a")
	w.pass("a", time.Minute)
	before := w.pod("a")
	if before.Status.ContainerStatuses[0].RestartCount != 1 {
		t.Fatalf("status %+v", before.Status.ContainerStatuses)
	}
	w.k.Stop()
	r, err := openSimulated(w.clock, w)
	if err != nil {
		t.Fatal(err)
	}
	w.events = nil
	w.start(r)
	w.settle("a")
	if d := cmp.Diff(before.Status, w.pod("a").Status); d != "" {
		t.Errorf("status changed (-before +after):\n%s", d)
	}
	if len(w.events) != 0 {
		t.Errorf("events after the restart: %q", w.events)
	}
	w.put(pods, newPod("b"))
	w.settle("b")
	if a, b := w.pod("a").Status.PodIP, w.pod("b").Status.PodIP; a == b {
		t.Errorf("both pods have the address %s", a)
	}
}

func BenchmarkSimulatedPod(b *testing.B) {
	t := &testing.T{}
	w := newSimulator(t)
	b.Cleanup(w.k.Stop)
	names := make([]string, b.N)
	for i := range names {
		names[i] = "p" + time.Duration(i).String()
		w.put(pods, newPod(names[i]))
	}
	b.ReportAllocs()
	b.ResetTimer()
	for _, n := range names {
		w.step(n)
		w.step(n)
	}
}

// A Simulator from another module has only the exported methods.
func TestSimulatorWithoutPrograms(t *testing.T) {
	w := newWorld(t)
	start := func() {
		r, err := openSimulated(w.clock, w)
		if err != nil {
			t.Fatal(err)
		}
		w.start(struct{ kubelet.Simulator }{r})
	}
	start()
	pod, fails := newPod("a"), &corev1.ExecAction{Command: []string{"false"}}
	hook := &corev1.LifecycleHandler{Exec: fails}
	pod.Spec.Containers[0].Lifecycle = &corev1.Lifecycle{PostStart: hook, PreStop: hook}
	pod.Spec.Containers[0].ReadinessProbe = &corev1.Probe{ProbeHandler: corev1.ProbeHandler{Exec: fails}}
	w.put(pods, pod)
	if n := w.step("a"); n != 1 || condition(w.pod("a"), corev1.PodReady) != "True  " {
		t.Fatalf("after %d writes: %+v", n, w.pod("a").Status)
	}
	start()
	if n := w.step("a"); n != 0 {
		t.Errorf("%d writes after a restart: %q", n, w.writes)
	}
	pod = w.pod("a")
	pod.DeletionTimestamp = &metav1.Time{Time: w.clock.Now()}
	w.put(pods, pod)
	w.step("a")
	if w.step("a"); w.pod("a") != nil {
		t.Errorf("the deleted pod remains: %+v", w.pod("a").Status)
	}
}
