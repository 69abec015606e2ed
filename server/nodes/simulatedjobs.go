package nodes

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/controllers"
	"kuberow/internal/model/addons"
)

const maxNamedJobs = 20

// warnOfSimulatedJobs names the Jobs that will count as done on Docker without having run there. That includes those
// whose scripts the simulator did run, because the volumes that they wrote start empty.
func (t *Term) warnOfSimulatedJobs(ctx context.Context) {
	pods, err := t.API.Reader().List(ctx, controllers.Pods, "", nil)
	if err != nil {
		t.Log.Warn("failed to look for Jobs that succeeded only in simulation", "error", err)
		return
	}
	var jobs []string
	for _, object := range pods {
		pod := object.(*corev1.Pod)
		owner := metav1.GetControllerOfNoCopy(pod)
		if owner != nil && owner.Kind == "Job" && pod.Status.Phase == corev1.PodSucceeded && addons.Simulated(pod) {
			jobs = append(jobs, pod.Namespace+"/"+owner.Name)
		}
	}
	slices.Sort(jobs)
	jobs = slices.Compact(jobs)
	if more := len(jobs) - maxNamedJobs; more > 0 {
		jobs = append(jobs[:maxNamedJobs], fmt.Sprintf("and %d more", more))
	}
	if len(jobs) > 0 {
		t.Log.Warn("these Jobs succeeded only in simulation, and never ran on Docker; "+
			"to run them, delete them and create them again", "jobs", strings.Join(jobs, ", "))
	}
}
