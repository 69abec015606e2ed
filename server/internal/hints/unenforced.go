package hints

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"kuberow/api/admission"
	"kuberow/controllers"
	"kuberow/internal/model/addons"
	"kuberow/internal/model/netmodel/build"
)

// Unenforced warns about a restriction that has no effect here, so that a manifest may work here and fail elsewhere.
func Unenforced() admission.Plugin {
	return warnWhenNew("UnenforcedHints", claimOfReplicas, claimOfPods, sourceRanges, localTraffic)
}

func claimOfReplicas(a *admission.Attributes, object runtime.Object) string {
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
	if claims := singleNodeClaims(a, &deployment.Spec.Template.Spec); replicas > 1 && len(claims) > 0 {
		return describeSharedClaim(claims[0])
	}
	return ""
}

func claimOfPods(a *admission.Attributes, object runtime.Object) string {
	pod, ok := object.(*corev1.Pod)
	if !ok {
		return ""
	}
	for _, claim := range singleNodeClaims(a, &pod.Spec) {
		others, _ := a.Reader.List(a.Ctx, build.Pods, a.Namespace, nil) // a hint must not fail the request
		for _, stored := range others {
			if other, isPod := stored.(*corev1.Pod); isPod && mayUseElsewhere(other, claim, pod) {
				return describeSharedClaim(claim)
			}
		}
	}
	return ""
}

// mayUseElsewhere reports whether other needs a claim on a node that pod is not restricted to.
func mayUseElsewhere(other *corev1.Pod, claim string, pod *corev1.Pod) bool {
	hasEnded := other.Status.Phase == corev1.PodSucceeded || other.Status.Phase == corev1.PodFailed
	if other.Name == pod.Name || other.DeletionTimestamp != nil || hasEnded {
		return false
	}
	if node := fixedNode(pod); node != "" && node == fixedNode(other) {
		return false
	}
	return slices.ContainsFunc(other.Spec.Volumes, func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == claim
	})
}

func fixedNode(pod *corev1.Pod) string {
	if pod.Spec.NodeName != "" {
		return pod.Spec.NodeName
	}
	return pod.Spec.NodeSelector[corev1.LabelHostname]
}

// singleNodeClaims returns the names of a pod's ReadWriteOnce claims.
func singleNodeClaims(a *admission.Attributes, spec *corev1.PodSpec) (names []string) {
	for _, volume := range spec.Volumes {
		if volume.PersistentVolumeClaim == nil {
			continue
		}
		name := volume.PersistentVolumeClaim.ClaimName
		stored, _ := a.Reader.Get(a.Ctx, controllers.PersistentVolumeClaims, a.Namespace, name)
		claim, found := stored.(*corev1.PersistentVolumeClaim)
		if found && slices.Equal(claim.Spec.AccessModes, []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}) {
			names = append(names, name)
		}
	}
	return names
}

func describeSharedClaim(name string) string {
	return "the ReadWriteOnce claim " + name + " works on all nodes at once, where a cloud disk would fail " +
		"with a Multi-Attach error; to allow only one pod, create the claim with ReadWriteOncePod"
}

func sourceRanges(_ *admission.Attributes, object runtime.Object) string {
	svc, ok := object.(*corev1.Service)
	if !ok || !build.Balanced(svc) || len(svc.Spec.LoadBalancerSourceRanges) == 0 {
		return ""
	}
	return "loadBalancerSourceRanges does not restrict pods, because the EXTERNAL-IP is the cluster IP; " +
		"to restrict them, use a NetworkPolicy"
}

func localTraffic(a *admission.Attributes, object runtime.Object) string {
	svc, ok := object.(*corev1.Service)
	if !ok || svc.Spec.ExternalTrafficPolicy != corev1.ServiceExternalTrafficPolicyLocal {
		return ""
	}
	if !build.Proxied(svc) || addons.Substituted(svc) || !nodesShareAddress(a) {
		return ""
	}
	return "externalTrafficPolicy: Local has no effect, because the nodes share one address"
}

func nodesShareAddress(a *admission.Attributes) bool {
	nodes, _ := a.Reader.List(a.Ctx, build.Nodes, "", nil) // a hint must not fail the request
	owners := map[string]string{}
	for _, stored := range nodes {
		node, _ := stored.(*corev1.Node)
		for _, address := range node.Status.Addresses {
			if address.Type != corev1.NodeInternalIP {
				continue
			}
			if owner, isTaken := owners[address.Address]; isTaken && owner != node.Name {
				return true
			}
			owners[address.Address] = node.Name
		}
	}
	return false
}
