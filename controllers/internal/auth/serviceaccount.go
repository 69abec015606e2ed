// Package auth implements the controllers for service accounts, certificates and aggregated ClusterRoles.
package auth

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/internal/reconcile"
)

// What every namespace gets: a service account named default, and a
// ConfigMap with the cluster's CA. Two controllers of the same shape. Key: a Namespace. Woken
// by it and by the object that it should have.

// caDescription is the annotation of the ConfigMap.
const caDescription = "Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the internal service IP or kubernetes.default.svc. " +
	"No other usage is guaranteed across distributions of Kubernetes clusters."

// rootCAName is what the ConfigMap is called.
const rootCAName = "kube-root-ca.crt"

// namespaceOf maps a change of the object called name to its namespace.
func namespaceOf(name string) reconcile.KeysFunc {
	return func(_ reconcile.View, c reconcile.Object) []reconcile.Key {
		m := reconcile.Meta(c.Current())
		if m.GetName() != name {
			return nil
		}
		return []reconcile.Key{{Name: m.GetNamespace()}}
	}
}

// terminating reports whether the namespace rejects new objects.
func terminating(ns *corev1.Namespace) bool {
	return ns.DeletionTimestamp != nil || ns.Status.Phase == corev1.NamespaceTerminating
}

// ServiceAccountDefault is serviceaccount-controller.
func ServiceAccountDefault() reconcile.Controller {
	return reconcile.Controller{
		Name:    "serviceaccount-controller",
		Account: "service-account-controller",
		Keys:    reconcile.Watches{reconcile.Namespaces: reconcile.Itself, reconcile.ServiceAccounts: namespaceOf("default")},
		Step: reconcile.Each(reconcile.Namespaces, func(s *reconcile.Step, ns *corev1.Namespace) {
			if terminating(ns) || s.Get(reconcile.ServiceAccounts, ns.Name, "default") != nil {
				return
			}
			s.Add(reconcile.UnlessThere(reconcile.Creation(s.Key, reconcile.ServiceAccounts, &corev1.ServiceAccount{
				TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "ServiceAccount"},
				ObjectMeta: metav1.ObjectMeta{Name: "default", Namespace: ns.Name},
			})))
		}),
	}
}

// RootCA is root-ca-certificate-publisher-controller.
func RootCA() reconcile.Controller {
	return reconcile.Controller{
		Name:    "root-ca-certificate-publisher-controller",
		Account: "root-ca-cert-publisher",
		Keys:    reconcile.Watches{reconcile.Namespaces: reconcile.Itself, reconcile.ConfigMaps: namespaceOf(rootCAName)},
		Step:    reconcile.Each(reconcile.Namespaces, publishCA),
	}
}

// publishCA creates the ConfigMap, or brings its content back.
func publishCA(s *reconcile.Step, ns *corev1.Namespace) {
	if terminating(ns) {
		return
	}
	ca := string(s.Cluster().CertificateCA)
	have := reconcile.Get[*corev1.ConfigMap](s, reconcile.ConfigMaps, ns.Name, rootCAName)
	if have == nil {
		s.Add(reconcile.UnlessThere(reconcile.Creation(s.Key, reconcile.ConfigMaps, &corev1.ConfigMap{
			TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"},
			ObjectMeta: metav1.ObjectMeta{
				Name: rootCAName, Namespace: ns.Name, Annotations: map[string]string{"kubernetes.io/description": caDescription},
			},
			Data: map[string]string{"ca.crt": ca},
		})))
		return
	}
	if len(have.Data) == 1 && have.Data["ca.crt"] == ca && have.Annotations["kubernetes.io/description"] != "" {
		return
	}
	s.Add(reconcile.Mutation(s.Key, reconcile.ConfigMaps, "", have, func(now *corev1.ConfigMap) error {
		now.Data = map[string]string{"ca.crt": ca}
		if now.Annotations == nil {
			now.Annotations = map[string]string{}
		}
		now.Annotations["kubernetes.io/description"] = caDescription
		return nil
	}))
}
