package docker

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/docker/errdefs"
	"github.com/docker/go-connections/nat"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/component-helpers/node/util/sysctl"

	"kuberow/controllers/kubelet"
	"kuberow/docker/dockerhost"
)

// RunSandbox makes the pod's volumes and its sandbox container, and starts it.
func (r *Runtime) RunSandbox(ctx context.Context, pod *corev1.Pod) (kubelet.Sandbox, error) {
	if found, there, err := r.Sandbox(ctx, pod.UID); err != nil {
		return kubelet.Sandbox{}, err
	} else if there && found.Ready {
		return found, r.setUpNetwork(ctx, pod, found.ID)
	} else if there && found.ID != "" {
		if err := r.removeDeadSandbox(ctx, found); err != nil {
			return kubelet.Sandbox{}, err
		}
	}
	if err := r.ensureNetwork(ctx); err != nil {
		return kubelet.Sandbox{}, err
	}
	id, err := r.startSandbox(ctx, pod)
	if err != nil {
		return kubelet.Sandbox{}, err
	}
	if err := r.setUpNetwork(ctx, pod, id); err != nil {
		// No container may start without the rules. The stopped sandbox lets the kubelet find the volumes.
		return kubelet.Sandbox{}, errors.Join(err, r.kill(context.WithoutCancel(ctx), id))
	}
	found, _, err := r.Sandbox(ctx, pod.UID)
	return found, err
}

func (r *Runtime) startSandbox(ctx context.Context, pod *corev1.Pod) (string, error) {
	if len(r.enginePortsOf(pod)) > 0 {
		r.ports.mu.Lock()
		defer r.ports.mu.Unlock()
		defer r.ports.synced.Store(false)
	}
	for attempts := 3; ; attempts-- { // the agent or a forwarder may take the pod's address first
		id, err := r.createSandbox(ctx, pod)
		if err != nil {
			return "", fmt.Errorf("create the sandbox of pod %s/%s: %w", pod.Namespace, pod.Name, err)
		}
		err = r.engine.ContainerStart(ctx, id, container.StartOptions{})
		if err == nil {
			return id, nil
		}
		if !isAddressTaken(err) || attempts == 1 || r.remove(ctx, id) != nil {
			return "", fmt.Errorf("start the sandbox of pod %s/%s: %w", pod.Namespace, pod.Name, err)
		}
	}
}

func (r *Runtime) createSandbox(ctx context.Context, pod *corev1.Pod) (id string, err error) {
	engine, err := r.features(ctx)
	if err != nil {
		return "", err
	}
	host, join := r.sandboxHost(engine, pod)
	config := &container.Config{Labels: r.podLabels(pod, roleSandbox), ExposedPorts: nat.PortSet{}}
	if sharesProcesses(pod) { // the pod's processes die with the sandbox
		config.StopTimeout = stopTimeout(pod)
	} else { // pause ignores SIGTERM, which would delay the engine's shutdown by 10 seconds
		config.StopSignal = "SIGKILL"
	}
	if !pod.Spec.HostNetwork {
		if config.Hostname, err = r.kernelHostname(pod); err != nil {
			return "", err
		}
		addr, err := r.nextPodAddress(ctx)
		if err != nil {
			return "", err
		}
		if addr.IsValid() {
			join.EndpointsConfig[r.NetworkName()].IPAMConfig = &network.EndpointIPAMConfig{IPv4Address: addr.String()}
		}
	} else if r.Nodes.Separate() {
		if err := r.joinNode(pod.Spec.NodeName, config, host); err != nil {
			return "", err
		}
	}
	if err := r.publishFree(ctx, r.enginePortsOf(pod), config, host); err != nil {
		return "", err
	}
	if config.Image, err = r.ensurePause(ctx); err != nil {
		return "", err
	}
	// The kubelet finds volumes only through their sandbox, so deleting the pod must not interrupt these two steps.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	if host.Mounts, err = r.ensureVolumes(ctx, pod); err != nil {
		return "", err
	}
	created, err := dockerhost.CreateContainer(ctx, r.engine, config, host, join, r.sandboxName(pod))
	return created.ID, err
}

func sharesProcesses(pod *corev1.Pod) bool {
	return pod.Spec.ShareProcessNamespace != nil && *pod.Spec.ShareProcessNamespace
}

// findSandbox searches by label, because earlier releases named sandboxes differently.
func (r *Runtime) findSandbox(ctx context.Context, uid types.UID) (container.Summary, error) {
	options := container.ListOptions{All: true, Filters: r.mine(uid, labelRole+"="+roleSandbox)}
	found, err := r.containers(ctx, options)
	if err != nil {
		return container.Summary{}, fmt.Errorf("find the sandbox of pod %s: %w", uid, err)
	}
	if len(found) == 0 {
		return container.Summary{}, fmt.Errorf("pod %s has no sandbox", uid)
	}
	return found[0], nil
}

const firstUnprivilegedPort = "net.ipv4.ip_unprivileged_port_start"

// sandboxHost holds the pod's namespaces and kernel parameters.
func (r *Runtime) sandboxHost(engine *features, pod *corev1.Pod) (*container.HostConfig, *network.NetworkingConfig) {
	host := &container.HostConfig{
		RestartPolicy: container.RestartPolicy{Name: container.RestartPolicyDisabled},
		Sysctls:       map[string]string{},
		PortBindings:  nat.PortMap{},
		Init:          new(false),
	}
	if pod.Spec.HostPID {
		host.PidMode = "host"
	}
	host.IpcMode = "shareable"
	if pod.Spec.HostIPC {
		host.IpcMode = "host"
	}
	if sc := pod.Spec.SecurityContext; sc != nil {
		for _, s := range sc.Sysctls {
			host.Sysctls[sysctl.NormalizeName(s.Name)] = s.Value // Podman rejects slashes
		}
		host.SecurityOpt = engine.labelOptions(sc.SELinuxOptions)
	}
	if pod.Spec.HostNetwork {
		host.NetworkMode = "host"
		return host, nil
	}
	host.NetworkMode = container.NetworkMode(r.NetworkName())
	if _, set := host.Sysctls[firstUnprivilegedPort]; engine.podman && !set {
		host.Sysctls[firstUnprivilegedPort] = "0" // the default of Docker and containerd
	}
	endpoint := &network.EndpointSettings{}
	if engine.endpointSysctls {
		moveInterfaceSysctls(host.Sysctls, endpoint)
	}
	endpoints := map[string]*network.EndpointSettings{r.NetworkName(): endpoint}
	return host, &network.NetworkingConfig{EndpointsConfig: endpoints}
}

// moveInterfaceSysctls makes the sysctls of eth0 options of its endpoint. Docker 28 rejects them in a HostConfig.
func moveInterfaceSysctls(sysctls map[string]string, endpoint *network.EndpointSettings) {
	var moved []string
	for _, name := range slices.Sorted(maps.Keys(sysctls)) {
		parts := strings.FieldsFunc(name, func(c rune) bool { return c == '.' || c == '/' })
		if len(parts) == 5 && parts[0] == "net" && parts[3] == "eth0" {
			parts[3] = "IFNAME"
			moved = append(moved, strings.Join(parts, ".")+"="+sysctls[name])
			delete(sysctls, name)
		}
	}
	if moved != nil {
		endpoint.DriverOpts = map[string]string{"com.docker.network.endpoint.sysctls": strings.Join(moved, ",")}
	}
}

// StopSandbox stops what runs in it, within the grace period, then kills it. Volumes and exited containers stay.
func (r *Runtime) StopSandbox(ctx context.Context, uid types.UID) error {
	defer r.ports.synced.Store(false)
	if _, err := r.stopApplications(ctx, r.mine(uid), ""); err != nil {
		return err
	}
	found, there, err := r.Sandbox(ctx, uid)
	if err != nil || !there {
		return err
	}
	r.forgetNetwork(ctx, uid)
	if found.Ready {
		return r.kill(ctx, found.ID)
	}
	return nil
}

// RemoveSandbox removes all containers of the pod and its volumes.
func (r *Runtime) RemoveSandbox(ctx context.Context, uid types.UID) error {
	defer r.ports.synced.Store(false)
	all, err := r.stopApplications(ctx, r.mine(uid), r.volumeName(uid, ""))
	if err != nil {
		return fmt.Errorf("stop the containers of pod %s: %w", uid, err)
	}
	for id := range r.recordedExits(uid) {
		if err := r.RemoveContainer(ctx, id); err != nil {
			return err
		}
	}
	// The sandbox goes last: until then a failure in the middle finds the rest again.
	for _, role := range []string{roleContainer, roleSandbox} {
		for _, c := range all {
			if c.Labels[labelRole] == role {
				if err := r.remove(ctx, c.ID); err != nil {
					return err
				}
			}
		}
	}
	r.forgetNetwork(ctx, uid)
	return r.removeVolumes(ctx, uid)
}

func (r *Runtime) kill(ctx context.Context, id string) error {
	err := r.engine.ContainerKill(ctx, id, "SIGKILL")
	if err == nil || errdefs.IsNotFound(err) || errdefs.IsConflict(err) {
		return nil // it had ended already
	}
	return fmt.Errorf("kill container %s: %w", id, err)
}

func (r *Runtime) remove(ctx context.Context, id string) error {
	r.logs.awaitCopy(ctx, id)
	r.messages.Delete(id)
	r.imageIDs.Delete(id)
	r.failing.Delete(id)
	r.signals.Forget(id)
	return dockerhost.RemoveContainer(ctx, r.engine, id)
}

// sandboxName is what docker ps shows. The UID distinguishes successive pods of the same name.
func (r *Runtime) sandboxName(pod *corev1.Pod) string {
	return fmt.Sprintf("%s_%s_%.63s_%.8s", r.NetworkName(), pod.Namespace, pod.Name, pod.UID)
}

func (r *Runtime) podLabels(pod *corev1.Pod, role string) map[string]string {
	return map[string]string{
		LabelCluster: r.Cluster, labelRole: role, labelPodUID: string(pod.UID),
		labelNamespace: pod.Namespace, labelPod: pod.Name, labelNode: pod.Spec.NodeName,
	}
}
