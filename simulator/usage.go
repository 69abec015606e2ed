package simulator

import (
	"context"
	"math"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/simulate"
	"kuberow/controllers/kubelet"
)

// CPU usage is the growth of a container's counter since a recent sample. Reports take the samples, so idle pods need
// no timer and reading the usage changes nothing.
const (
	usageWindow    = 15 * time.Second
	sampleInterval = 5 * time.Second
	samples        = 4

	// Annotations are capped, so that sums over a cluster cannot overflow.
	maxCores  = 1 << 12
	maxMemory = 1 << 44
)

type meter struct {
	times     [samples]time.Time // newest first
	heldUntil time.Time
}

type usageHistory struct {
	cpu  [samples]time.Duration // at meter.times
	held float64                // cores
}

func (r *Runtime) sampleUsage() {
	times := &r.meter.times
	now := r.kernel.Now()
	if now.Sub(times[0]) < sampleInterval {
		return
	}
	copy(times[1:], times[:])
	times[0] = now
	for _, c := range r.containers {
		if c.processes != nil {
			copy(c.usage.cpu[1:], c.usage.cpu[:])
			c.usage.cpu[0] = c.processes.Usage().CPU
		}
	}
}

// holdUsage keeps CPU usage from falling while a script skips time. Otherwise skipping a load generator would make the
// autoscaler scale its server down.
func (r *Runtime) holdUsage(until time.Time) {
	if r.kernel.Now().Before(r.meter.heldUntil) {
		return
	}
	for _, c := range r.containers {
		if c.processes != nil {
			c.usage.held, _ = c.cores()
		}
	}
	r.meter.heldUntil = until
}

func (c *container) cores() (cores float64, window time.Duration) {
	m := &c.pod.runtime.meter
	now := c.now()
	i := 0
	for i < samples-1 && now.Sub(m.times[i]) < usageWindow {
		i++
	}
	window = max(time.Second, min(now.Sub(m.times[i]), now.Sub(c.processes.Started)))
	cores = float64(c.processes.Usage().CPU-c.usage.cpu[i]) / float64(window)
	if now.Before(m.heldUntil) {
		cores = max(cores, c.usage.held)
	}
	return cores, window
}

// Usage returns modelled usage: CPU from statements and requests, and memory from the image and the scripts' data.
func (r *Runtime) Usage(_ context.Context, uids []types.UID) (all []kubelet.ContainerUsage, _ error) {
	for _, uid := range uids {
		r.withPod(uid, func(p *pod) {
			for c := range p.running {
				if c.processes != nil {
					all = append(all, c.currentUsage())
				}
			}
		})
	}
	return all, nil
}

func (c *container) currentUsage() kubelet.ContainerUsage {
	cores, window := c.cores()
	cores = c.adjust(cores, corev1.ResourceCPU, simulate.CPU)
	memory := c.adjust(float64(c.image.Memory+c.processes.Usage().Memory), corev1.ResourceMemory, simulate.Memory)
	return kubelet.ContainerUsage{
		Pod: c.pod.spec.UID, Container: c.Name, Window: min(window, usageWindow),
		NanoCores: int64(math.Round(min(cores, maxCores) * 1e9)), MemoryBytes: int64(min(memory, maxMemory)),
	}
}

// adjust replaces a modelled value with the annotation's, or caps it at the container's limit.
func (c *container) adjust(value float64, name corev1.ResourceName, annotation string) float64 {
	if text, ok := script(c.pod.spec, c.Name, annotation); ok {
		if annotated, err := simulate.ParseUsage(text); err == nil {
			return annotated
		}
	}
	if limit := c.spec().Resources.Limits[name]; limit.Sign() > 0 {
		return min(value, limit.AsApproximateFloat64())
	}
	return value
}
