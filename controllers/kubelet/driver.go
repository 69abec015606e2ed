package kubelet

import (
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/podsupport"
)

// errInProgress means that a hook or a stop has not finished. The driver has arranged a sync that repeats the call.
var errInProgress = errors.New("the operation is in progress")

// driver is everything that differs between the two kinds of runtime. New chooses one, and no other code tests which.
//
//   - [blocking] is for a container engine. Its calls take time, so workers and probes run in goroutines and wait.
//   - [polled] is for a [Simulator]. Workers run inside Step and must not wait, so one sync starts what takes time and
//     a later one collects the result. That makes simulated runs repeatable.
type driver interface {
	// Running workers.
	start(ctx context.Context) error // finds the containers that are already running
	run(f func()) bool               // calls f, or returns false after Stop
	poke(w *worker)                  // requests a sync from outside Step
	wake(key reconcile.Key)          // requests a Step for a worker's results, unless one is in progress
	busy() []reconcile.Key           // the pods whose workers are running outside Step
	beginSync(w *worker)             // marks what the sync must read again
	beginStep(keys []reconcile.Key)
	endStep(keys []reconcile.Key, out *reconcile.Outcome)

	// resumeSuspended restarts commands that were lost with an earlier process. mountErr is the result of mountVolumes.
	resumeSuspended(ctx context.Context, w *worker, mountErr error)

	// Probes. They are timed either by Step or by sync. runProbe returns when the probe is next due, or zero if its
	// result will wake the pod.
	stepProbes(w *worker) (next time.Time)
	syncProbes(w *worker)
	runProbe(w *worker, pod *corev1.Pod, c specContainer, r *Container, kind probeKind, p *probeState) time.Time
	readinessProbe(pod *corev1.Pod, c *corev1.Container) *corev1.Probe

	// Hooks. Either may return errInProgress. postStart returns the message of a hook that failed. beforeStop runs the
	// preStop hook, waits for the container's turn, and returns the rest of the grace period.
	postStart(ctx context.Context, w *worker, h *postStartHook) (failure string, err error)
	beforeStop(ctx context.Context, w *worker, s stopRequest) (time.Duration, error)

	// Which fields of a pod the runtime applies.
	support() podsupport.Runtime
	keepsReady() bool
	runtimeHandler(ctx context.Context, pod *corev1.Pod) (string, error) // of the pod's RuntimeClass, or ""

	// What a container gets from its node.
	externalVolume(ctx context.Context, pod *corev1.Pod, v *corev1.Volume) (Mount, error)
	tokenFile(ctx context.Context, pod *corev1.Pod, volume string, s *corev1.ServiceAccountTokenProjection,
		a access, set *volumeSet, into *fileSet) error
	serviceVariables(ctx context.Context, pod *corev1.Pod) (map[string]string, error)
	explainPullError(ctx context.Context, pod *corev1.Pod, c specContainer, err error) error
}
