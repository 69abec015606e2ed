package kubelet_test

import (
	"context"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers"
	"kuberow/controllers/kubelet"
)

const foreignCSI = "csi: {driver: example.com, volumeHandle: pruned}"

var persistentVolumes = corev1.Resource("persistentvolumes")

func provisioned(handle string) string {
	return "csi: {driver: " + controllers.VolumeDriver + ", volumeHandle: " + handle + "}"
}

// putClaim stores a claim, and a volume of the same name that has been used before.
func (w *world) putClaim(name, source string) *corev1.PersistentVolume {
	pv := fromYAML[corev1.PersistentVolume](fmt.Sprintf(
		"metadata: {name: %s, uid: %[1]s}, spec: {claimRef: {name: %[1]s}, %s}, status: {phase: Bound}", name, source))
	if pv.Spec.CSI != nil {
		pv.Annotations = map[string]string{"kuberow.dev/volume-created": pv.Spec.CSI.VolumeHandle}
	}
	w.put(persistentVolumes, pv)
	w.put(corev1.Resource("persistentvolumeclaims"), fromYAML[corev1.PersistentVolumeClaim](fmt.Sprintf(
		"metadata: {namespace: default, name: %s}, spec: {volumeName: %[1]s}, status: {phase: Bound}", name)))
	return pv.DeepCopy()
}

func TestBoundClaimIsWarnedOnceOfALostVolume(t *testing.T) {
	for _, c := range []struct{ source, change, want string }{
		{provisioned("pruned"), "", "VolumeLost"},
		{provisioned("pruned"), "status: {phase: Released}", ""},
		{provisioned("h"), "", ""},
		{foreignCSI, "", ""},
	} {
		observe(t, "", "", func(o *observed) {
			o.put(persistentVolumes, setFields(o.putClaim("data", c.source), c.change))
			for _, want := range []string{c.want, ""} {
				o.housekeep()
				o.expect(want)
			}
		})
	}
}

// reclaimingRuntime deletes the PersistentVolume "data" while the kubelet looks for its storage.
type reclaimingRuntime struct {
	observedRuntime
	w *world
}

func (r reclaimingRuntime) HasVolume(context.Context, string) (bool, error) {
	r.w.drop(persistentVolumes, "", "data")
	return false, nil
}

func TestReclaimedVolumeIsNotLost(t *testing.T) {
	observe(t, "", "", func(o *observed) {
		o.putClaim("data", provisioned("h"))
		o.rebootOn(reclaimingRuntime{o.engine, o.world})
		o.expect("")
	})
}

func TestWhichClaimsCanBeMounted(t *testing.T) {
	const completed = "metadata: {annotations: {pv.kubernetes.io/bind-completed: 'yes'}}, "
	const starts = "run sandbox p, start c"
	for _, c := range []struct{ source, claim, want string }{
		{provisioned("h"), "", starts},
		{provisioned("h"), completed + "status: {phase: Pending}", starts},
		{provisioned("h"), completed + "status: {phase: Lost}", "FailedMount"},
		{provisioned("pruned"), "", starts + ", VolumeLost, VolumeLost"}, // for the pod and for the claim
		{foreignCSI, "", "FailedMount"},
	} {
		observe(t, scratch, `volumes: [{name: v, ephemeral: {}}, {name: unused, ephemeral: {}}]`, func(o *observed) {
			o.putClaim("p-unused", provisioned("pruned"))
			o.putClaim("p-v", c.source)
			claim, _ := o.read(corev1.Resource("persistentvolumeclaims"), "default", "p-v")
			setFields(claim.(*corev1.PersistentVolumeClaim), c.claim)
			o.after(1, c.want)
		})
	}
}

// crowdedRuntime has every volume in use by the pod "old", and by a pod of another cluster.
type crowdedRuntime struct{ *fakeRuntime }

func (crowdedRuntime) VolumeUsers(context.Context, kubelet.Mount) ([]types.UID, error) {
	return []types.UID{"foreign-uid", "old-uid"}, nil
}

func TestEveryKindOfClaimIsHandedOver(t *testing.T) {
	for _, c := range []struct {
		volume, source string
		waits          bool
	}{
		{"ephemeral: {}", provisioned("h"), true},
		{"persistentVolumeClaim: {claimName: p-v}", "local: {path: /data}", true},
		{"emptyDir: {}", provisioned("h"), false},
	} {
		observe(t, "", "nodeName: ''", func(o *observed) {
			o.rebootOn(crowdedRuntime{o.engine.fakeRuntime})
			o.add(newPod("old"))
			o.drop(pods, "default", "old")
			o.putClaim("p-v", c.source)
			o.add(podWith(scratch, "volumes: [{name: v, "+c.volume+"}]"))
			if o.ready("p") == c.waits {
				o.t.Errorf("%+v: got %+v", c, o.pod("p").Status.ContainerStatuses)
			}
		})
	}
}

func TestSimulatedVolumesShareFilesIfTheyShareStorage(t *testing.T) {
	const mounts = "volumeMounts: [{name: a, mountPath: /a}, {name: b, mountPath: /b}]"
	for _, source := range []string{"hostPath: {path: /data}", provisioned("h")} {
		for _, keepReady := range []bool{false, true} {
			s := startPod(t, keepReady, sleeper+mounts,
				"volumes: [{name: a, ephemeral: {}}, {name: b, ephemeral: {}}]")
			s.putClaim("p-a", source)
			s.putClaim("p-b", source)
			s.run(0)
			s.expect(s.exec("touch /a/f; ls /b"), "^f\n$")
		}
	}
}
