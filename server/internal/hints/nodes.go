package hints

import (
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	podsecurity "k8s.io/pod-security-admission/admission"

	"kuberow/api/admission"
	"kuberow/internal/model/podspec"
)

// Nodes warns where a tutorial shows a failure that virtual nodes do not have, because they are large.
func Nodes(hosted bool) admission.Plugin {
	remedy := "start kuberow serve with --node-capacity cpu=2,memory=4Gi, and create the pod again"
	if hosted {
		remedy = "request more than that"
	}
	large := func(a *admission.Attributes, object runtime.Object) string { return largeRequest(a, object, remedy) }
	return warnWhenNew("NodeHints", large)
}

// warnWhenNew returns a plugin that sends each hint unless it applied before the request too.
func warnWhenNew(name string, hints ...func(*admission.Attributes, runtime.Object) string) admission.Plugin {
	return admission.Plugin{Name: name, Validate: func(a *admission.Attributes) error {
		if a.Object == nil || a.DryRun || !Wanted(a.Agent) {
			return nil
		}
		for _, hint := range hints {
			text := hint(a, a.Object)
			if text != "" && (isNew(a) || a.Old != nil && hint(a, a.Old) == "") {
				a.Warn(Prefix + text)
			}
		}
		return nil
	}}
}

// laptop is the most that a tutorial can expect a node to have.
var laptop = corev1.ResourceList{
	corev1.ResourceCPU: resource.MustParse("4"), corev1.ResourceMemory: resource.MustParse("8Gi"),
}

func largeRequest(a *admission.Attributes, object runtime.Object, remedy string) string {
	_, spec, _ := podsecurity.DefaultPodSpecExtractor{}.ExtractPodSpec(object)
	if spec == nil {
		return ""
	}
	for _, c := range spec.Containers {
		for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
			request, set := c.Resources.Requests[name]
			if !set {
				request = c.Resources.Limits[name]
			}
			if request.Cmp(laptop[name]) <= 0 {
				continue
			}
			if allocatable := firstNode(a).Status.Allocatable; fits(spec, allocatable) {
				offered := allocatable[name]
				return fmt.Sprintf("a request for %s=%s fits, because a node offers %s; to see it stay Pending, %s",
					name, &request, &offered, remedy)
			}
		}
	}
	return ""
}

// fits reports whether an empty node has room for all that a pod requests.
func fits(spec *corev1.PodSpec, allocatable corev1.ResourceList) bool {
	pod := &corev1.Pod{Spec: *spec.DeepCopy()}
	for _, list := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range list { // a template's requests do not default to its limits yet
			requests := corev1.ResourceList{}
			maps.Copy(requests, list[i].Resources.Limits)
			maps.Copy(requests, list[i].Resources.Requests)
			list[i].Resources.Requests = requests
		}
	}
	for name, request := range podspec.Requests(pod, podspec.ResourceOptions{}) {
		if request.Cmp(allocatable[name]) > 0 {
			return false
		}
	}
	return true
}
