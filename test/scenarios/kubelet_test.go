package scenarios

import (
	"cmp"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// The times are long past, so that no controller waits for minReadySeconds or backs off after a failure.
const (
	podStatus = `status: {phase: %s, podIP: %s, podIPs: [{ip: %[2]s}], containerStatuses: [{name: c, state: {%s}}],
		conditions: [{type: Ready, status: %q, lastTransitionTime: "2000-01-01T00:00:00Z"}]}, metadata: {uid: %q}`
	exited = `terminated: {finishedAt: "2000-01-01T00:00:00Z", exitCode: %d}`
)

func finished(pod *object) bool {
	return pod.field("status.phase") == "Succeeded" || pod.field("status.phase") == "Failed"
}

// applies reports whether a verb makes sense for an object in its current state.
func applies(verb string, o *object) bool {
	running := o.field("spec.nodeName") != "" && !finished(o)
	isReady := strings.Contains(o.lines[0], "status=True type=Ready")
	switch verb {
	case "ready":
		return running && !isReady && o.GetDeletionTimestamp() == nil
	case "unready":
		return running && isReady
	case "succeed":
		return running && o.field("spec.restartPolicy") == "Never"
	case "fail": // a kubelet would reap such a pod; see "Upstream syncs a Job" in controllers/differences.md
		isDismissed := o.GetDeletionTimestamp() != nil && len(o.GetFinalizers()) == 0 && o.GetLabels()["job-name"] != ""
		return running && !isDismissed
	case "reap":
		return o.GetDeletionTimestamp() != nil && o.field("metadata.deletionGracePeriodSeconds") != "0"
	case "delete", "evict":
		return o.GetDeletionTimestamp() == nil
	}
	return true
}

// kubelet makes the requests of a pod's kubelet.
func (w *world) kubelet(verb string, pod *object) (err error) {
	switch verb {
	case "ready":
		err = w.report(pod, "Running", "running: {}", "True")
	case "unready":
		err = w.report(pod, "Running", "running: {}", "False")
	case "succeed":
		err = w.report(pod, "Succeeded", fmt.Sprintf(exited, 0), "False")
	case "fail":
		err = w.report(pod, "Failed", fmt.Sprintf(exited, 1), "False")
	case "reap":
		if !finished(pod) {
			err = w.report(pod, "Failed", fmt.Sprintf(exited, 137), "False")
		}
		options := metav1.NewDeleteOptions(0)
		options.Preconditions = metav1.NewUIDPreconditions(string(pod.GetUID()))
		err = cmp.Or(err, w.api("pods").Delete(w.ctx, pod.GetName(), *options))
	default:
		return fmt.Errorf("unknown verb %q", verb)
	}
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) { // a controller has deleted or replaced the pod
		return nil
	}
	return err
}

func (w *world) report(pod *object, phase, container, readiness string) error {
	w.addresses++
	address := cmp.Or(pod.field("status.podIP"), fmt.Sprint("192.0.2.", w.addresses%256))
	status := fmt.Sprintf(podStatus, phase, address, container, readiness, pod.GetUID())
	_, err := w.sendPatch(types.StrategicMergePatchType, "pods", pod.GetName(), status)
	return err
}

// provision creates a volume for each new claim of the class "provisioned", as an external provisioner would.
func (w *world) provision() error {
	for _, claim := range w.list("persistentvolumeclaims") {
		if claim.field("spec.storageClassName") != "provisioned" || w.provisioned[claim.GetUID()] {
			continue
		}
		w.provisioned[claim.GetUID()] = true
		const spec = "spec: {storageClassName: provisioned, claimRef: {namespace: %s, %s}}"
		fields := fmt.Sprintf(spec, w.namespace, reference(claim.Unstructured))
		if _, err := w.post("persistentvolumes", "pvc-"+string(claim.GetUID()), fields); err != nil {
			return err
		}
		w.touch()
	}
	return nil
}
