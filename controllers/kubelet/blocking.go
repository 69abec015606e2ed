package kubelet

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/volume"
	"kuberow/internal/model/podspec"
)

// blocking is the driver of a container engine. Its larger parts are in engine.go, probing.go and hooks.go.
type blocking struct{ *Kubelet }

func (k blocking) start(context.Context) error {
	if reporter, ok := k.Runtime.(abilityReporter); ok {
		reporter.OnAbilityChange(k.nodesChanged)
	}
	k.spawn(k.follow)
	if _, ok := k.Runtime.(NetworkEnsurer); ok {
		k.spawn(k.watchNetwork)
	}
	return nil
}

func (k blocking) run(f func()) bool      { return k.spawn(f) }
func (k blocking) poke(w *worker)         { k.kick(w) }
func (k blocking) wake(key reconcile.Key) { k.Wake(key) }

func (k blocking) busy() (keys []reconcile.Key) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for key, w := range k.byName {
		w.mu.Lock()
		if w.busy {
			keys = append(keys, key)
		}
		w.mu.Unlock()
	}
	return keys
}

// beginSync has every sync compare the pod's volumes with their sources.
func (blocking) beginSync(w *worker) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.volumesStale = true
}

func (blocking) beginStep([]reconcile.Key) {}

// endStep lists the containers during housekeeping, in case an event of the engine was missed, and checks volumes.
func (k blocking) endStep(keys []reconcile.Key, _ *reconcile.Outcome) {
	if slices.Contains(keys, reconcile.Key{}) && k.up.Load() {
		k.spawn(func() {
			if err := k.relist(k.ctx); err != nil && k.ctx.Err() == nil {
				k.Logger.Warn("kubelet: list containers", "err", err)
			}
			k.reviewVolumes()
		})
	}
}

// resumeSuspended has nothing to do, because containers outlive the server.
func (blocking) resumeSuspended(context.Context, *worker, error) {}

// Step times the probes, so that they continue while a sync waits for the engine.
func (k blocking) stepProbes(w *worker) time.Time { return k.probe(w) }
func (k blocking) syncProbes(w *worker)           { k.probe(w) }

func (k blocking) runProbe(
	w *worker, pod *corev1.Pod, c specContainer, r *Container, kind probeKind, p *probeState,
) time.Time {
	k.spawn(func() {
		result := k.unlessPaused(func() probeResult { return k.tryProbe(k.ctx, w, pod, c, r.ID, p.spec) })
		if k.probed(w, pod, c, probeKey{r.ID, kind}, p, result) && kind != readinessProbe {
			k.kick(w) // a container that failed must be killed, and a started sidecar lets the next one start
		}
		k.Wake(w.key)
	})
	return time.Time{}
}

func (blocking) readinessProbe(_ *corev1.Pod, c *corev1.Container) *corev1.Probe {
	return c.ReadinessProbe
}

func (k blocking) serviceVariables(ctx context.Context, pod *corev1.Pod) (map[string]string, error) {
	return k.serviceEnv(ctx, pod)
}

func (k blocking) externalVolume(ctx context.Context, pod *corev1.Pod, v *corev1.Volume) (Mount, error) {
	switch {
	case v.HostPath != nil:
		return Mount{HostPath: v.HostPath.Path}, k.checkHostPath(ctx, pod.Spec.NodeName, v.HostPath)
	case v.Image != nil:
		return Mount{Image: v.Image.Reference, ReadOnly: true}, nil
	case v.PersistentVolumeClaim == nil && v.Ephemeral == nil:
		return Mount{}, fmt.Errorf("unsupported volume type %s", volumeType(v))
	}
	m, pv, err := k.claimedVolume(ctx, pod, v)
	switch {
	case err != nil:
	case pv.Spec.HostPath != nil:
		err = k.checkHostPath(ctx, pod.Spec.NodeName, pv.Spec.HostPath)
	case m.HostPath == "" && m.Persistent == "":
		err = fmt.Errorf("unsupported volume type of PersistentVolume %s: "+
			"only hostPath and local volumes and those of %s can be mounted", pv.Name, volume.VolumeDriver)
	}
	return m, err
}

// checkHostPath checks or creates a path on the machine that runs the containers.
func (k blocking) checkHostPath(ctx context.Context, node string, s *corev1.HostPathVolumeSource) error {
	if s.Type == nil || *s.Type == corev1.HostPathUnset {
		return nil
	}
	if nodes, ok := k.Runtime.(nodeSeparator); ok {
		return nodes.CheckHostPathOnNode(ctx, node, s.Path, *s.Type)
	}
	if host, ok := k.Runtime.(Host); ok {
		return host.CheckHostPath(ctx, s.Path, *s.Type)
	}
	mode, err := statOrCreate(s.Path, *s.Type)
	want := podspec.HostPathTypes[*s.Type]
	if errors.Is(err, fs.ErrNotExist) || err == nil && mode.Type() != want.Mode {
		err = want.Mismatch(s.Path)
	}
	return err
}

// statOrCreate returns the mode of a path on this machine.
func statOrCreate(path string, kind corev1.HostPathType) (fs.FileMode, error) {
	info, err := os.Stat(path)
	switch {
	case err == nil:
		return info.Mode(), nil
	case errors.Is(err, fs.ErrNotExist) && kind == corev1.HostPathDirectoryOrCreate:
		return fs.ModeDir, os.MkdirAll(path, 0o755)
	case errors.Is(err, fs.ErrNotExist) && kind == corev1.HostPathFileOrCreate:
		return 0, os.WriteFile(path, nil, 0o644)
	}
	return 0, err
}
