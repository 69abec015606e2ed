package kubelet_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers"
)

// findingRuntime gives the same result for every volume.
type findingRuntime struct {
	*fakeRuntime
	exists bool
	err    error
}

func (r findingRuntime) HasVolume(context.Context, string) (bool, error) { return r.exists, r.err }

// putPodWithClaim stores the pod p, whose volume has the handle h. Its container last ran as containerID, if at all.
func (w *world) putPodWithClaim(annotation, containerID string) {
	pv := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "pv", UID: "pv-uid"}}
	pv.Annotations = map[string]string{"kuberow.dev/volume-created": annotation}
	pv.Spec.CSI = &corev1.CSIPersistentVolumeSource{Driver: controllers.VolumeDriver, VolumeHandle: "h"}
	w.put(corev1.Resource("persistentvolumes"), pv)

	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "data"}}
	claim.Spec.VolumeName = pv.Name
	claim.Status.Phase = corev1.ClaimBound
	w.put(corev1.Resource("persistentvolumeclaims"), claim)

	pod := newPod("p")
	pod.Spec.Volumes = []corev1.Volume{{Name: "data"}}
	pod.Spec.Volumes[0].PersistentVolumeClaim = &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name}
	pod.Spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "data", MountPath: "/data"}}
	if containerID != "" {
		running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
		pod.Status.StartTime = &metav1.Time{Time: start}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "c", ContainerID: containerID, State: running}}
	}
	w.put(pods, pod)
}

func (w *world) warnedOfLoss() bool {
	return slices.ContainsFunc(w.events, func(e string) bool { return strings.HasPrefix(e, "Warning VolumeLost") })
}

func TestAMissingVolumeIsLostOnlyWithEvidence(t *testing.T) {
	ranHere := new(fakeRuntime).Name() + "://old"
	for _, exists := range []bool{false, true} {
		for _, annotation := range []string{"", "h", "copied-from-another"} {
			for _, containerID := range []string{"", ranHere, "simulated://old"} {
				t.Run(fmt.Sprint(exists, ",", annotation, ",", containerID), func(t *testing.T) {
					w := newWorld(t)
					w.start(findingRuntime{fakeRuntime: newFake(w.clock), exists: exists})
					w.putPodWithClaim(annotation, containerID)
					w.awaitEvent("Container started")
					if want := !exists && (annotation == "h" || containerID == ranHere); w.warnedOfLoss() != want {
						t.Errorf("want a warning: %t; got %q", want, w.events)
					}
				})
			}
		}
	}
}

func TestAVolumeThatCannotBeCheckedIsNeitherLostNorReplaced(t *testing.T) {
	w := newWorld(t)
	w.start(findingRuntime{fakeRuntime: newFake(w.clock), err: errors.New("engine timeout")})
	w.putPodWithClaim("h", "")
	w.awaitEvent("engine timeout")
	w.rest("p")
	if w.warnedOfLoss() || w.ready("p") {
		t.Errorf("got the events %q", w.events)
	}
}
