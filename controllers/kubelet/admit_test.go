package kubelet_test

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The pods of each case name their node, and are all stored before the kubelet sees the first.
func TestAdmissionInOrderOfArrival(t *testing.T) {
	type edit = func(*corev1.Pod)
	requests := func(name corev1.ResourceName, amount string) edit {
		return func(p *corev1.Pod) {
			p.Spec.Containers[0].Resources.Requests = corev1.ResourceList{name: resource.MustParse(amount)}
		}
	}
	listens := func(ip string) edit {
		return func(p *corev1.Pod) { p.Spec.Containers[0].Ports = []corev1.ContainerPort{{HostIP: ip, HostPort: 80}} }
	}
	unscheduled := func(p *corev1.Pod) {
		p.Status.Conditions = nil
		p.Spec.Tolerations = []corev1.Toleration{{Key: "reserved"}}
	}
	needs := func(os string) edit {
		return func(p *corev1.Pod) {
			p.Labels = map[string]string{corev1.LabelOSStable: os}
			listens("")(p)
		}
	}
	const gpu = "example.com/gpu"
	for name, arrivals := range map[string][]struct {
		edit     edit
		rejected string
	}{
		"room for one":      {{requests("cpu", "3"), ""}, {requests("cpu", "3"), "OutOfcpu"}},
		"after a rejection": {{requests("cpu", "5"), "OutOfcpu"}, {requests("cpu", "3"), ""}},
		"extended resource": {{requests(gpu, "2"), "OutOf" + gpu}, {requests("example.com/license", "1"), ""}},
		"wildcard address":  {{listens(""), ""}, {listens("127.0.0.1"), "NodePorts"}},
		"OS label":          {{needs("windows"), "PodOSSelectorNodeLabelDoesNotMatch"}, {needs("linux"), ""}},
		"taint":             {{func(p *corev1.Pod) { p.Spec.Tolerations = nil }, "TaintToleration"}},
	} {
		t.Run(name, func(t *testing.T) {
			w, _ := withFake(t)
			node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-1"}}
			node.Spec.Taints = []corev1.Taint{{Key: "reserved", Effect: corev1.TaintEffectNoExecute}}
			node.Status.Allocatable = corev1.ResourceList{"cpu": resource.MustParse("4"), gpu: resource.MustParse("1")}
			w.put(nodes, node)
			for i, a := range arrivals {
				w.put(pods, newPod(fmt.Sprint("p", i), unscheduled, a.edit))
			}
			for i := len(arrivals) - 1; i >= 0; i-- {
				pod := fmt.Sprint("p", i)
				w.until(pod, "a decision", func() bool { return w.phase(pod) != corev1.PodPending })
				if got, want := w.pod(pod).Status.Reason, arrivals[i].rejected; got != want {
					t.Errorf("%s has the reason %q, want %q", pod, got, want)
				}
			}
		})
	}
}
