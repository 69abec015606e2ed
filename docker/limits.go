package docker

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/strslice"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"kuberow/controllers/kubelet"
)

// The kernel's CPU accounting, in the kubelet's figures.
const (
	cpuPeriod    = 100_000 // microseconds
	minQuota     = 1_000
	minShares    = 2
	maxShares    = 1 << 18
	sharesPerCPU = 1024
	milliPerCPU  = 1000
)

// minMemory is the smallest limit that Docker accepts.
const minMemory = 6 << 20

// resources maps requests and limits to cgroup settings.
func resources(pod *corev1.Pod, c *corev1.Container) container.Resources {
	request, asked := c.Resources.Requests[corev1.ResourceCPU]
	if !asked {
		request = c.Resources.Limits[corev1.ResourceCPU]
	}
	out := container.Resources{CPUShares: min(max(minShares, request.MilliValue()*sharesPerCPU/milliPerCPU), maxShares)}
	if limit := limitOf(pod, c, corev1.ResourceCPU); !limit.IsZero() {
		out.CPUPeriod = cpuPeriod
		out.CPUQuota = max(minQuota, limit.MilliValue()*cpuPeriod/milliPerCPU)
	}
	if limit := limitOf(pod, c, corev1.ResourceMemory); !limit.IsZero() {
		out.Memory = max(minMemory, limit.Value())
		out.MemorySwap = out.Memory // no swap beyond the limit
	}
	return out
}

// limitOf returns the container's limit, or else the pod's.
func limitOf(pod *corev1.Pod, c *corev1.Container, name corev1.ResourceName) resource.Quantity {
	limit := c.Resources.Limits[name]
	if limit.IsZero() && pod.Spec.Resources != nil {
		return pod.Spec.Resources.Limits[name]
	}
	return limit
}

// oomScore is who dies first when memory is short: best effort, then burstable.
// Real Kubernetes protects guaranteed pods more than the host's own processes
// (-997); on somebody's workstation, and where the engine itself may not, they
// are like any other process.
func oomScore(c kubelet.ContainerConfig) int {
	switch c.Pod.Status.QOSClass {
	case corev1.PodQOSGuaranteed:
		return 0
	case corev1.PodQOSBurstable:
		share := 1000 * c.Container.Resources.Requests.Memory().Value() / max(c.NodeMemory, 1)
		return int(min(max(3, 1000-share), 999)) // strictly between the other classes
	default:
		return 1000
	}
}

// rights maps the security contexts.
func rights(host *container.HostConfig, c kubelet.ContainerConfig) {
	if sc := c.Pod.Spec.SecurityContext; sc != nil {
		for _, g := range sc.SupplementalGroups {
			host.GroupAdd = append(host.GroupAdd, strconv.FormatInt(g, 10))
		}
		if sc.FSGroup != nil {
			host.GroupAdd = append(host.GroupAdd, strconv.FormatInt(*sc.FSGroup, 10))
		}
	}
	if p := seccompProfile(c); p != nil && p.Type == corev1.SeccompProfileTypeUnconfined {
		host.SecurityOpt = append(host.SecurityOpt, "seccomp=unconfined")
	}
	sc := c.Container.SecurityContext
	if sc == nil {
		return
	}
	host.Privileged = sc.Privileged != nil && *sc.Privileged
	host.ReadonlyRootfs = sc.ReadOnlyRootFilesystem != nil && *sc.ReadOnlyRootFilesystem
	if sc.AllowPrivilegeEscalation != nil && !*sc.AllowPrivilegeEscalation {
		host.SecurityOpt = append(host.SecurityOpt, "no-new-privileges")
	}
	if sc.Capabilities != nil {
		host.CapAdd, host.CapDrop = capabilities(sc.Capabilities.Add), capabilities(sc.Capabilities.Drop)
	}
}

// seccompProfile returns the container's profile, or else the pod's. Without one, the engine's default applies.
func seccompProfile(c kubelet.ContainerConfig) *corev1.SeccompProfile {
	if sc := c.Container.SecurityContext; sc != nil && sc.SeccompProfile != nil {
		return sc.SeccompProfile
	}
	if sc := c.Pod.Spec.SecurityContext; sc != nil {
		return sc.SeccompProfile
	}
	return nil
}

func capabilities(in []corev1.Capability) strslice.StrSlice {
	var out strslice.StrSlice
	for _, c := range in {
		out = append(out, strings.TrimPrefix(string(c), "CAP_"))
	}
	return out
}

// ResizeContainer changes the cgroup of a running container.
func (r *Runtime) ResizeContainer(ctx context.Context, id string, pod *corev1.Pod, c *corev1.Container) error {
	update := container.UpdateConfig{Resources: resources(pod, c)}
	err := r.checkMemoryLimit(ctx, engineID(id), uint64(update.Memory))
	if err == nil {
		_, err = r.engine.ContainerUpdate(ctx, engineID(id), update)
	}
	if err != nil {
		return fmt.Errorf("resize container %q: %w", c.Name, err)
	}
	return nil
}

// checkMemoryLimit rejects a limit below the current usage, which under cgroup v2 would kill the container.
func (r *Runtime) checkMemoryLimit(ctx context.Context, id string, limit uint64) error {
	if limit == 0 {
		return nil
	}
	now, err := r.readStats(ctx, id)
	if err == nil && now.memory > limit {
		err = fmt.Errorf("attempting to set memory limit (%d) below current usage (%d)", limit, now.memory)
	}
	return err
}
