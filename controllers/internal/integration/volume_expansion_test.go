package integration

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/reconcile"
	volumes "kuberow/controllers/internal/volume"
)

func TestOnlyAnEnlargedClaimIsExpanded(t *testing.T) {
	for request, want := range map[string]bool{"1Gi": false, "2Gi": true} {
		claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "c", UID: "c"}}
		claim.Spec.VolumeName = "v"
		claim.Spec.Resources.Requests = corev1.ResourceList{"storage": resource.MustParse(request)}
		claim.Status.Phase = corev1.ClaimBound
		claim.Status.Capacity = corev1.ResourceList{"storage": resource.MustParse("1Gi")}
		volume := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "v"}}
		volume.Spec.ClaimRef = &corev1.ObjectReference{UID: claim.UID}

		v := controllertest.NewView(t, claim, volume)
		key := reconcile.Key{Resource: reconcile.PersistentVolumeClaims, Namespace: "default", Name: "c"}
		writes := v.Told(volumes.VolumeProvisioner(nil).Step(v, []reconcile.Key{key}))
		if expanding := len(writes) > 0; expanding != want {
			t.Errorf("a request for %s of 1Gi: %q", request, writes)
		}
	}
}
