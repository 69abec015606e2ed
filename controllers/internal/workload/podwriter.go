package workload

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/controllers/internal/reconcile"
)

// PodWriter makes the writes that create and delete an owner's pods, and the events that tell of them.
type PodWriter struct {
	*reconcile.Step
	// Refused gives what follows a failure beside its event. The rest of the step is left out then, so
	// this is where the owner's status gets written.
	Refused func(reason string, err error) []reconcile.Write
}

// Create makes n pods in batches of 1, 2, 4 and so on: when the first is refused (a quota), the others are not even tried.
func (w *PodWriter) Create(n int, pod func(i int) *corev1.Pod) []reconcile.Write {
	writes := make([]reconcile.Write, 0, n)
	for size := 1; len(writes) < n; size *= 2 {
		for i := range min(size, n-len(writes)) {
			c := reconcile.Creation(w.Key, reconcile.Pods, pod(len(writes)))
			c.Beside, c.Ignore = i > 0, reconcile.Terminating
			c.Done = func(pod runtime.Object) []reconcile.Write {
				return []reconcile.Write{w.Event(corev1.EventTypeNormal, "SuccessfulCreate", "Created pod: "+reconcile.Meta(pod).GetName())}
			}
			c.Failed = func(err error) []reconcile.Write { return w.failed("FailedCreate", "Error creating: ", err) }
			writes = append(writes, c)
		}
	}
	return writes
}

// Delete deletes pods, side by side.
func (w *PodWriter) Delete(pods []*corev1.Pod) []reconcile.Write {
	writes := make([]reconcile.Write, 0, len(pods))
	for i, p := range pods {
		d := reconcile.Deletion(w.Key, reconcile.Pods, p)
		d.Beside = i > 0
		d.Done = func(runtime.Object) []reconcile.Write {
			return []reconcile.Write{w.Event(corev1.EventTypeNormal, "SuccessfulDelete", "Deleted pod: "+p.Name)}
		}
		d.Failed = func(err error) []reconcile.Write { return w.failed("FailedDelete", "Error deleting: ", err) }
		writes = append(writes, d)
	}
	return writes
}

func (w *PodWriter) failed(reason, what string, err error) []reconcile.Write {
	return append([]reconcile.Write{w.Event(corev1.EventTypeWarning, reason, what+err.Error())}, w.Refused(reason, err)...)
}

// Burst is how many pods one step creates or deletes at most.
const Burst = 500
