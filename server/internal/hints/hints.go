// Package hints warns the users of kubectl and Helm when an object will not work as it does in a real cluster.
package hints

import (
	"cmp"
	"fmt"
	"net/netip"
	"runtime"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"kuberow/api/admission"
	"kuberow/controllers"
	"kuberow/internal/model/addons"
	"kuberow/internal/model/netmodel/build"
)

// Prefix starts every hint. Recordings leave out such warnings.
const Prefix = "kuberow: "

// Wanted reports whether a User-Agent is that of a program that shows warnings to a person.
func Wanted(agent string) bool {
	return strings.HasPrefix(agent, "kubectl") || strings.HasPrefix(strings.ToLower(agent), "helm")
}

// Features lists the built-in features that a hint may recommend. Hosted is server.Config.Hosted.
type Features struct{ HostPorts, Ingress, Gateway, Provisioner, Hosted bool }

// fromOutside says how the reader can reach what has an address only for pods.
func (f Features) fromOutside(advice string) string {
	if f.Hosted {
		return "send requests from a pod, or use the Application tab unless this is an exam"
	}
	return "from the host, " + advice
}

// Plugin must come last, so that a rejected request gets no hint.
func Plugin(enabled Features) admission.Plugin {
	return admission.Plugin{Name: "Hints", Validate: func(a *admission.Attributes) error {
		if a.DryRun || a.Subresource != "" || !Wanted(a.Agent) {
			return nil
		}
		var texts []string
		switch obj := a.Object.(type) {
		case *corev1.Service:
			if !enabled.HostPorts {
				break
			}
			if old, ok := a.Old.(*corev1.Service); ok && old.Spec.Type != obj.Spec.Type || isNew(a) {
				texts = forService(obj, firstNode(a), enabled)
			}
		case *networkingv1.Ingress:
			if !enabled.Ingress {
				break
			}
			if old, ok := a.Old.(*networkingv1.Ingress); ok && build.ClassOf(old) != build.ClassOf(obj) || isNew(a) {
				texts = forIngress(a, obj, enabled)
			}
		case *storagev1.StorageClass:
			known := obj.Provisioner == controllers.VolumeDriver || obj.Provisioner == "kubernetes.io/no-provisioner"
			if enabled.Provisioner && !known && isNew(a) {
				texts = []string{"if the claims of this class stay Pending, delete the class and create it again " +
					"with the built-in provisioner " + controllers.VolumeDriver}
			}
		case *unstructured.Unstructured:
			if enabled.Gateway && a.Resource.Group == build.Gateways.Group && (a.Old != nil || isNew(a)) {
				texts = forGatewayAPI(a, obj)
			}
		}
		for _, text := range texts {
			a.Warn(Prefix + text)
		}
		return nil
	}}
}

// isNew is false for a creation that will fail because the name is taken.
func isNew(a *admission.Attributes) bool {
	_, err := a.Reader.Get(a.Ctx, a.Resource.GroupResource(), a.Namespace, a.Name)
	return a.Old == nil && err != nil
}

func firstNode(a *admission.Attributes) *corev1.Node {
	if nodes, err := a.Reader.List(a.Ctx, build.Nodes, "", nil); err == nil && len(nodes) > 0 {
		return nodes[0].(*corev1.Node)
	}
	return &corev1.Node{}
}

func forService(svc *corev1.Service, node *corev1.Node, enabled Features) []string {
	limit := "the nodes' address works only in pods"
	if svc.Labels[build.ProxyNameLabel] == build.GatewayProxy {
		return []string{"this Service only reserves a Gateway's address, so its type has no effect; " +
			"for its URL, run kuberow url gateway/NAME -n " + svc.Namespace}
	} else if build.Balanced(svc) {
		limit = "the EXTERNAL-IP works only in pods"
	} else if !build.Proxied(svc) || reachable(node) {
		return nil
	} else if strings.HasPrefix(node.Status.NodeInfo.ContainerRuntimeVersion, "docker:") {
		limit = "the nodes' address needs a route to containers, as with rootful Docker on Linux"
	}
	var addresses []string
	for _, port := range svc.Spec.Ports {
		if (port.NodePort != 0 || build.Balanced(svc)) && port.Protocol != corev1.ProtocolSCTP {
			addresses = append(addresses, fmt.Sprintf("127.0.0.1:%d", cmp.Or(port.NodePort, port.Port)))
		}
	}
	if len(addresses) == 0 {
		return nil
	}
	return []string{limit + "; " + enabled.fromOutside(fmt.Sprintf("use %s or run kuberow url service/%s -n %s",
		strings.Join(addresses, ", "), svc.Name, svc.Namespace))}
}

// reachable reports whether the host can connect to a node's address. macOS has only one loopback address.
func reachable(node *corev1.Node) bool {
	return slices.ContainsFunc(node.Status.Addresses, func(a corev1.NodeAddress) bool {
		addr, _ := netip.ParseAddr(a.Address)
		return a.Address == "127.0.0.1" || addr.IsLoopback() && runtime.GOOS != "darwin"
	})
}

func forIngress(a *admission.Attributes, ing *networkingv1.Ingress, enabled Features) (texts []string) {
	var objects build.Objects
	classes, err := a.Reader.List(a.Ctx, build.IngressClasses, "", nil)
	objects.Add(classes...)
	if err != nil {
		return nil
	}
	if !build.Serves(ing, objects.IngressClasses) {
		if problem := build.MissingClass(ing, objects.IngressClasses); problem != "" {
			return []string{"nothing serves this Ingress: " + problem}
		} else if strings.HasPrefix(firstNode(a).Status.NodeInfo.ContainerRuntimeVersion, addons.SimulatedPrefix) {
			return []string{"the class of this Ingress belongs to another controller, which cannot run in a " +
				"simulated pod; to use the built-in controller, set spec.ingressClassName to kuberow"}
		}
		return nil
	}
	if refusal := build.Refusal(ing); refusal != "" {
		texts = append(texts, "every request gets status 500, because "+refusal)
	}
	if ignored := build.IgnoredAnnotations(ing); ignored != "" {
		texts = append(texts, "the built-in Ingress controller ignores these annotations: "+ignored)
	}
	if !enabled.HostPorts {
		return texts
	}
	return append(texts, "the Ingress's ADDRESS works only in pods; "+enabled.fromOutside("run kuberow url ingress/"+
		ing.Name+" -n "+ing.Namespace+", or use 127.0.0.1 if port 80 is free and the server may open it"))
}

func forGatewayAPI(a *admission.Attributes, u *unstructured.Unstructured) []string {
	var objects build.Objects
	classes, _ := a.Reader.List(a.Ctx, build.GatewayClasses, "", nil)
	objects.Add(classes...)
	if objects.Abandoned(build.GatewayClass) != "" {
		return nil // the built-in controller is disabled
	}
	class, _, _ := unstructured.NestedString(u.Object, "spec", "gatewayClassName")
	switch kind := u.GetKind(); kind {
	case "BackendTLSPolicy", "ListenerSet":
		return []string{"the built-in GatewayClass ignores every " + kind}
	case "GatewayClass":
		objects.Add(u)
		class = u.GetName()
	}
	if problem := objects.Abandoned(class); class != "" && problem != "" {
		return []string{problem}
	}
	return nil
}
