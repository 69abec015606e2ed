package kubelet_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/kubelet"
)

// fullRuntime adds the optional interfaces to the fake.
type fullRuntime struct {
	*fakeRuntime
	broken, noNetwork             atomic.Bool
	resizedTo, used, sandboxCalls atomic.Int64
}

func (f *fullRuntime) ResizeContainer(_ context.Context, _ string, _ *corev1.Pod, c *corev1.Container) error {
	if f.broken.Load() {
		return errDown
	}
	f.resizedTo.Store(c.Resources.Limits.Memory().Value() >> 20)
	return nil
}

func (f *fullRuntime) RunSandbox(ctx context.Context, pod *corev1.Pod) (kubelet.Sandbox, error) {
	f.sandboxCalls.Add(1)
	if f.broken.Load() {
		return kubelet.Sandbox{}, errDown
	}
	return f.fakeRuntime.RunSandbox(ctx, pod)
}

func (f *fullRuntime) EnsureNetwork(context.Context) error {
	if f.noNetwork.Load() {
		return errors.New("subnet in use")
	}
	return nil
}

func (f *fullRuntime) VolumeUsage(context.Context, types.UID, string) (int64, error) {
	return f.used.Load(), nil
}

func withFullRuntime(t *testing.T) (*world, *fullRuntime) {
	w := newWorld(t)
	f := &fullRuntime{fakeRuntime: newFake(w.clock)}
	w.put(schema.GroupResource{Resource: "nodes"}, &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: "node-1"},
		Status:     corev1.NodeStatus{Allocatable: corev1.ResourceList{"memory": resource.MustParse("100Mi")}},
	})
	w.start(f)
	return w, f
}

func withMemory(size string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		list := corev1.ResourceList{"memory": resource.MustParse(size)}
		p.Spec.Containers[0].Resources = corev1.ResourceRequirements{Requests: list, Limits: list}
	}
}

// wantResize checks the allocated and applied memory, the restart count and the resize conditions of the pod p.
func (w *world) wantResize(want string) {
	w.t.Helper()
	w.pass("p", 6*time.Second)
	status := w.pod("p").Status
	c := status.ContainerStatuses[0]
	got := fmt.Sprint(c.AllocatedResources.Memory(), c.Resources.Limits.Memory(), c.RestartCount)
	for _, condition := range status.Conditions {
		if kind, ok := strings.CutPrefix(string(condition.Type), "PodResize"); ok {
			got += " " + kind + "/" + condition.Reason
		}
	}
	if got != want {
		w.t.Fatalf("status = %q, want %q", got, want)
	}
}

func TestResizeInPlace(t *testing.T) {
	w, f := withFullRuntime(t)
	w.put(pods, newPod("p", withMemory("30Mi")))
	w.put(pods, newPod("other", withMemory("50Mi")))
	w.wantResize("30Mi 30Mi 0")
	w.edit("p", withMemory("200Mi"))
	w.wantResize("30Mi 30Mi 0 Pending/Infeasible")
	w.k.Stop()
	w.edit("p", withMemory("60Mi"))
	w.start(f)
	w.wantResize("30Mi 30Mi 0 Pending/Deferred")
	f.broken.Store(true)
	w.drop(pods, "default", "other")
	w.wantResize("60Mi 30Mi 0 InProgress/Error")
	f.broken.Store(false)
	w.wantResize("60Mi 60Mi 0")
	if got := f.resizedTo.Load(); got != 60 {
		t.Errorf("the runtime has %d MiB, want 60", got)
	}
}

func TestResizePolicyRestartsWithoutBackoff(t *testing.T) {
	w, f := withFullRuntime(t)
	w.put(pods, newPod("p", withMemory("30Mi"), func(p *corev1.Pod) {
		p.Spec.RestartPolicy = corev1.RestartPolicyOnFailure
		p.Spec.Containers[0].ResizePolicy = []corev1.ContainerResizePolicy{
			{ResourceName: "memory", RestartPolicy: corev1.RestartContainer},
		}
	}))
	for restarts, size := range []string{"30Mi", "40Mi", "20Mi"} {
		w.edit("p", withMemory(size))
		w.wantResize(fmt.Sprintf("%s %s %d", size, size, restarts))
	}
	if f.resizedTo.Load() != 0 {
		t.Error("the container was also resized in place")
	}
}

func TestEmptyDirOverItsLimitEvicts(t *testing.T) {
	w, f := withFullRuntime(t)
	limit := resource.MustParse("1Mi")
	w.put(pods, newPod("p", func(p *corev1.Pod) {
		source := corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{SizeLimit: &limit}}
		p.Spec.Volumes = []corev1.Volume{{Name: "scratch", VolumeSource: source}}
	}))
	w.rest("p")
	for extra, want := range []string{"Running ", "Failed Evicted"} {
		f.used.Store(limit.Value() + int64(extra))
		w.pass("p", 11*time.Second)
		if s := w.pod("p").Status; string(s.Phase)+" "+s.Reason != want {
			t.Errorf("%d bytes over the limit: %s %s, want %s", extra, s.Phase, s.Reason, want)
		}
	}
}

func TestNodesAreNotReadyWithoutNetwork(t *testing.T) {
	w, f := withFullRuntime(t)
	ready := func() corev1.NodeCondition { return w.k.NodeConditions(metav1.Time{})[3] }
	f.noNetwork.Store(true)
	w.tick(func() bool { return ready().Status == corev1.ConditionFalse })
	if message := ready().Message; !strings.Contains(message, "subnet in use") {
		t.Errorf("message = %q, want the cause", message)
	}
	f.noNetwork.Store(false)
	w.tick(func() bool { return ready().Status == corev1.ConditionTrue })
}

func TestPodsAreNotReadyWhileTheirNodeIsNot(t *testing.T) {
	w, f := withFullRuntime(t)
	w.put(pods, newPod("p"))
	w.until("p", "readiness", func() bool { return w.ready("p") })
	for _, down := range []bool{true, false} {
		f.noNetwork.Store(down)
		w.tick(func() bool { return (w.k.NodeConditions(metav1.Time{})[3].Status == corev1.ConditionFalse) == down })
		w.rest("p")
		if w.ready("p") == down {
			t.Errorf("the network is down: %v; the pod is ready: %v", down, w.ready("p"))
		}
	}
}

func TestReconnectingClearsTheSandboxBackoff(t *testing.T) {
	w := newWorld(t)
	f := &fullRuntime{fakeRuntime: newFake(w.clock)}
	w.start(struct{ kubelet.Runtime }{f}) // without the network's timer, tick moves the clock only to reconnect
	f.broken.Store(true)
	w.put(pods, newPod("p"))
	w.rest("p")
	w.pass("p", 130*time.Second)
	if calls := f.sandboxCalls.Load(); calls > 9 {
		t.Errorf("%d attempts in 130 s, want at most 9", calls)
	}
	f.goDown()
	w.until("p", "disconnection", func() bool { return !w.k.Up() })
	f.broken.Store(false)
	f.comeBack()
	w.tick(w.k.Up)
	w.until("p", "readiness", func() bool { return w.ready("p") })
	if took := w.clock.Since(start) - 130*time.Second; took > 15*time.Second {
		t.Errorf("the pod returned after %s of the fake clock", took)
	}
}

func TestPullErrorMentionsALocalImage(t *testing.T) {
	w, f := withFake(t)
	f.pullErr = errors.New("access denied")
	w.put(pods, newPod("p", func(p *corev1.Pod) { p.Spec.Containers[0].ImagePullPolicy = corev1.PullAlways }))
	w.rest("p")
	if !slices.ContainsFunc(w.events, func(e string) bool { return strings.Contains(e, "present locally") }) {
		t.Errorf("no hint in %q", w.events)
	}
}
