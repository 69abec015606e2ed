package integration

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers/controllertest"
	"kuberow/controllers/internal/reconcile"
	volumes "kuberow/controllers/internal/volume"
)

func TestWhenAMountedVolumeIsDetached(t *testing.T) {
	named := metav1.ObjectMeta{Namespace: "default", Name: "disk"}
	attached := []runtime.Object{
		&corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "disk"}, Spec: corev1.PersistentVolumeSpec{
			PersistentVolumeSource: corev1.PersistentVolumeSource{
				CSI: &corev1.CSIPersistentVolumeSource{Driver: "disk.test", VolumeHandle: "1"},
			},
		}},
		&corev1.PersistentVolumeClaim{
			ObjectMeta: named, Spec: corev1.PersistentVolumeClaimSpec{VolumeName: "disk"},
			Status: corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound},
		},
		&storagev1.VolumeAttachment{
			ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprintf("csi-%x", sha256.Sum256([]byte("1disk.testw")))},
			Spec: storagev1.VolumeAttachmentSpec{
				NodeName: "w", Source: storagev1.VolumeAttachmentSource{PersistentVolumeName: new("disk")},
			},
		},
	}
	claim := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "disk"}}
	pod := &corev1.Pod{
		ObjectMeta: named, Spec: corev1.PodSpec{NodeName: "w", Volumes: []corev1.Volume{{VolumeSource: claim}}},
	}
	node := func(ready corev1.ConditionStatus, taints ...corev1.Taint) *corev1.Node {
		return &corev1.Node{
			ObjectMeta: metav1.ObjectMeta{
				Name: "w", Annotations: map[string]string{"volumes.kubernetes.io/controller-managed-attach-detach": "true"},
			},
			Spec: corev1.NodeSpec{Taints: taints},
			Status: corev1.NodeStatus{
				VolumesInUse: []corev1.UniqueVolumeName{"kubernetes.io/csi/disk.test^1"},
				Conditions:   []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready}}, // for a long time
			},
		}
	}
	outOfService := node(corev1.ConditionUnknown, corev1.Taint{Key: corev1.TaintNodeOutOfService})
	for name, c := range map[string]struct {
		objects []runtime.Object
		want    string
	}{
		"ready node":                     {[]runtime.Object{node(corev1.ConditionTrue)}, "never"},
		"lost node":                      {[]runtime.Object{node(corev1.ConditionUnknown)}, "after 6m0s"},
		"lost node with a pod":           {[]runtime.Object{node(corev1.ConditionUnknown), pod}, "never"},
		"deleted node":                   {nil, "after 6m0s"},
		"deleted node with a pod":        {[]runtime.Object{pod}, "never"},
		"node out of service":            {[]runtime.Object{outOfService}, "after 0s"},
		"node out of service with a pod": {[]runtime.Object{outOfService, pod}, "never"},
	} {
		v := controllertest.NewView(t, slices.Concat(attached, c.objects)...)
		controller := volumes.AttachDetach()
		key := reconcile.Key{Name: "w"}
		got := "never"
		for due := true; due && v.Time.Sub(controllertest.Now) < time.Hour; {
			out := controller.Step(v, []reconcile.Key{key})
			if slices.ContainsFunc(out.Writes, func(w reconcile.Write) bool { return w.Verb == reconcile.Delete }) {
				got = fmt.Sprint("after ", v.Time.Sub(controllertest.Now))
			}
			v.Time, due = out.Again[key]
		}
		if got != c.want {
			t.Errorf("%s: detached %s, want %s", name, got, c.want)
		}
	}
}
