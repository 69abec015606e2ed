package statefulset

import (
	"fmt"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/workload"
)

// ordinal reads a pod's number; -1 when the pod's name is not one of the set's.
func ordinal(s *appsv1.StatefulSet, pod string) int {
	i := strings.LastIndexByte(pod, '-')
	if i < 0 || pod[:i] != s.Name {
		return -1
	}
	n, err := strconv.ParseInt(pod[i+1:], 10, 32)
	if err != nil || pod[i+1:] != strconv.FormatInt(n, 10) { // web-01 is not web-1
		return -1
	}
	return int(n)
}

// first is the lowest ordinal.
func first(s *appsv1.StatefulSet) int {
	if s.Spec.Ordinals == nil {
		return 0
	}
	return int(s.Spec.Ordinals.Start)
}

// place is where a pod stands in the set, from 0 on.
func (s *setStep) place(p *corev1.Pod) int { return ordinal(s.set, p.Name) - first(s.set) }

// newPod makes the pod for a place, of the revision that belongs there.
func (s *setStep) newPod(place int) (*corev1.Pod, error) {
	r := s.update
	if s.keepsCurrent(place) {
		r = s.current
	}
	if s.templates[r.Name] == nil {
		template, err := workload.TemplateOf(r)
		if err != nil {
			return nil, err
		}
		if s.templates == nil {
			s.templates = map[string]*corev1.PodTemplateSpec{}
		}
		s.templates[r.Name] = template
	}
	return newSetPod(s.set, s.templates[r.Name], r.Name, first(s.set)+place), nil
}

// keepsCurrent says that a new pod at place i is made of the current revision: it is below the partition.
func (s *setStep) keepsCurrent(i int) bool {
	u := s.set.Spec.UpdateStrategy
	if u.RollingUpdate == nil {
		return u.Type == appsv1.RollingUpdateStatefulSetStrategyType && i < int(s.set.Status.CurrentReplicas)
	}
	return u.RollingUpdate.Partition != nil && i < int(*u.RollingUpdate.Partition)
}

// newSetPod is a pod with its identity.
func newSetPod(set *appsv1.StatefulSet, t *corev1.PodTemplateSpec, revision string, n int) *corev1.Pod {
	p := workload.PodFromTemplate(t, set, reconcile.ControllerRef(set, workload.StatefulSetKind))
	p.Name = fmt.Sprintf("%s-%d", set.Name, n)
	p.Spec.Hostname = p.Name
	p.Spec.Subdomain = set.Spec.ServiceName
	if p.Labels == nil {
		p.Labels = map[string]string{}
	}
	p.Labels[appsv1.StatefulSetPodNameLabel] = p.Name
	p.Labels[appsv1.PodIndexLabel] = strconv.Itoa(n)
	p.Labels[appsv1.StatefulSetRevisionLabel] = revision
	mountClaims(set, p, n)
	return p
}
