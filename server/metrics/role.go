package metrics

import (
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/api/kinds"
	"kuberow/controllers"
)

// Name selects the API and its controller in --controllers.
const Name = "resource-metrics"

// readerRole differs from metrics-server's system:aggregated-metrics-reader, so that both can exist.
const readerRole = "system:kuberow-metrics-reader"

// Controller creates the ClusterRole that lets the view, edit and admin roles read metrics. It keeps a user's edits.
// It also substitutes this API for a simulated metrics server and, if listed is true, gives it an APIService.
func Controller(listed bool) controllers.Controller {
	return controllers.Controller{
		Name: Name, User: user.APIServerUser, Every: time.Hour,
		Keys: map[controllers.Resource]controllers.KeysFunc{
			controllers.APIServices: apiServiceKeys, controllers.EndpointSlices: sliceKeys,
		},
		Step: func(v controllers.View, _ []controllers.Key) controllers.Outcome {
			writes := append(ensureRole(v), substitute(v)...)
			if listed {
				writes = append(writes, ensureAPIService(v)...)
			}
			return controllers.Outcome{Writes: writes}
		},
	}
}

func ensureRole(v controllers.View) []controllers.Write {
	if v.Get(controllers.ClusterRoles, "", readerRole) != nil {
		return nil
	}
	role := &rbacv1.ClusterRole{
		TypeMeta: metav1.TypeMeta{APIVersion: rbacv1.SchemeGroupVersion.String(), Kind: "ClusterRole"},
		ObjectMeta: metav1.ObjectMeta{
			Name: readerRole, Labels: map[string]string{"rbac.authorization.k8s.io/aggregate-to-view": "true"},
		},
		Rules: []rbacv1.PolicyRule{
			{APIGroups: []string{group}, Resources: []string{"pods", "nodes"}, Verbs: []string{"get", "list", "watch"}},
		},
	}
	return []controllers.Write{{
		Verb: controllers.Create, Ignore: apierrors.IsAlreadyExists,
		Write: kinds.Write{Resource: controllers.ClusterRoles, Name: readerRole, Object: role},
	}}
}
