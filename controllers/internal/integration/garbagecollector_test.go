package integration

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/fixture"
	"kuberow/controllers/internal/garbagecollector"
	"kuberow/controllers/internal/reconcile"
)

// TestCascades deletes a Deployment in the three ways, on a real store.
func TestCascades(t *testing.T) {
	for policy, want := range map[string]struct{ deployments, sets, pods, ownedSets int }{
		"Background": {0, 0, 0, 0},
		"Foreground": {0, 0, 0, 0},
		"Orphan":     {0, 1, 2, 0},
	} {
		t.Run(policy, func(t *testing.T) {
			e := controllertest.New(t)
			r := e.Runner(1, fixture.Controllers(1)...)
			e.Create(reconcile.Deployments, fixture.Deployment("web", 2))
			fixture.Run(t, r)
			e.Delete(reconcile.Deployments, "default", "web", policy)
			fixture.Run(t, r)
			sets := controllertest.List[*appsv1.ReplicaSet](e, reconcile.ReplicaSets, "default")
			owned := 0
			for _, rs := range sets {
				owned += len(rs.OwnerReferences)
			}
			got := struct{ deployments, sets, pods, ownedSets int }{
				len(controllertest.List[*appsv1.Deployment](e, reconcile.Deployments, "default")), len(sets),
				len(controllertest.List[*corev1.Pod](e, reconcile.Pods, "default")), owned,
			}
			if got != want {
				t.Errorf("left: %+v, want %+v", got, want)
			}
		})
	}
}

// Owners may own each other, in a circle or one itself: deleted in the foreground, one of them or all, they go.
func TestCirclesOfOwnersGo(t *testing.T) {
	for _, c := range []struct {
		owners map[string]string // who owns whom
		doomed []string
	}{
		{map[string]string{"a": "c", "b": "a", "c": "b"}, []string{"a"}},
		{map[string]string{"a": "c", "b": "a", "c": "b"}, []string{"c", "a", "b"}},
		{map[string]string{"a": "b", "b": "a", "c": "b", "d": "c"}, []string{"a"}},
		{map[string]string{"a": "a"}, []string{"a"}},
	} {
		e := controllertest.New(t)
		r := e.Runner(1, garbagecollector.New())
		uids := map[string]types.UID{}
		for name := range c.owners {
			uids[name] = e.Create(reconcile.ConfigMaps, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name}}).(*corev1.ConfigMap).UID
		}
		for name, owner := range c.owners {
			blocks := true
			e.Mutate(reconcile.ConfigMaps, "default", name, "", func(obj runtime.Object) {
				obj.(*corev1.ConfigMap).OwnerReferences = []metav1.OwnerReference{
					{APIVersion: "v1", Kind: "ConfigMap", Name: owner, UID: uids[owner], BlockOwnerDeletion: &blocks}}
			})
		}
		fixture.Run(t, r)
		for _, name := range c.doomed {
			e.Delete(reconcile.ConfigMaps, "default", name, "Foreground")
		}
		fixture.Run(t, r)
		for _, left := range controllertest.List[*corev1.ConfigMap](e, reconcile.ConfigMaps, "default") {
			t.Errorf("%v: %s is left, with finalizers %v", c, left.Name, left.Finalizers)
		}
	}
}
