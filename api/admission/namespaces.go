package admission

import (
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/api/kinds"
)

// apiServerUser is the author of the writes that plugins make.
var apiServerUser = &user.DefaultInfo{Name: user.APIServerUser, Groups: []string{user.SystemPrivilegedGroup}}

// namespaceAutoProvision creates the namespace of a new object if it does not exist.
func namespaceAutoProvision(l *lookup) Plugin {
	return Plugin{Name: "NamespaceAutoProvision", Mutate: func(a *Attributes) error {
		if a.Operation != create || a.DryRun || a.Namespace == "" || !a.Resource.Namespaced {
			return nil
		}
		ns, err := l.namespace(a.Ctx, a.Namespace)
		if err == nil && ns == nil {
			_, err = a.Client.Create(a.Ctx, kinds.Write{
				User: apiServerUser, Agent: "kube-apiserver", Cause: a.Cause, Resource: corev1.Resource("namespaces"),
				Name: a.Namespace, Object: &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: a.Namespace}},
			})
			if err != nil && !apierrors.IsAlreadyExists(err) {
				return forbidden(a, "%w", err)
			}
			ns, err = l.namespace(a.Ctx, a.Namespace)
		}
		if ns != nil { // NamespaceLifecycle rejects a namespace that is younger than the request
			a.Since = max(a.Since, ns.created)
		}
		return err
	}}
}

// namespaceExists rejects any write in a namespace that does not exist.
func namespaceExists(l *lookup) Plugin {
	return Plugin{Name: "NamespaceExists", Validate: func(a *Attributes) error {
		if a.Operation == connect || a.Namespace == "" || !a.Resource.Namespaced {
			return nil
		}
		_, err := l.existingNamespace(a)
		return err
	}}
}

// existingNamespace returns the namespace of a write, or a NotFound error.
func (l *lookup) existingNamespace(a *Attributes) (*namespace, error) {
	ns, err := l.namespace(a.Ctx, a.Namespace)
	if err != nil {
		return nil, apierrors.NewInternalError(err)
	}
	if ns == nil {
		return nil, apierrors.NewNotFound(corev1.Resource("namespaces"), a.Namespace)
	}
	return ns, nil
}
