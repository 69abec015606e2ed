package ingress

import (
	"slices"
	"strings"

	registrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers/internal/reconcile"
	"kuberow/internal/model/addons"
	"kuberow/internal/model/netmodel/build"
)

var webhooks = registrationv1.Resource("validatingwebhookconfigurations")

// addonKeys reacts to the simulated pods of ingress-nginx.
func addonKeys(_ reconcile.View, c reconcile.Object) []reconcile.Key {
	switch pod := c.Current().(*corev1.Pod); {
	case addons.IngressNginx.In(pod) != nil:
		return []reconcile.Key{{}}
	case addons.CertGen.In(pod) != nil:
		return []reconcile.Key{{Resource: build.Pods, Namespace: pod.Namespace, Name: pod.Name}}
	}
	return nil
}

func nginxKeys(_ reconcile.View, c reconcile.Object) []reconcile.Key {
	if _, ok := addons.NginxNamespace(reconcile.Meta(c.Current())); !ok {
		return nil
	}
	return []reconcile.Key{{}}
}

// substituteNginx marks the classes, Services and webhook of ingress-nginx while it has a simulated pod. A pod in
// another namespace does not count: anyone who can create pods anywhere could otherwise turn the webhook off.
func substituteNginx(s *reconcile.Step) {
	for _, resource := range []reconcile.Resource{build.IngressClasses, build.Services, webhooks} {
		for _, obj := range reconcile.Readable[runtime.Object](s, resource, "") {
			namespace, ok := addons.NginxNamespace(reconcile.Meta(obj))
			simulated := ok && slices.ContainsFunc(s.List(build.Pods, namespace, nil), func(pod runtime.Object) bool {
				return addons.IngressNginx.In(pod.(*corev1.Pod)) != nil
			})
			if simulated == addons.Substituted(reconcile.Meta(obj)) {
				continue
			}
			w := reconcile.Mutation(s.Key, resource, "", obj, func(now runtime.Object) error {
				addons.IngressNginx.Mark(reconcile.Meta(now), simulated)
				return nil
			})
			w.Ignore = reconcile.Gone
			s.Add(w)
		}
	}
}

// createSecret creates the Secret that the pods of a webhook wait for. It ignores --namespace, because it does not
// act with the pod's permissions.
func createSecret(s *reconcile.Step, pod *corev1.Pod) {
	c := addons.CertGen.In(pod)
	if c == nil || !slices.Contains(c.Args, "create") {
		return
	}
	for _, arg := range c.Args {
		name, ok := strings.CutPrefix(arg, "--secret-name=")
		if ok && s.Get(reconcile.Secrets, pod.Namespace, name) == nil {
			secret := &corev1.Secret{
				TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"},
				ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: name},
				Data:       map[string][]byte{"ca": {}, "cert": {}, "key": {}},
			}
			addons.CertGen.Mark(secret, true)
			s.Add(reconcile.UnlessThere(reconcile.Creation(s.Key, reconcile.Secrets, secret)))
		}
	}
}
