package integration

import (
	"testing"

	v1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/apiserver"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/reconcile"
)

// Nothing but its timer wakes a terminating CRD once its objects are gone.
func TestEveryTerminatingCRDInABatchIsRequeued(t *testing.T) {
	v := controllertest.NewView(t)
	var keys []reconcile.Key
	for _, kind := range []string{"aaa", "bbb"} {
		crd := fixture.CRD(kind+"s", kind, kind)
		crd.DeletionTimestamp = new(metav1.NewTime(v.Now()))
		crd.Finalizers = []string{v1.CustomResourceCleanupFinalizer}
		crd.Status.Conditions = []v1.CustomResourceDefinitionCondition{{Type: v1.Established, Status: v1.ConditionTrue}}
		res := *v.Registry().Get(reconcile.ConfigMaps)
		res.Group = crd.Spec.Group
		res.Name = crd.Spec.Names.Plural
		res.Kind = kind
		res.Custom = true
		if err := v.Registry().Add(&res); err != nil {
			t.Fatal(err)
		}
		k := reconcile.NameKey(crd)
		keys = append(keys, k)
		v.Apply(reconcile.Outcome{Writes: []reconcile.Write{
			reconcile.Creation(k, reconcile.CustomResourceDefinitions, crd),
			reconcile.Creation(k, res.GroupResource(), fixture.ConfigMap("instance")),
		}}, 2)
	}
	if out := apiserver.DefinitionFinalizer().Step(v, keys); len(out.Again) != len(keys) {
		t.Errorf("requeued %v, want all of %v", out.Again, keys)
	}
}
