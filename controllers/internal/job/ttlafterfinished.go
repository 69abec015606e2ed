package job

import (
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers/internal/reconcile"
)

// The TTL controller deletes finished Jobs that say how long they want to be kept. Key: a Job. Woken by it.

// TTLAfterFinished is ttl-after-finished-controller.
func TTLAfterFinished() reconcile.Controller {
	return reconcile.Controller{
		Name: "ttl-after-finished-controller",
		For:  reconcile.Jobs,
		Keys: reconcile.Watches{reconcile.Jobs: reconcile.Itself},
		Step: reconcile.Each(reconcile.Jobs, func(s *reconcile.Step, j *batchv1.Job) {
			if j.DeletionTimestamp != nil || j.Spec.TTLSecondsAfterFinished == nil {
				return
			}
			end := jobEnd(j)
			if end.IsZero() {
				return
			}
			at := end.Add(time.Duration(*j.Spec.TTLSecondsAfterFinished) * time.Second)
			if at.After(s.Now()) {
				s.RequeueFor(reconcile.Deadline, at)
				return
			}
			w := reconcile.Deletion(s.Key, reconcile.Jobs, j)
			w.Propagation = string(metav1.DeletePropagationForeground)
			s.Add(w)
		}),
	}
}

// jobEnd is when a Job got its final condition; zero while it runs.
func jobEnd(j *batchv1.Job) time.Time {
	for _, c := range j.Status.Conditions {
		if (c.Type == batchv1.JobComplete || c.Type == batchv1.JobFailed) && c.Status == corev1.ConditionTrue {
			return c.LastTransitionTime.Time
		}
	}
	return time.Time{}
}
