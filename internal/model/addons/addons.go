// Package addons recognizes add-ons in simulated pods, which cannot run their programs. Installing metrics-server or
// ingress-nginx would otherwise replace a built-in feature with a server that never responds.
//
// While such a pod exists, the controller of the built-in feature puts [Annotation] on the add-on's APIService,
// IngressClass, Service or webhook configuration. Everything else asks [Substituted].
package addons

import (
	"slices"
	"strings"

	registrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// An Addon is a known image. Its value explains the substitution to the user.
type Addon string

// The add-ons.
const (
	MetricsServer Addon = "A simulated pod cannot serve metrics, so kuberow's built-in metrics API takes its place"
	IngressNginx  Addon = "A simulated pod cannot run ingress-nginx, so kuberow's built-in proxy serves its " +
		"Ingresses, and its admission webhook is not called"
	CertGen Addon = "A simulated pod cannot run kube-webhook-certgen, so its Secret is created without a certificate"
)

// Of returns the add-on in an image from any registry, or "".
func Of(image string) Addon {
	image, _, _ = strings.Cut(image, "@")
	slash := strings.LastIndexByte(image, '/')
	switch name, _, _ := strings.Cut(image[slash+1:], ":"); {
	case name == "metrics-server", name == "metrics-server-amd64":
		return MetricsServer
	case name == "kube-webhook-certgen":
		return CertGen
	case strings.HasSuffix(image[:slash+1], "ingress-nginx/") && strings.HasPrefix(name, "controller"):
		return IngressNginx
	}
	return ""
}

// SimulatedPrefix starts the image IDs and runtime versions that the simulator reports.
const SimulatedPrefix = "simulated://"

// Simulated reports whether the simulator has started a container of a pod.
func Simulated(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return strings.HasPrefix(c.ImageID, SimulatedPrefix)
	})
}

// In returns the add-on's container in a simulated pod, or nil.
func (a Addon) In(pod *corev1.Pod) *corev1.Container {
	for i := range pod.Spec.Containers {
		if c := &pod.Spec.Containers[i]; Of(c.Image) == a && Simulated(pod) {
			return c
		}
	}
	return nil
}

// Annotation marks an object whose server is replaced by a built-in feature. Its value is an Addon.
const Annotation = "kuberow.dev/substituted"

// Reason is the reason of the events and conditions that report a substitution.
const Reason = "Substituted"

// Substituted reports whether an add-on's object has the annotation. On any other object it means nothing, because no
// controller would remove it there.
func Substituted(obj metav1.Object) bool {
	if obj.GetAnnotations()[Annotation] == "" {
		return false
	}
	switch obj.(type) {
	case *networkingv1.IngressClass, *corev1.Service, *registrationv1.ValidatingWebhookConfiguration:
		_, ok := NginxNamespace(obj)
		return ok
	}
	return obj.GetName() == "v1beta1.metrics.k8s.io" || obj.GetName() == "v1.metrics.k8s.io" // an APIService
}

// NginxNamespace reports whether an object is part of ingress-nginx, and returns the namespace of its pods. That is ""
// for an IngressClass, which does not say.
func NginxNamespace(obj metav1.Object) (namespace string, ok bool) {
	switch obj := obj.(type) {
	case *networkingv1.IngressClass:
		return "", strings.Contains(obj.Spec.Controller, "ingress-nginx")
	case *corev1.Service:
		return obj.Namespace,
			obj.Labels["app.kubernetes.io/name"] == "ingress-nginx" && obj.Spec.Type != corev1.ServiceTypeClusterIP
	case *registrationv1.ValidatingWebhookConfiguration:
		if hooks := obj.Webhooks; len(hooks) == 1 && hooks[0].ClientConfig.Service != nil {
			return hooks[0].ClientConfig.Service.Namespace, hooks[0].Name == "validate.nginx.ingress.kubernetes.io"
		}
	}
	return "", false
}

// Mark adds or removes the annotation.
func (a Addon) Mark(obj metav1.Object, substituted bool) {
	annotations := obj.GetAnnotations()
	if annotations == nil {
		annotations = map[string]string{}
	}
	delete(annotations, Annotation)
	if substituted {
		annotations[Annotation] = string(a)
	}
	obj.SetAnnotations(annotations)
}

// NoServer ends the error of a call to any other webhook or aggregated API server in a simulated pod.
const NoServer = "is simulated, so its server does not run; use --container-runtime=docker, " +
	"run the server on the host, or remove the webhook or APIService"
