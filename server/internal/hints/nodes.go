package hints

import (
	"fmt"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	podsecurity "k8s.io/pod-security-admission/admission"
	"k8s.io/utils/ptr"

	"kuberow/api/admission"
	"kuberow/controllers"
	"kuberow/internal/model/podspec"
)

// Nodes warns where a tutorial shows a failure that virtual nodes do not have, because they are large and share their
// volumes.
func Nodes(hosted bool) admission.Plugin {
	remedy := "start kuberow serve with --node-capacity cpu=2,memory=4Gi, and create the pod again"
	if hosted {
		remedy = "request more than that"
	}
	large := func(a *admission.Attributes, object runtime.Object) string { return largeRequest(a, object, remedy) }
	return admission.Plugin{Name: "NodeHints", Validate: func(a *admission.Attributes) error {
		if a.Object == nil || a.DryRun || !Wanted(a.Agent) {
			return nil
		}
		for _, hint := range []func(*admission.Attributes, runtime.Object) string{large, sharedClaim} {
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

func sharedClaim(a *admission.Attributes, object runtime.Object) string {
	scale, isScale := object.(*autoscalingv1.Scale)
	if isScale {
		object, _ = a.Reader.Get(a.Ctx, a.Resource.GroupResource(), a.Namespace, a.Name)
	}
	deployment, ok := object.(*appsv1.Deployment)
	if !ok {
		return ""
	}
	replicas := ptr.Deref(deployment.Spec.Replicas, 1)
	if isScale {
		replicas = scale.Spec.Replicas
	}
	for _, volume := range deployment.Spec.Template.Spec.Volumes {
		if volume.PersistentVolumeClaim == nil || replicas < 2 {
			continue
		}
		name := volume.PersistentVolumeClaim.ClaimName
		stored, _ := a.Reader.Get(a.Ctx, controllers.PersistentVolumeClaims, a.Namespace, name)
		claim, found := stored.(*corev1.PersistentVolumeClaim)
		if found && slices.Equal(claim.Spec.AccessModes, []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}) {
			return "the ReadWriteOnce claim " + name + " works on all nodes at once, where a cloud disk would fail " +
				"with a Multi-Attach error; to allow only one pod, create the claim with ReadWriteOncePod"
		}
	}
	return ""
}
