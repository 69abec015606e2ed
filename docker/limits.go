package docker

import (
	"context"
	"fmt"

	"github.com/docker/docker/api/types/container"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"kuberow/controllers/kubelet"
	"kuberow/controllers/podsupport"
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

// enforceable omits the settings of missing cgroup controllers, with which Podman would not start the container.
func (f *features) enforceable(r container.Resources) container.Resources {
	if !f.memoryLimits {
		r.Memory = 0
		r.MemorySwap = 0
	}
	if !f.cpuLimits {
		r.CPUShares = 0
		r.CPUPeriod = 0
		r.CPUQuota = 0
	}
	return r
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

// ResizeContainer changes the cgroup of a running container.
func (r *Runtime) ResizeContainer(ctx context.Context, id string, pod *corev1.Pod, c *corev1.Container) error {
	f, err := r.features(ctx)
	if err != nil {
		return err
	}
	if gap, lacking := f.gaps().Find(podsupport.MemoryLimits); lacking && !f.cpuLimits {
		return fmt.Errorf("resize container %q: %s", c.Name, gap.Advice())
	}
	update := container.UpdateConfig{Resources: f.enforceable(resources(pod, c))}
	err = r.checkMemoryLimit(ctx, engineID(id), uint64(update.Memory))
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
