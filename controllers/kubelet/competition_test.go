package kubelet_test

// These tests cover pods that compete for a node with 100Mi of memory. The expected results are those of the packages
// lifecycle, preemption and allocation of k8s.io/kubernetes/pkg/kubelet.

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

const (
	criticalPod = "priority: 2000000000, "
	selfPlaced  = "schedulerName: other, "
)

// competitor returns a pod with a container of the same name.
func competitor(name, memory, fields string) *corev1.Pod {
	pod := newPod(name, withMemory(memory))
	pod.Spec.Containers[0].Name = name
	return setFields(pod, fields)
}

func TestWhichLaterPodTakesPrecedence(t *testing.T) {
	const started = "status: {startTime: '2026-05-01T12:00:00Z'}"
	for _, c := range []struct {
		later         string
		boundByClient bool
		want          string
	}{
		{"spec: {" + selfPlaced + "}", false, ""},
		{"spec: {" + selfPlaced + "}, " + started, false, "OutOfmemory"},
		{"", false, "OutOfmemory"},
		{"", true, ""},
		{started, true, "OutOfmemory"},
	} {
		w := newSimulator(t)
		w.put(nodes, fromYAML[corev1.Node]("metadata: {name: node-1}, status: {allocatable: {memory: 100Mi}}"))
		pod := competitor("p", "60Mi", "spec: {"+selfPlaced+"}")
		w.put(pods, pod)
		if c.boundByClient {
			w.wantWoken("a binding", pods, podWith("", "nodeName: ''"), pod, "p")
		}
		w.put(pods, competitor("later", "60Mi", c.later))
		w.settle("p")
		if got := w.pod("p").Status.Reason; got != c.want {
			t.Errorf("%+v: the reason is %q", c, got)
		}
	}
}

func TestOnlyACriticalPodWaitsForAllItsVictims(t *testing.T) {
	observe(t, "", "nodeName: ''", func(o *observed) {
		o.add(competitor("slow", "60Mi", ""))
		o.add(competitor("quick", "40Mi", ""))
		o.engine.hold["slow"] = make(chan struct{})
		o.add(competitor("p", "90Mi", "spec: {"+criticalPod+selfPlaced+"}"))
		for range 20 { // the victims are listed in any order
			o.after(1, "")
		}
		o.add(competitor("small", "1Mi", "spec: {"+selfPlaced+"}"))
		if !o.ready("small") || o.pod("p").Status.StartTime != nil {
			o.t.Errorf("want only the small pod to start; got %q", o.history)
		}
		close(o.engine.hold["slow"])
		o.expect("stop sandbox slow, run sandbox p, start p")
	})
}

// The later pod's worker runs first here, so it has to foresee the preemption.
func TestLaterPodGetsWhatAPreemptionLeaves(t *testing.T) {
	for name, c := range map[string]struct{ memory, want string }{
		"all that is left": {"50Mi", ""},
		"more than that":   {"51Mi", "OutOfmemory"},
	} {
		t.Run(name, func(t *testing.T) {
			observe(t, "", "nodeName: ''", func(o *observed) {
				o.add(competitor("victim", "60Mi", ""))
				o.put(pods, competitor("critical", "50Mi", "spec: {"+criticalPod+selfPlaced+"}"))
				o.add(competitor("later", c.memory, "spec: {"+selfPlaced+"}"))
				if got := o.pod("later").Status.Reason; got != c.want {
					o.t.Errorf("the reason is %q, want %q", got, c.want)
				}
			})
		})
	}
}

// A pod gets a start time while its admission is postponed. That does not make it an admitted pod.
func TestCriticalPodWaitsForItsVictimAfterAPostponedAdmission(t *testing.T) {
	observe(t, "", "nodeName: ''", func(o *observed) {
		o.add(competitor("slow", "60Mi", ""))
		o.engine.hold["slow"] = make(chan struct{})
		o.failReads(nodes, errNoKey)
		o.add(competitor("p", "60Mi", "spec: {"+criticalPod+selfPlaced+"}"))
		if o.pod("p").Status.StartTime == nil {
			o.t.Fatal("the postponed pod has no start time")
		}
		o.failReads(nodes, nil)
		o.after(10, "stop slow within 30s, Preempting")
		o.after(1, "")
		close(o.engine.hold["slow"])
		o.expect("stop sandbox slow, run sandbox p, start p")
		o.expectStatus("Running")
	})
}

func TestWaitingForATerminatingPodDisturbsNeitherDeletion(t *testing.T) {
	observe(t, "", "nodeName: ''", func(o *observed) {
		o.add(competitor("old", "60Mi", ""))
		o.engine.hold["old"] = make(chan struct{})
		o.remove("old", 30)
		o.add(o.pod("old"))
		o.put(pods, competitor("p", "60Mi", "spec: {"+criticalPod+selfPlaced+"}"))
		o.expect("")
		o.remove("p", 30)
		o.expect("")
		if o.pod("p") != nil {
			o.t.Error("the waiting pod was not deleted")
		}
	})
}

func TestResizeOfACriticalPodPreempts(t *testing.T) {
	const static = "metadata: {annotations: {kubernetes.io/config.mirror: hash}}"
	for _, c := range []struct {
		spec, other, memory string
		preempts, resized   bool
	}{
		{criticalPod, "", "60Mi", true, true},
		{criticalPod, "", "50Mi", false, true},
		{criticalPod, "", "5Mi", false, true},
		{criticalPod, static, "60Mi", false, false},
		{"priority: 1", "", "60Mi", false, false},
	} {
		observe(t, "resources: {requests: {memory: 10Mi}}", c.spec, func(o *observed) {
			o.add(competitor("other", "50Mi", c.other))
			o.edit("p", withMemory(c.memory))
			preempts := strings.Contains(o.reaction(), "Preempting")
			if resized := o.engine.resizedTo.Load() > 0; preempts != c.preempts || resized != c.resized {
				o.t.Errorf("%+v: got %q", c, o.history)
			}
		})
	}
}

func TestResizesThatComplete(t *testing.T) {
	const limitCPU = "spec: {containers: [{resources: {limits: {cpu: 1}}}]}"
	const restartsForCPU = "resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}]"
	for _, c := range []struct{ name, container, spec, change, want string }{
		{"same request on a full node", "resources: {requests: {memory: 200Mi}}", "", limitCPU, ""},
		{"with a restart", restartsForCPU, "", limitCPU, "stop c within 30s, start c"},
		{"new limit of the pod", "", "", "spec: {resources: {limits: {cpu: 1}}}", ""},
		{"removed limit of the pod", "", "resources: {limits: {cpu: 1}}", "spec: {resources: null}", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			observe(t, c.container, c.spec, func(o *observed) {
				o.change(c.change)
				o.expect(c.want)
				o.expectMessage("ResizeCompleted")
			})
		})
	}
}

func TestResizeDoesNotWaitForAFinishedContainer(t *testing.T) {
	observe(t, "", "initContainers: [{name: i, image: i}]", func(o *observed) {
		o.engine.exit(o.t, "p", "i", 0)
		o.expect("start c")
		o.change("spec: {resources: {limits: {cpu: 1}}}")
		o.expect("")
		o.expectMessage("ResizeCompleted")
	})
}
