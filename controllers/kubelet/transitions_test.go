package kubelet

// The expected results are those of generateAPIPodStatus and mergePodStatus in k8s.io/kubernetes/pkg/kubelet.

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
)

func TestPodInANewSandboxIsPendingUntilItsSidecarStarts(t *testing.T) {
	for startup, want := range map[verdict]corev1.PodPhase{unknown: "Pending", passing: "Running"} {
		in := statusInput{pod: testPod("Always", "s", "c"), probes: everyProbe(startup)}
		in.sandbox = box("c0 exited 1", "s1 running")
		in.sandbox.Containers[0].Created = noon.Add(-time.Hour)
		if got := makeStatus(in).Phase; got != want {
			t.Errorf("the startup probe is %s: got %s, want %s", startup, got, want)
		}
	}
}

func TestEvictedPodFailsOnceItHasStopped(t *testing.T) {
	for attempt, want := range map[string]string{"c0 running": "Running ", "c0 exited 0": "Failed Evicted"} {
		in := statusInput{pod: testPod("Always", "c"), sandbox: box(attempt), probes: everyProbe(passing)}
		in.pod.Status.Phase = corev1.PodRunning
		in.evict = &reason{Reason: "Evicted"}
		if s := makeStatus(in); string(s.Phase)+" "+s.Reason != want {
			t.Errorf("%s: got %s %s, want %s", attempt, s.Phase, s.Reason, want)
		}
	}
}

func TestLostContainerThatCannotRestartHasEnded(t *testing.T) {
	const ran = ": [{name: c, state: {running: {}}}]"
	stopped := testPod("Always", "c")
	stopped.Status = statusFrom(t, "containerStatuses"+ran)
	debugged := testPod("Always")
	debugged.Spec.EphemeralContainers = make([]corev1.EphemeralContainer, 1)
	debugged.Spec.EphemeralContainers[0].Name = "c"
	debugged.Status = statusFrom(t, "ephemeralContainerStatuses"+ran)
	for name, got := range map[string]corev1.ContainerStatus{
		"in a stopped pod": makeStatus(statusInput{pod: stopped, stopped: true}).ContainerStatuses[0],
		"ephemeral":        makeStatus(statusInput{pod: debugged}).EphemeralContainerStatuses[0],
	} {
		if briefState(got.State) != "ended 137" || got.RestartCount != 0 {
			t.Errorf("%s: got %s after %d restarts", name, briefState(got.State), got.RestartCount)
		}
	}
}

func TestFinishTime(t *testing.T) {
	for _, c := range []struct {
		reason         string
		finished, want time.Time
	}{
		{"Completed", noon.Add(time.Hour), noon.Add(time.Hour)},
		{"StartError", time.Time{}, noon},
		{"Unknown", time.Time{}, time.Time{}},
	} {
		got := state(&Container{State: StateExited, Reason: c.reason, Created: noon, Finished: c.finished})
		if !got.Terminated.FinishedAt.Time.Equal(c.want) {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestOnlyPreemptionOverridesTheDisruptionCondition(t *testing.T) {
	disruption := func(status string) string {
		return "conditions: [{type: DisruptionTarget, reason: Other, status: '" + status + "'}]"
	}
	for _, c := range []struct{ stored, reason, want string }{
		{"False", "Preempting", "True TerminationByKubelet"},
		{"True", "Preempting", "True Other"},
		{"False", "", "False Other"},
	} {
		mine := statusFrom(t, disruption("True"))
		mine.Reason = c.reason
		got := mergeStatus(statusFrom(t, disruption(c.stored)), mine).Conditions
		if len(got) != 1 || string(got[0].Status)+" "+got[0].Reason != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestResizeIsPendingOnlyWhileItIsRefusedAndWanted(t *testing.T) {
	for name, in := range map[string]statusInput{
		"withdrawn":    {resize: resizeState{pending: reason{Reason: "Deferred"}}},
		"not seen yet": {unallocated: true},
	} {
		if got := findCondition(resizeConditions(in), corev1.PodResizePending); got != nil {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestHostNetworkPodGetsOneAddressOfEachFamily(t *testing.T) {
	k := New(Config{NodeAddresses: func(string) (all []corev1.NodeAddress) {
		for _, ip := range []string{"192.0.2.1", "2001:db8::1", "192.0.2.2"} {
			all = append(all, corev1.NodeAddress{Type: corev1.NodeInternalIP, Address: ip})
		}
		return all
	}})
	pod := testPod("Always", "c")
	pod.Spec.HostNetwork = true
	got := makeStatus(k.statusInput(&worker{sandbox: box()}, pod, noon)).PodIPs
	if fmt.Sprint(got) != "[{192.0.2.1} {2001:db8::1}]" {
		t.Errorf("got %v", got)
	}
}

func TestInitContainerThatNeverRestartsIsNoSidecar(t *testing.T) {
	in := planInput{pod: testPod("Always", "i", "c"), sandbox: box("i0 running"), probes: everyProbe(passing)}
	in.pod.Spec.InitContainers[0].RestartPolicy = new(corev1.ContainerRestartPolicyNever)
	if p := makePlan(in); len(p.start) > 0 {
		t.Errorf("%s starts beside it", p.start[0].Name)
	}
}
