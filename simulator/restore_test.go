package simulator

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/api/simulate"
	"kuberow/controllers/kubelet"
	"kuberow/simulator/internal/kernel"
)

func runningPod(name string, ip netip.Addr) *corev1.Pod {
	started := metav1.NewTime(noon.Add(-time.Minute))
	pod := newPod(name, nil)
	pod.Spec.Containers = []corev1.Container{{Name: "c", Image: "nginx"}}
	pod.Status = corev1.PodStatus{
		Phase: corev1.PodRunning, PodIP: ip.String(), StartTime: &started,
		ContainerStatuses: []corev1.ContainerStatus{{
			Name: "c", Image: "nginx", ContainerID: "simulated://" + name,
			State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: started}},
		}},
	}
	return pod
}

func TestRestartDoesNotRepeatAScriptedCrash(t *testing.T) {
	for after, wantRunning := range map[time.Duration]bool{0: true, time.Second / 2: true, time.Second: false} {
		r, _ := runtime(t, "")
		pod := runningPod("web", netip.MustParseAddr("10.244.0.9"))
		status := &pod.Status.ContainerStatuses[0]
		replaced := status.State.Running.StartedAt
		status.RestartCount = 1
		status.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{
			ContainerID: "simulated://old", ExitCode: 1, FinishedAt: replaced,
		}
		pod.Annotations = map[string]string{simulate.CrashAt: replaced.Add(after).Format(time.RFC3339Nano)}
		r.Restore([]*corev1.Pod{pod})
		r.Update(pod)
		sandbox, _, err := r.Sandbox(t.Context(), pod.UID)
		must(t, err)
		if state := sandbox.Containers[1].State; (state == kubelet.StateRunning) != wantRunning {
			t.Errorf("with a crash %s after its recorded start, the container is %s", after, state)
		}
	}
}

// Servers and sleep do not count against the limit, so a cluster can have any number of them.
func TestMoreContainersThanTheProcessLimitResume(t *testing.T) {
	limits := kernel.DefaultLimits
	limits.ClusterProcesses = 3 * resumeGroup
	for name, command := range map[string][]string{"server": nil, "sleep": {"sleep", "3600"}} {
		t.Run(name, func(t *testing.T) {
			r, clock := runtime(t, "10.0.0.0/16")
			r.kernel = kernel.New(kernel.Config{Now: clock.Now, Limits: limits})
			pods := make([]*corev1.Pod, 2*limits.ClusterProcesses)
			configs := make([]kubelet.ContainerConfig, len(pods))
			ip := netip.MustParseAddr("10.0.0.2")
			for i := range pods {
				pods[i] = runningPod(fmt.Sprint("web-", i), ip)
				configs[i] = kubelet.ContainerConfig{Pod: pods[i], Container: &pods[i].Spec.Containers[0], Command: command}
				ip = ip.Next()
			}
			r.Restore(pods)
			r.Resume(t.Context(), configs)
			running := 0
			for _, c := range r.containers {
				if c.running() && !c.suspended {
					running++
				}
			}
			if running != len(pods) {
				t.Errorf("%d of %d containers are running", running, len(pods))
			}
		})
	}
}
