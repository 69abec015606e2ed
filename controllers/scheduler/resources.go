package scheduler

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"kuberow/controllers/internal/workload"
	"kuberow/internal/model/podspec"
)

// What a pod takes of its node, as numbers.

// amounts are resources: cpu in thousandths, others in their unit. cpu and memory stand apart since every
// pod is compared with every node in them.
type amounts struct {
	CPU, Memory int64
	More        map[corev1.ResourceName]int64 // the others; nil for none
}

// amountsOf turns quantities into numbers.
func amountsOf(list corev1.ResourceList) amounts {
	var a amounts
	for name, q := range list {
		a.set(name, q)
	}
	return a
}

// set adds one quantity.
func (a *amounts) set(name corev1.ResourceName, q resource.Quantity) {
	switch name {
	case corev1.ResourceCPU:
		a.CPU += q.MilliValue()
	case corev1.ResourceMemory:
		a.Memory += q.Value()
	default:
		if a.More == nil {
			a.More = map[corev1.ResourceName]int64{}
		}
		a.More[name] += q.Value()
	}
}

// add adds b, or takes it away when by is -1.
func (a *amounts) add(b *amounts, by int64) {
	a.CPU += by * b.CPU
	a.Memory += by * b.Memory
	for name, value := range b.More {
		if a.More == nil {
			a.More = map[corev1.ResourceName]int64{}
		}
		a.More[name] += by * value
	}
}

// needs are what a pod asks of its node, with init and sidecar containers and overhead.
type needs struct {
	Requests amounts
	Counted  amounts // as Requests, but a container that asks for nothing counts a little: for scores
	Ports    []workload.HostPort
}

// The requests that a container without any counts for in scores.
var (
	usualCPU    = resource.MustParse("100m")
	usualMemory = resource.MustParse("200Mi")
)

func needsOf(p *corev1.Pod) needs {
	n := needs{Ports: workload.HostPorts(p)}
	if !summed(p) {
		usual := corev1.ResourceList{corev1.ResourceCPU: usualCPU, corev1.ResourceMemory: usualMemory}
		options := podspec.ResourceOptions{UseStatusResources: true}
		n.Requests = amountsOf(podspec.Requests(p, options))
		options.NonMissingContainerRequests = usual
		n.Counted = amountsOf(podspec.Requests(p, options))
		return n
	}
	for i := range p.Spec.Containers {
		asked := p.Spec.Containers[i].Resources.Requests
		for name, q := range asked {
			n.Requests.set(name, q)
		}
		if _, ok := asked[corev1.ResourceCPU]; !ok {
			n.Counted.CPU += usualCPU.MilliValue()
		}
		if _, ok := asked[corev1.ResourceMemory]; !ok {
			n.Counted.Memory += usualMemory.Value()
		}
	}
	n.Counted.CPU += n.Requests.CPU
	n.Counted.Memory += n.Requests.Memory
	return n
}

// summed says that a pod asks for the sum of what its containers' specs say: no init containers, no overhead, no
// resize under way. So it is with most pods, and each step adds all of them up; the library takes a dozen maps for one.
func summed(p *corev1.Pod) bool {
	if p.Spec.Resources != nil || len(p.Spec.Overhead) > 0 || len(p.Spec.InitContainers) > 0 {
		return false
	}
	for i := range p.Status.ContainerStatuses {
		s := &p.Status.ContainerStatuses[i]
		for j := range p.Spec.Containers {
			if c := &p.Spec.Containers[j]; c.Name == s.Name && (!same(s.AllocatedResources, c.Resources.Requests) ||
				(s.Resources != nil && !same(s.Resources.Requests, c.Resources.Requests))) {
				return false
			}
		}
	}
	return true
}

// same says that a status has nothing else than the spec; it may be silent.
func same(status, spec corev1.ResourceList) bool {
	if status == nil {
		return true
	}
	for name, q := range status {
		if want, ok := spec[name]; !ok || q.Cmp(want) != 0 {
			return false
		}
	}
	return len(status) == len(spec)
}
