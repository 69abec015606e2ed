package manifestgrade

// A pod that is ready only between crashes earns no points for that. A second run looks ahead for such pods. If it
// finds any, a third one judges the criteria at the same times as the first, while these pods never become ready.

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"kuberow/server"
	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

// minUptime is how long a container must run. Many tutorials keep a pod up with sleep 300.
const minUptime = 5 * time.Minute

// A crash is a container whose last run was shorter than minUptime.
type crash struct {
	workload string
	pod      *corev1.Pod
	status   corev1.ContainerStatus
	run      *corev1.ContainerStateTerminated
}

func (c crash) uptime() time.Duration { return c.run.FinishedAt.Sub(c.run.StartedAt.Time) }

// requireLastingReadiness fails the criteria that pass only while a container that keeps exiting counts as ready.
func (t *planTrial) requireLastingReadiness(ctx context.Context, l *Lab) error {
	if !t.hasPods || t.rests || !slices.ContainsFunc(t.results, isPassed) {
		return nil
	}
	if err := t.lookAhead(ctx, l); err != nil {
		return fmt.Errorf(submission.CheckerFailed+"look for crash loops: %w", err)
	}
	if t.crashes == nil {
		return nil
	}
	strict, err := t.regrade(ctx, l, premise{neverReady: t.crashes, schedule: t.waited})
	if err != nil {
		return err
	}
	for _, r := range strict.results {
		i := slices.IndexFunc(t.results, func(own Result) bool { return own.Criterion == r.Criterion })
		if i >= 0 && t.results[i].Passed && !r.Passed {
			t.results[i] = r
			t.lost = append(t.lost, r.Criterion)
		}
	}
	return nil
}

// isNeverReady is the cluster's NeverReady. It also selects the pods that replace one which crashed.
func (p premise) isNeverReady(pod *corev1.Pod, container string) bool {
	return slices.ContainsFunc(p.neverReady, func(c crash) bool {
		return c.status.Name == container && c.workload == workloadOf(pod)
	})
}

// workloadOf names the object that has a pod's template. A Deployment adds a hash to its ReplicaSets' names.
func workloadOf(pod *corev1.Pod) string {
	kind := "Pod"
	name := pod.Name
	if owner := metav1.GetControllerOfNoCopy(pod); owner != nil {
		kind = owner.Kind
		name = owner.Name
	}
	hash := pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey]
	if deployment, found := strings.CutSuffix(name, "-"+hash); found && kind == "ReplicaSet" {
		kind = "Deployment"
		name = deployment
	}
	return kind + " " + pod.Namespace + "/" + name
}

// lookAhead finds the crashes in a run without the criteria's commands. A container that has exited gets a second
// period, so that one which only waited for another, or which a step has killed, does not count.
func (t *planTrial) lookAhead(ctx context.Context, l *Lab) error {
	ahead, err := t.replay(ctx, l.preparation(), func(_ *planTrial, d *play.Desk) error {
		suspects, err := crashesAfterUptime(ctx, d)
		if err != nil || suspects == nil {
			return err
		}
		later, err := crashesAfterUptime(ctx, d)
		for _, c := range later {
			isSameRun := func(before crash) bool { return before.status.ContainerID == c.status.ContainerID }
			if c.status.State.Running == nil || !slices.ContainsFunc(suspects, isSameRun) {
				t.crashes = append(t.crashes, c)
			}
		}
		return err
	})
	if err == nil {
		t.ahead = databaseIn(ahead.dir)
	}
	return err
}

func crashesAfterUptime(ctx context.Context, d *play.Desk) (crashes []crash, err error) {
	if err := server.Advance(d.Cluster(), minUptime); err != nil {
		return nil, err
	}
	pods, err := readPods(ctx, d)
	for _, pod := range pods {
		crashes = append(crashes, crashesOf(pod)...)
	}
	return crashes, err
}

func readPods(ctx context.Context, d *play.Desk) ([]*corev1.Pod, error) {
	var texts [][]byte
	const podsSQL = `SELECT value FROM live JOIN kv USING (id) WHERE live.key GLOB '/registry/pods/*' ORDER BY live.key`
	if err := d.Cluster().Store().TableReader().SelectContext(ctx, &texts, podsSQL); err != nil {
		return nil, err
	}
	pods := make([]*corev1.Pod, len(texts))
	for i, text := range texts {
		if err := json.Unmarshal(text, &pods[i]); err != nil {
			return nil, err
		}
	}
	return pods, nil
}

// crashesOf leaves out Jobs and plain init containers, which are meant to exit.
func crashesOf(pod *corev1.Pod) (crashes []crash) {
	if owner := metav1.GetControllerOfNoCopy(pod); pod.DeletionTimestamp != nil || owner != nil && owner.Kind == "Job" {
		return nil
	}
	for _, s := range slices.Concat(pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses) {
		runsOnce := func(c corev1.Container) bool {
			return c.Name == s.Name && ptr.Deref(c.RestartPolicy, "") != corev1.ContainerRestartPolicyAlways
		}
		c := crash{workloadOf(pod), pod, s, cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated)}
		if c.run != nil && c.uptime() < minUptime && !slices.ContainsFunc(pod.Spec.InitContainers, runsOnce) {
			crashes = append(crashes, c)
		}
	}
	return crashes
}

// reportCrashes explains the lost points, with one finding for all replicas of a container.
func (t *planTrial) reportCrashes() {
	if t.lost == nil {
		return
	}
	const format = "Container %s exits with code %d after %s. A pod counts as ready only if it stays up for five minutes."
	for i, c := range t.crashes {
		isReplica := func(other crash) bool { return other.workload == c.workload && other.status.Name == c.status.Name }
		if !slices.ContainsFunc(t.crashes[:i], isReplica) {
			t.report(manifests.Failing, c.workload, fmt.Sprintf(format, c.status.Name, c.run.ExitCode, c.uptime()))
		}
	}
}
