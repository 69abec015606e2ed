package integration

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/api/admission"
	"kuberow/api/kinds"
	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/namespace"
	"kuberow/controllers/internal/reconcile"
)

type viewAt struct {
	*controllertest.View
	revision int64
}

func (v viewAt) Revision() int64 { return v.revision }

// The controller counts between a charge and its object. Its write arrives before or after the object's.
func TestRecountKeepsAChargeInFlight(t *testing.T) {
	for _, order := range []string{"recount first", "object first", "object rejected"} {
		t.Run(order, func(t *testing.T) {
			e := controllertest.New(t)
			e.Create(reconcile.ResourceQuotas, &corev1.ResourceQuota{
				ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "q"},
				Spec:       corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{"configmaps": resource.MustParse("1")}},
			})
			fixture.Run(t, e.Runner(1, namespace.ResourceQuota()))
			create := func(name string) error {
				_, err := e.REST.Client().Create(t.Context(), kinds.Write{
					User: e.Admin, Resource: reconcile.ConfigMaps, Namespace: "default", Object: fixture.ConfigMap(name),
				})
				return err
			}
			var recount kinds.Write
			submit := func() {
				recount.User = e.Admin
				if _, err := e.REST.Client().Mutate(t.Context(), recount); err != nil && !apierrors.IsConflict(err) {
					t.Fatal(err)
				}
			}
			afterCharge := func(a *admission.Attributes) error {
				if a.Name != "first" {
					return nil
				}
				q := controllertest.Get[*corev1.ResourceQuota](e, reconcile.ResourceQuotas, "default", "q")
				view := viewAt{controllertest.NewView(t, q.DeepCopy()), e.Store.Revision()}
				keys := []reconcile.Key{{Namespace: "default", Name: "q"}}
				recount = namespace.ResourceQuota().Step(view, keys).Writes[0].Write
				switch order {
				case "recount first":
					submit()
				case "object rejected":
					return apierrors.NewBadRequest("rejected")
				}
				return nil
			}
			e.REST.Admission = append(e.REST.Admission, admission.Plugin{Validate: afterCharge})
			first := create("first")
			if order != "recount first" {
				submit()
			}
			if second := create("second"); (first == nil) == (second == nil) {
				t.Errorf("a quota of one must admit one; the errors are %v and %v", first, second)
			}
		})
	}
}
