package kubelet

import (
	"context"
	"fmt"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/internal/reconcile"
)

// The volumes of a pod: resolved before its sandbox is made, as a real kubelet
// mounts them; what is missing is told as FailedMount and tried again. The files
// of a running pod follow their config maps, secrets and tokens.

// volumeSet is what a pod's volumes were resolved to.
type volumeSet struct {
	byName  map[string]Mount          // without Path, SubPath, ReadOnly: those are of each container
	tokens  map[string]projectedToken // by volume/path
	refresh time.Time                 // when the first token is to be renewed; zero for never

	unwritten []string // volumes whose last update failed
}

// mountVolumes resolves the pod's volumes, or what changed in them.
func (k *Kubelet) mountVolumes(ctx context.Context, w *worker) error {
	now := k.Clock.Now()
	w.mu.Lock()
	pod, old := w.pod, w.volumes
	running := w.sandbox != nil && w.sandbox.Ready
	b := w.backoffOf("volumes")
	wait, note := b.until(b.last, now), b.note
	current := old != nil && !w.volumesStale && (old.refresh.IsZero() || now.Before(old.refresh))
	if w.volumesStale = false; current {
		w.again(old.refresh)
	}
	w.mu.Unlock()
	if old != nil && (current || !needsRefresh(pod)) {
		return nil
	}
	var versions string
	if old == nil {
		versions = k.refVersions(pod) // before the attempt, so that a change during it ends the backoff
	}
	if old == nil && !wait.IsZero() && versions == note {
		w.schedule(wait)
		return errWaiting
	}
	set, err := k.resolveVolumes(ctx, pod, old, running)
	if err != nil && ctx.Err() != nil {
		return err
	}
	if err != nil && (old == nil || isUnreadable(err)) {
		k.event(pod, "", corev1.EventTypeWarning, "FailedMount", err.Error())
	}
	k.updateFiles(ctx, w, old, set)
	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil && old == nil {
		b.quick(now)
		b.note = versions
		w.again(now.Add(b.delay))
		return err
	}
	if isUnreadable(err) && (set.refresh.IsZero() || set.refresh.After(now.Add(retryStart))) {
		set.refresh = now.Add(retryStart)
	}
	w.volumes = set
	delete(w.backoff, "volumes")
	w.again(set.refresh)
	if len(set.unwritten) > 0 {
		w.again(now.Add(retryStart))
	}
	return nil
}

// errWaiting means that a failed mount is not tried again yet.
var errWaiting = fmt.Errorf("waiting to mount volumes again")

// refVersions sums up the versions of what the pod's volumes read.
func (k *Kubelet) refVersions(pod *corev1.Pod) string {
	var out strings.Builder
	for _, r := range podRefs(pod) {
		gr := reconcile.ConfigMaps
		switch r.kind {
		case "secret":
			gr = reconcile.Secrets
		case "claim":
			gr = reconcile.PersistentVolumeClaims
		}
		if o, err := k.Reader.Get(k.ctx, gr, r.namespace, r.name); err == nil {
			if m, ok := o.(interface{ GetResourceVersion() string }); ok {
				out.WriteString(r.name + "=" + m.GetResourceVersion() + " ")
			}
		}
	}
	return out.String()
}

// needsRefresh says whether a pod has volumes whose content may change.
func needsRefresh(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return isFiles(&v) })
}

// isFiles says whether a volume is made of files with known content.
func isFiles(v *corev1.Volume) bool {
	return v.ConfigMap != nil || v.Secret != nil || v.DownwardAPI != nil || v.Projected != nil
}

// updateFiles has the runtime write again what changed.
func (k *Kubelet) updateFiles(ctx context.Context, w *worker, old, set *volumeSet) {
	up, ok := k.Runtime.(FilesUpdater)
	w.mu.Lock()
	ready := w.sandbox != nil && w.sandbox.Ready
	w.mu.Unlock()
	if !ok || !ready { // a container that starts gets the current files
		return
	}
	if old == nil { // an adopted pod: its files may be out of date
		old = &volumeSet{}
	}
	for _, name := range slices.Sorted(maps.Keys(set.byName)) {
		files := set.byName[name].Files
		if files == nil || !slices.Contains(old.unwritten, name) && reflect.DeepEqual(files, old.byName[name].Files) {
			continue
		}
		if err := up.UpdateFiles(ctx, w.uid, name, files); err != nil && ctx.Err() == nil {
			k.Logger.Warn("kubelet: update files of volume", "pod", w.key.Namespace+"/"+w.key.Name, "volume", name, "err", err)
			set.unwritten = append(set.unwritten, name)
		}
	}
}

// resolveVolumes resolves the pod's volumes up to the first that fails. In a running pod, that one keeps its files and
// the rest are resolved too, so that an unreadable Secret does not let a token in another volume expire.
func (k *Kubelet) resolveVolumes(
	ctx context.Context, pod *corev1.Pod, old *volumeSet, running bool,
) (set *volumeSet, failure error) {
	set = &volumeSet{byName: map[string]Mount{}, tokens: map[string]projectedToken{}}
	if old != nil {
		maps.Copy(set.tokens, old.tokens)
	}
	for i := range pod.Spec.Volumes {
		v := &pod.Spec.Volumes[i]
		previous, resolved := old.find(v.Name)
		if resolved && !isFiles(v) {
			set.byName[v.Name] = previous // mounted once: a directory that was made is not made again
			continue
		}
		m, err := k.resolveVolume(ctx, pod, v, set)
		if err == nil {
			m.Volume = v.Name
			set.byName[v.Name] = m
			continue
		}
		if !resolved && !isMounted(pod, v.Name) { // upstream's kubelet skips such a volume
			continue
		}
		if failure == nil || isUnreadable(err) && !isUnreadable(failure) { // only that kind needs a retry
			failure = fmt.Errorf("MountVolume.SetUp failed for volume %q : %w", v.Name, err)
		}
		if resolved {
			set.byName[v.Name] = previous
		} else if old == nil && !running {
			break
		}
	}
	return set, failure
}

// find returns a resolved volume. s may be nil.
func (s *volumeSet) find(name string) (Mount, bool) {
	if s == nil {
		return Mount{}, false
	}
	m, found := s.byName[name]
	return m, found
}

// isMounted reports whether a container of any kind uses the volume.
func isMounted(pod *corev1.Pod, volume string) bool {
	uses := func(c corev1.Container) bool {
		return slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == volume }) ||
			slices.ContainsFunc(c.VolumeDevices, func(d corev1.VolumeDevice) bool { return d.Name == volume })
	}
	ephemeralUses := func(c corev1.EphemeralContainer) bool { return uses(corev1.Container(c.EphemeralContainerCommon)) }
	return slices.ContainsFunc(pod.Spec.InitContainers, uses) || slices.ContainsFunc(pod.Spec.Containers, uses) ||
		slices.ContainsFunc(pod.Spec.EphemeralContainers, ephemeralUses)
}

// mounts gives a container's mounts.
func (k *Kubelet) mounts(pod *corev1.Pod, c *corev1.Container, set *volumeSet, env environ) ([]Mount, error) {
	var out []Mount
	for _, vm := range c.VolumeMounts {
		if set == nil {
			break
		}
		m, ok := set.byName[vm.Name]
		if !ok {
			return nil, fmt.Errorf("cannot find volume %q to mount into container %q", vm.Name, c.Name)
		}
		sub := vm.SubPath
		if vm.SubPathExpr != "" {
			var missing string
			sub = expand(vm.SubPathExpr, func(name string) (string, bool) {
				v, ok := env.lookup(name)
				if !ok && missing == "" {
					missing = name
				}
				return v, ok
			})
			if missing != "" {
				return nil, fmt.Errorf("missing value for %q", missing)
			}
		}
		if path.IsAbs(sub) {
			return nil, fmt.Errorf("error SubPath `%s` must not be an absolute path", sub)
		}
		if slices.Contains(strings.Split(sub, "/"), "..") {
			return nil, fmt.Errorf("unable to provision SubPath `%s`: must not contain '..'", sub)
		}
		m.Path, m.SubPath = vm.MountPath, sub
		m.ReadOnly = vm.ReadOnly || m.ReadOnly
		m.RecursiveReadOnly = isRecursive(&vm, k.driver.support().Gaps())
		if vm.MountPropagation != nil {
			m.Propagation = string(*vm.MountPropagation)
		}
		out = append(out, m)
	}
	return out, nil
}

// changesVolumes reports whether an update of a pod can change its downward API volumes.
func changesVolumes(old, pod *corev1.Pod) bool {
	return old != nil && old != pod && (old.Generation != pod.Generation ||
		!maps.Equal(old.Labels, pod.Labels) || !maps.Equal(old.Annotations, pod.Annotations))
}
