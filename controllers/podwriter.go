package controllers

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers/internal/reconcile"
)

// podWriter makes the writes that create and delete an owner's pods, and the events that tell of them.
type podWriter struct {
	k         reconcile.Key
	component string
	about     corev1.ObjectReference
	// refused gives what follows a failure beside its event. The rest of the step is left out then, so
	// this is where the owner's status gets written.
	refused func(reason string, err error) []reconcile.Write
}

// create makes n pods in batches of 1, 2, 4 and so on: when the first is refused (a quota), the others are not even tried.
func (w *podWriter) create(n int, pod func(i int) *corev1.Pod) []reconcile.Write {
	writes := make([]reconcile.Write, 0, n)
	for size := 1; len(writes) < n; size *= 2 {
		for i := range min(size, n-len(writes)) {
			c := reconcile.Creation(w.k, reconcile.Pods, pod(len(writes)))
			c.Beside, c.Ignore = i > 0, reconcile.Terminating
			c.Done = func(pod runtime.Object) []reconcile.Write {
				return []reconcile.Write{w.event(corev1.EventTypeNormal, "SuccessfulCreate", "Created pod: "+reconcile.Meta(pod).GetName())}
			}
			c.Failed = func(err error) []reconcile.Write { return w.failed("FailedCreate", "Error creating: ", err) }
			writes = append(writes, c)
		}
	}
	return writes
}

// delete deletes pods, side by side.
func (w *podWriter) delete(pods []*corev1.Pod) []reconcile.Write {
	writes := make([]reconcile.Write, 0, len(pods))
	for i, p := range pods {
		d := reconcile.Deletion(w.k, reconcile.Pods, p)
		d.Beside = i > 0
		d.Done = func(runtime.Object) []reconcile.Write {
			return []reconcile.Write{w.event(corev1.EventTypeNormal, "SuccessfulDelete", "Deleted pod: "+p.Name)}
		}
		d.Failed = func(err error) []reconcile.Write { return w.failed("FailedDelete", "Error deleting: ", err) }
		writes = append(writes, d)
	}
	return writes
}

func (w *podWriter) event(eventType, reason, message string) reconcile.Write {
	return reconcile.NewEvent(w.k, w.component, w.about, eventType, reason, message)
}

func (w *podWriter) failed(reason, what string, err error) []reconcile.Write {
	return append([]reconcile.Write{w.event(corev1.EventTypeWarning, reason, what+err.Error())}, w.refused(reason, err)...)
}

// burst is how many pods one step creates or deletes at most.
const burst = 500
