// Package podspec interprets a pod's spec: it adds up the resources, and defines the type checks of hostPath volumes.
//
// Use Requests and Limits in place of upstream's PodRequests and PodLimits. Those add the overhead to a pod-level
// quantity that they have not copied, which changes a decimal such as 0.5Gi in place. Cached pods are shared, so that
// would be stored.
package podspec

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/resource"
)

// ResourceOptions are upstream's.
type ResourceOptions = resource.PodResourcesOptions

// Requests is upstream's PodRequests.
func Requests(pod *corev1.Pod, options ResourceOptions) corev1.ResourceList {
	return resource.PodRequests(withOwnResources(pod), options)
}

// Limits is upstream's PodLimits.
func Limits(pod *corev1.Pod, options ResourceOptions) corev1.ResourceList {
	return resource.PodLimits(withOwnResources(pod), options)
}

func withOwnResources(pod *corev1.Pod) *corev1.Pod {
	if pod.Spec.Resources == nil {
		return pod
	}
	own := *pod
	own.Spec.Resources = pod.Spec.Resources.DeepCopy()
	return &own
}
