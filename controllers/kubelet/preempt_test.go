package kubelet_test

import (
	"cmp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestCriticalPodPreempts(t *testing.T) {
	const critical = 2_000_000_000
	sized := func(name, cpu string, class corev1.PodQOSClass, priority int32) *corev1.Pod {
		p := newPod(name)
		p.Spec.Priority = &priority
		p.Spec.Containers[0].Resources.Requests = corev1.ResourceList{"cpu": resource.MustParse(cpu)}
		p.Status.QOSClass = class
		return p
	}
	for name, test := range map[string]struct {
		cpu, maxPods string
		selector     map[string]string
		want         string // the victims, or the reason for the rejection
	}{
		"the smallest that suffices": {cpu: "1", want: "small"},
		"as few as possible":         {cpu: "2", want: "large"},
		"the lower class first":      {cpu: "3", want: "small large"},
		"only the higher class":      {cpu: "4", want: "guaranteed"},
		"both classes":               {cpu: "5", want: "small guaranteed"},
		"too many pods":              {cpu: "0", maxPods: "5", want: "idle"},
		"not its equal":              {cpu: "8", want: "UnexpectedAdmissionError"},
		"not in vain":                {cpu: "1", selector: map[string]string{"a": "b"}, want: "NodeAffinity"},
	} {
		t.Run(name, func(t *testing.T) {
			w, _ := withFake(t)
			node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-1"}}
			node.Status.Allocatable = corev1.ResourceList{
				"cpu": resource.MustParse("8"), "pods": resource.MustParse(cmp.Or(test.maxPods, "110")),
			}
			w.put(nodes, node)
			residents := []*corev1.Pod{
				sized("idle", "0", corev1.PodQOSBestEffort, 0),
				sized("small", "1", corev1.PodQOSBurstable, 100),
				sized("large", "2", corev1.PodQOSBurstable, 0),
				sized("guaranteed", "4", corev1.PodQOSGuaranteed, 0),
				sized("equal", "1", corev1.PodQOSBurstable, critical),
			}
			for _, p := range residents {
				w.put(pods, p)
				w.until(p.Name, "start", func() bool { return w.ready(p.Name) })
			}
			arrival := sized("new", test.cpu, corev1.PodQOSBurstable, critical)
			arrival.Spec.NodeSelector = test.selector
			arrival.Status.Conditions = nil
			w.put(pods, arrival)
			w.until("new", "a decision", func() bool { return w.phase("new") != corev1.PodPending })
			got := strings.Fields(w.pod("new").Status.Reason)
			for _, p := range residents {
				w.settle(p.Name)
				if strings.HasPrefix(condition(w.pod(p.Name), corev1.DisruptionTarget), "True TerminationByKubelet") {
					got = append(got, p.Name)
				}
			}
			if strings.Join(got, " ") != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}
