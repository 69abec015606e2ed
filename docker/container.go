package docker

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/strslice"
	"github.com/docker/docker/errdefs"
	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet"
	"kuberow/controllers/podsupport"
	"kuberow/docker/dockerhost"
)

// StartContainer writes the files that the container will see, creates it in
// the sandbox's namespaces and starts it. What was created but did not start
// stays, as an attempt that failed; its error is a *kubelet.StartError.
func (r *Runtime) StartContainer(ctx context.Context, c kubelet.ContainerConfig) (string, error) {
	if err := r.verifyNonRoot(ctx, c); err != nil {
		return "", err
	}
	if err := r.awaitSnapshot(ctx, c.Mounts); err != nil {
		return "", err
	}
	f, err := r.openPodFiles(ctx, c.Pod.UID)
	if err != nil {
		return "", err
	}
	defer f.Close()
	return r.startContainer(ctx, f, c)
}

func (r *Runtime) startContainer(ctx context.Context, f *podFiles, c kubelet.ContainerConfig) (id string, err error) {
	config := r.containerConfig(c)
	host := f.engine.containerHost(c, f.sandbox.ID)
	host.UTSMode = r.utsMode(f.sandbox.ID)
	if c.Pod.Spec.HostNetwork && !r.Nodes.Separate() {
		host.NetworkMode = "host"
	}
	if config.User, err = r.user(ctx, c); err != nil {
		return "", err
	}
	if err := r.refuseSystemdMode(ctx, host, c); err != nil {
		return "", err
	}
	if err := r.adaptCapabilities(ctx, host, c); err != nil {
		return "", err
	}
	if err := r.addMounts(ctx, host, f, c); err != nil {
		return "", err
	}
	r.protectTempDirs(host, c)
	name := fmt.Sprintf("%s_%s_%d", r.sandboxName(c.Pod), c.Container.Name, c.Attempt)
	made, err := dockerhost.CreateContainer(ctx, r.engine, config, host, nil, name)
	if errdefs.IsConflict(err) {
		// An earlier process died between create and start.
		if err := r.freeName(ctx, name); err != nil {
			return "", err
		}
		made, err = dockerhost.CreateContainer(ctx, r.engine, config, host, nil, name)
	}
	if err != nil {
		return "", fmt.Errorf("create container %s: %w", c.Container.Name, err)
	}
	if readsLogs(container.Summary{Labels: config.Labels}) {
		r.catchUpLogs(ctx, c.Pod.Spec.NodeName)
	}
	if err := r.engine.ContainerStart(ctx, made.ID, container.StartOptions{}); err != nil {
		return idPrefix + made.ID, &kubelet.StartError{ID: idPrefix + made.ID, Err: fmt.Errorf("failed to start container %q: %w", made.ID, err)}
	}
	return idPrefix + made.ID, nil
}

func (r *Runtime) containerConfig(c kubelet.ContainerConfig) *container.Config {
	labels := r.podLabels(c.Pod, roleContainer)
	labels[labelContainer] = c.Container.Name
	labels[labelAttempt] = strconv.Itoa(c.Attempt)
	labels[labelSpecHash] = c.SpecHash
	labels[labelMessage] = messageFile(c)
	labels[labelNodePaths] = r.nodePathsLabel(c.Mounts)
	labels[labelMessageLog] = "" // overrides the label of an image that was committed from a pod
	if c.Container.TerminationMessagePolicy == corev1.TerminationMessageFallbackToLogsOnError {
		labels[labelMessageLog] = "true"
	}
	addStopLabels(labels, c)
	config := &container.Config{
		Image: c.Container.Image, Labels: labels, WorkingDir: c.Container.WorkingDir,
		Tty: c.Container.TTY, OpenStdin: c.Container.Stdin, StdinOnce: c.Container.StdinOnce,
		Entrypoint: strslice.StrSlice(c.Command), Cmd: strslice.StrSlice(c.Args),
		Healthcheck: &container.HealthConfig{Test: []string{"NONE"}}, // probes are the kubelet's
		StopTimeout: stopTimeout(c.Pod),
	}
	if l := c.Container.Lifecycle; l != nil && l.StopSignal != nil {
		config.StopSignal = string(*l.StopSignal)
	}
	for _, e := range c.Env {
		config.Env = append(config.Env, e.Name+"="+e.Value)
	}
	return config
}

// runAs returns runAsUser and runAsGroup. The container's override the pod's.
func runAs(c kubelet.ContainerConfig) (uid, gid *int64) {
	sc := podsupport.SecurityContext(&c.Pod.Spec, c.Container)
	return sc.RunAsUser, sc.RunAsGroup
}

// user returns Docker's user setting; "" leaves the image's. Docker cannot set only the group.
func (r *Runtime) user(ctx context.Context, c kubelet.ContainerConfig) (string, error) {
	switch uid, gid := runAs(c); {
	case uid != nil && gid != nil:
		return fmt.Sprintf("%d:%d", *uid, *gid), nil
	case uid != nil:
		return strconv.FormatInt(*uid, 10), nil
	case gid != nil:
		name, err := r.imageUser(ctx, c.Container.Image)
		return fmt.Sprintf("%s:%d", name, *gid), err
	}
	return "", nil
}

// containerHost joins the sandbox's namespaces and sets limits and security options.
func (f *features) containerHost(c kubelet.ContainerConfig, sandboxID string) *container.HostConfig {
	sandbox := "container:" + sandboxID
	host := &container.HostConfig{
		NetworkMode:   container.NetworkMode(sandbox),
		IpcMode:       container.IpcMode(sandbox),
		RestartPolicy: container.RestartPolicy{Name: container.RestartPolicyDisabled}, // restarts are the kubelet's
		LogConfig:     container.LogConfig{Type: "json-file", Config: map[string]string{"max-size": "10m", "max-file": "3"}},
		OomScoreAdj:   oomScore(c),
		Init:          new(false), // the command is process 1, whatever the engine's default
	}
	switch {
	case c.Target != "":
		host.PidMode = container.PidMode("container:" + engineID(c.Target))
	case c.Pod.Spec.HostPID:
		host.PidMode = "host"
	case sharesProcesses(c.Pod):
		host.PidMode = container.PidMode(sandbox)
	}
	host.Resources = f.enforceable(resources(c.Pod, c.Container))
	f.applySecurity(host, c)
	return host
}

// StopContainer sends the stop signal, waits grace, and kills. A repeated call sends no second signal.
func (r *Runtime) StopContainer(ctx context.Context, id string, grace time.Duration) error {
	if !r.podman.Load() { // during its own stop call, Podman refuses exec and does not follow logs
		seconds := int(grace.Round(time.Second) / time.Second)
		first, err := r.signals.Send(ctx, engineID(id), func(ctx context.Context) error {
			return r.engine.ContainerStop(ctx, engineID(id), container.StopOptions{Timeout: &seconds})
		})
		if err != nil && !errdefs.IsNotFound(err) {
			return fmt.Errorf("stop container %s: %w", id, err)
		}
		if first {
			return nil
		}
	}
	return dockerhost.StopContainer(ctx, r.engine, &r.signals, engineID(id), grace)
}

// RemoveContainer forgets an exited attempt and its log.
func (r *Runtime) RemoveContainer(ctx context.Context, id string) error {
	if err := r.forgetExit(ctx, engineID(id)); err != nil {
		return err
	}
	return r.remove(ctx, engineID(id))
}
