package simulator

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A client waits for the result of a test pod, so with [Config.SkippedTest] its commands decide that in every mode.

// HelmHook is the annotation that lists the occasions on which Helm runs a pod or Job.
const HelmHook = "helm.sh/hook"

// podRole says what depends on a pod's result.
type podRole struct {
	isTest    bool // a Helm hook, the pod of one, or a standalone pod that runs its own commands to completion
	isHook    bool // for any occasion; Helm waits for it to exit
	isVerdict bool // a Job or a test, but no other hook; Config.AssumeSuccess does not apply to it
}

// roleOf must run outside the kernel. After an error, it returns the role of a plain Job's pod.
func (r *Runtime) roleOf(ctx context.Context, pod *corev1.Pod) (role podRole, err error) {
	if pod.Spec.RestartPolicy == corev1.RestartPolicyAlways {
		return podRole{}, nil
	}
	endsTests := r.config.SkippedTest != nil
	if r.config.KeepReady && !endsTests {
		return podRole{}, nil
	}
	owner := metav1.GetControllerOfNoCopy(pod)
	ofJob := owner != nil && owner.Kind == "Job"
	hook := pod.Annotations[HelmHook]
	if hook == "" && ofJob {
		hook, err = r.hookOfJob(ctx, pod.Namespace, owner.Name)
	}
	mayBeServer := func(c corev1.Container) bool { return len(c.Command)+len(c.Args) == 0 || len(c.Ports) > 0 }
	isTask := owner == nil && !slices.ContainsFunc(pod.Spec.Containers, mayBeServer)
	role.isHook = hook != ""
	role.isTest = endsTests && (role.isHook || isTask)
	role.isVerdict = ofJob || role.isTest
	if role.isHook {
		role.isVerdict = IsHelmTest(hook)
	}
	return role, err
}

// IsHelmTest reports whether a value of HelmHook makes a pod or Job a test.
func IsHelmTest(hook string) bool {
	return slices.ContainsFunc(strings.Split(strings.ToLower(hook), ","), func(occasion string) bool {
		return slices.Contains([]string{"test", "test-success", "test-failure"}, strings.TrimSpace(occasion))
	})
}

func (r *Runtime) hookOfJob(ctx context.Context, namespace, name string) (string, error) {
	if r.config.Reader == nil {
		return "", nil
	}
	object, err := r.config.Reader.Get(ctx, batchv1.Resource("jobs"), namespace, name)
	if err != nil && !apierrors.IsNotFound(err) {
		return "", fmt.Errorf("read the pod's Job: %w", err)
	}
	if job, found := object.(*batchv1.Job); found {
		return job.Annotations[HelmHook], nil
	}
	return "", nil
}

// runsOnce is like the function, and also accepts the main containers of a test pod.
func (c *container) runsOnce() (once bool, after time.Duration) {
	once, after = runsOnce(c.pod.spec, c.Name)
	return once || c.pod.role.isTest && isMain(c.pod.spec, c.Name), after
}

// isTest leaves out a test pod's sidecars.
func (c *container) isTest() bool {
	once, _ := c.runsOnce()
	return c.pod.role.isTest && once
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
