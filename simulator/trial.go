package simulator

import (
	"context"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"k8s.io/utils/ptr"

	"kuberow/controllers/kubelet"
	"kuberow/controllers/kubelet/simapi"
	"kuberow/internal/model/imagemodel"
	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/vfs"
)

const (
	// trialTime lets a script get past its initial sleep. The kernel's limits bound the work that it can do meanwhile.
	trialTime = 2 * time.Minute
	tokenPath = "/var/run/secrets/kubernetes.io/serviceaccount"
)

// A trial runs one container in a temporary simulator, with its literal variables and the files of its ConfigMaps.
// Secrets are not read, because the result may quote a script. A trial that needs anything else has no result.
type trial struct {
	config  kubelet.ContainerConfig
	images  imagemodel.Descriptions
	unknown []string // the volumes whose files the trial lacks
	lacked  bool     // the container has used one of them, or the network
}

func (r *Runtime) newTrial(ctx context.Context, pod *corev1.Pod, c *corev1.Container) *trial {
	t := &trial{images: r.config.Images}
	t.config = kubelet.ContainerConfig{Pod: pod, Container: c, Command: c.Command, Args: c.Args}
	for _, v := range c.Env {
		if v.ValueFrom != nil {
			v.Value = "unknown" // a database checks only that its password is set
		}
		t.config.Env = append(t.config.Env, kubelet.EnvVar{Name: v.Name, Value: v.Value})
	}
	mounts := c.VolumeMounts
	if !slices.ContainsFunc(mounts, func(m corev1.VolumeMount) bool { return m.MountPath == tokenPath }) {
		mounts = append(slices.Clip(mounts), corev1.VolumeMount{MountPath: tokenPath}) // a template has none yet
	}
	for _, m := range mounts {
		mount := kubelet.Mount{Volume: m.Name, Path: m.MountPath, SubPath: m.SubPath, ReadOnly: m.ReadOnly}
		for _, v := range pod.Spec.Volumes {
			if v.Name == m.Name && m.SubPathExpr == "" {
				mount.Files = r.configMapFiles(ctx, pod.Namespace, v.ConfigMap)
				mount.EmptyDir = v.EmptyDir
			}
		}
		if mount.Files == nil && (mount.EmptyDir == nil || !t.isAlone()) {
			t.unknown = append(t.unknown, m.Name)
		}
		t.config.Mounts = append(t.config.Mounts, mount)
	}
	return t
}

// isAlone reports whether no other container can share the pod's volumes and ports.
func (t *trial) isAlone() bool {
	return len(t.config.Pod.Spec.Containers)+len(t.config.Pod.Spec.InitContainers) == 1
}

// run returns what was not simulated, or "". partial is as in Assumption.
func (t *trial) run(ctx context.Context) (what string, partial bool, err error) {
	clock := clocktesting.NewFakePassiveClock(time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC))
	r, err := Open(ctx, Config{Clock: clock, Images: t.images})
	if err != nil {
		return "", false, err
	}
	defer func() { _ = r.Close(ctx) }() // it has nothing to store
	empty := &netmodel.Model{Addresses: netmodel.Addresses{Node: r.nodeAddress("")}}
	r.AttachNetwork(netmodel.Host{Model: func() *netmodel.Model {
		t.lacked = true
		return empty
	}})
	if _, err := r.RunSandbox(ctx, t.config.Pod); err != nil {
		return "", false, err
	}
	r.withPod(t.config.Pod.UID, t.watch)
	id, _ := r.StartContainer(ctx, t.config) // a failure to start is a result like any other
	clock.SetTime(clock.Now().Add(trialTime))
	r.withContainer(id, func(c *container) { what = c.assumed })
	if t.stoppedAtOnce(what) {
		return what, false, nil
	}
	if what == "" {
		what = t.runActions(r, id)
		partial = true
	}
	if t.lacked || t.mayUseUnknownVariable() {
		return "", false, nil
	}
	return what, partial, nil
}

// watch sets t.lacked when a program opens an unknown volume, or calls what may be another container.
func (t *trial) watch(p *pod) {
	p.volumes = map[string]*vfs.Volume{}
	for _, name := range t.unknown {
		p.volumes[name] = vfs.NewDeferred(0, func() []vfs.Entry {
			t.lacked = true
			return []vfs.Entry{{Mode: fs.ModeDir | 0o777}}
		})
	}
	p.host.OnDial = func() { t.lacked = t.lacked || !t.isAlone() }
}

// stoppedAtOnce reports whether the container's first program is not simulated, so that its inputs do not matter.
func (t *trial) stoppedAtOnce(what string) bool {
	program := append(slices.Concat(t.config.Command, t.config.Args), "")[0]
	mayBeInVolume := t.lacked && program != "" && !strings.HasPrefix(program, "-")
	isFirst := what == "the image "+t.config.Container.Image || what == "the program "+program
	return isFirst && !mayBeInVolume && !strings.HasPrefix(program, "$")
}

// mayUseUnknownVariable reports whether a command or a mounted file names a variable whose value only the kubelet
// knows, or has a reference that the kubelet expands.
func (t *trial) mayUseUnknownVariable() bool {
	c := t.config.Container
	text := fmt.Sprint(c.Command, c.Args, t.actions())
	for _, m := range t.config.Mounts {
		for _, f := range m.Files {
			if strings.HasPrefix(f.Path, m.SubPath) {
				text += string(f.Data)
			}
		}
	}
	unknown := []string{"$$", "HOSTNAME", "_SERVICE_", "_PORT"} // the last two are in the variables of Services
	if len(c.EnvFrom) > 0 {
		unknown = append(unknown, "$")
	}
	for _, v := range c.Env {
		unknown = append(unknown, "$("+v.Name+")")
		if v.ValueFrom != nil || strings.Contains(v.Value, "$") {
			unknown = append(unknown, v.Name)
		}
	}
	return slices.ContainsFunc(unknown, func(part string) bool { return strings.Contains(text, part) })
}

// runActions returns the first hook or probe that is assumed to succeed. One that fails may hold back the rest.
func (t *trial) runActions(r *Runtime, id string) (what string) {
	for _, a := range t.actions() {
		r.withContainer(id, func(c *container) { c.reported = nil })
		result, done := r.Poll(id, a)
		r.withContainer(id, func(c *container) {
			if len(c.reported) > 0 {
				what = "the " + a.Name
			}
		})
		if what != "" || !done || result.Err != nil {
			break
		}
	}
	return what
}

// actions returns the container's postStart hook and probes. For HTTP, it is enough to know whether the port is open.
func (t *trial) actions() (all []simapi.Action) {
	c := t.config.Container
	add := func(name string, p *corev1.Probe) {
		if p == nil {
			return
		}
		a := simapi.Action{Name: name, Command: ptr.Deref(p.Exec, corev1.ExecAction{}).Command, GRPC: p.GRPC != nil}
		port := ptr.Deref(p.TCPSocket, corev1.TCPSocketAction{}).Port
		if p.HTTPGet != nil {
			port = p.HTTPGet.Port
		}
		if t.isAlone() {
			a.Port = port.IntVal
		}
		if a.GRPC || a.Port != 0 || len(a.Command) > 0 {
			all = append(all, a)
		}
	}
	if l := c.Lifecycle; l != nil && l.PostStart != nil {
		add("postStart hook", &corev1.Probe{ProbeHandler: corev1.ProbeHandler{Exec: l.PostStart.Exec}})
	}
	add("startup probe", c.StartupProbe)
	add("readiness probe", c.ReadinessProbe)
	add("liveness probe", c.LivenessProbe)
	return all
}

// configMapFiles returns nil unless a ConfigMap with only text exists. A manifest may create it after the workload.
func (r *Runtime) configMapFiles(
	ctx context.Context, namespace string, source *corev1.ConfigMapVolumeSource,
) (files []kubelet.File) {
	if source == nil || r.config.Reader == nil {
		return nil
	}
	object, _ := r.config.Reader.Get(ctx, corev1.Resource("configmaps"), namespace, source.Name)
	configMap, found := object.(*corev1.ConfigMap)
	if !found || len(configMap.BinaryData) > 0 {
		return nil
	}
	items := slices.Clone(source.Items)
	if len(items) == 0 {
		for _, key := range slices.Sorted(maps.Keys(configMap.Data)) {
			items = append(items, corev1.KeyToPath{Key: key, Path: key})
		}
	}
	for _, item := range items {
		mode := ptr.Deref(item.Mode, ptr.Deref(source.DefaultMode, corev1.ConfigMapVolumeSourceDefaultMode))
		files = append(files, kubelet.File{Path: item.Path, Data: []byte(configMap.Data[item.Key]), Mode: mode})
	}
	return files
}
