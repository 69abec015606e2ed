package core

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// Upstream silently drops the fields of features that are off, after it has computed managedFields, so those still
// name them. No stored object has such a field, so an update has none to keep.

// DropTemplateFields takes them out of a pod template; workload kinds call it.
func DropTemplateFields(t *corev1.PodTemplateSpec) { dropPodFields(&t.Spec) }

func dropPodFields(s *corev1.PodSpec) {
	s.SchedulingGroup = nil
	s.EvictionResponders = nil
	// Dropping Isolated would give the pod a network that its author ruled out, so validation refuses it instead.
	if s.PodNetwork != nil && *s.PodNetwork == corev1.PodNetworkDefault {
		s.PodNetwork = nil
	}
	eachContainer(s, nil, func(c *corev1.Container, _ *field.Path) {
		c.HostCgroupNamespace = nil
		if c.SecurityContext != nil {
			c.SecurityContext.CgroupOptions = nil
		}
		for i := range c.VolumeMounts {
			c.VolumeMounts[i].BindMountOptions = nil
		}
	})
}

// dropInitAnnotations: init containers were annotations once.
func dropInitAnnotations(a map[string]string) {
	for _, key := range []string{
		"pod.beta.kubernetes.io/init-containers", "pod.alpha.kubernetes.io/init-containers",
		"pod.beta.kubernetes.io/init-container-statuses", "pod.alpha.kubernetes.io/init-container-statuses",
	} {
		delete(a, key)
	}
}
