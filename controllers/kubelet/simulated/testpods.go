package simulated

import (
	"context"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A client waits for the result of a test pod, so with [Config.SkippedTest] its commands decide that in every mode.

const helmHook = "helm.sh/hook"

// isTestPod accepts a Helm hook, the pod of one, and a standalone pod that runs its own commands to completion.
func (r *Runtime) isTestPod(ctx context.Context, pod *corev1.Pod) (bool, error) {
	if r.config.SkippedTest == nil || pod.Spec.RestartPolicy == corev1.RestartPolicyAlways {
		return false, nil
	}
	switch owner := metav1.GetControllerOfNoCopy(pod); {
	case pod.Annotations[helmHook] != "":
		return true, nil
	case owner == nil:
		mayBeServer := func(c corev1.Container) bool { return len(c.Command)+len(c.Args) == 0 || len(c.Ports) > 0 }
		return !slices.ContainsFunc(pod.Spec.Containers, mayBeServer), nil
	case owner.Kind == "Job" && r.config.Reader != nil:
		object, err := r.config.Reader.Get(ctx, batchv1.Resource("jobs"), pod.Namespace, owner.Name)
		if err != nil && !apierrors.IsNotFound(err) {
			return false, fmt.Errorf("read the pod's Job: %w", err)
		}
		job, found := object.(*batchv1.Job)
		return found && job.Annotations[helmHook] != "", nil
	}
	return false, nil
}

// runsOnce is like the function, and also accepts the main containers of a test pod.
func (c *container) runsOnce() (once bool, after time.Duration) {
	once, after = runsOnce(c.pod.spec, c.Name)
	return once || c.pod.isTest && isMain(c.pod.spec, c.Name), after
}

// isTest leaves out a test pod's sidecars.
func (c *container) isTest() bool {
	once, _ := c.runsOnce()
	return c.pod.isTest && once
}

// skipTest reports a test container that is about to succeed without having run.
func (c *container) skipTest(what string) {
	pod := c.pod.spec
	name := "pod/" + pod.Name
	if owner := metav1.GetControllerOfNoCopy(pod); owner != nil && owner.Kind == "Job" {
		name = "job/" + owner.Name
	}
	c.pod.skippedInit = c.pod.skippedInit || !isMain(pod, c.Name)
	c.pod.runtime.config.SkippedTest(fmt.Sprintf("container %s of %s, because %s is not simulated", c.Name, name, what))
}
