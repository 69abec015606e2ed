package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"

	"kuberow/controllers/podsupport"
	"kuberow/docker/dockerhost"
	"kuberow/docker/kubeletapi"
)

// A virtual node has no cgroup. Its usage is that of its pods, plus an equal share of the agent, which stands for the
// node's own daemons. Without that share, metrics-server would take an empty node for one that has failed.

// cpuCounter keeps a node's CPU time from falling when a container exits.
type cpuCounter struct {
	mu      sync.Mutex // held during a whole reading, so that an older one cannot overtake it
	running map[string]uint64
	exited  uint64
}

// update records the CPU time of the running containers, and returns the total. A zero means that it is unknown.
func (c *cpuCounter) update(running map[string]uint64) uint64 {
	for id, before := range c.running {
		if now, runs := running[id]; runs {
			running[id] = max(now, before)
		} else {
			c.exited += before
		}
	}
	c.running = running
	total := c.exited
	for _, cpu := range running {
		total += cpu
	}
	return total
}

// NodeStats implements kubeletapi.Runtime.
func (r *Runtime) NodeStats(ctx context.Context, node string, rates bool) (stats kubeletapi.NodeStats, err error) {
	if gap, lacking := r.MissingAbilities().Find(podsupport.Metrics); lacking {
		return stats, errors.New(gap.Advice())
	}
	stored, _ := r.nodeCPU.LoadOrStore(node, &cpuCounter{})
	counter := stored.(*cpuCounter)
	counter.mu.Lock()
	defer counter.mu.Unlock()
	running, err := r.containers(ctx, container.ListOptions{Filters: r.mine("")})
	if err != nil {
		return stats, fmt.Errorf("list containers: %w", err)
	}
	running = slices.DeleteFunc(running, func(c container.Summary) bool {
		return c.Labels[labelNode] != node && c.Labels[labelRole] != dockerhost.RoleAgent
	})
	r.readings.expire(time.Now())
	measured := make([]kubeletapi.ContainerStats, len(running))
	errs := make([]error, len(running))
	workqueue.ParallelizeUntil(ctx, parallelStats, len(running), func(i int) {
		measured[i], errs[i] = r.containerStats(ctx, running[i], rates)
	})
	cpu := map[string]uint64{}
	for _, c := range measured {
		share := uint64(1)
		if c.ID != "" && c.Node == "" {
			share = uint64(max(r.Nodes.Count, 1))
		}
		cpu[c.ID] = c.CPU.Total / share
		if c.CPU.Total == 0 { // it has exited, or could not be read
			continue
		}
		stats.Time = slices.MaxFunc([]time.Time{stats.Time, c.Time}, time.Time.Compare)
		if stats.Started.IsZero() || c.Created.Before(stats.Started) {
			stats.Started = c.Created
		}
		stats.WorkingSet += c.Memory.WorkingSet / share
		stats.NanoCores += c.CPU.NanoCores / share
		if c.PodUID != "" {
			stats.Containers = append(stats.Containers, c)
		}
	}
	failure := cmp.Or(ctx.Err(), errors.Join(errs...))
	if ctx.Err() != nil || stats.Time.IsZero() {
		return stats, cmp.Or(failure, errors.New("no container of this node is running"))
	}
	stats.CPU = counter.update(cpu)
	stats.Incomplete = failure != nil
	return stats, nil
}

func (r *Runtime) containerStats(
	ctx context.Context, c container.Summary, rates bool,
) (kubeletapi.ContainerStats, error) {
	out := kubeletapi.ContainerStats{
		ID: c.ID, Image: c.Image, Created: time.Unix(c.Created, 0), Node: c.Labels[labelNode],
		Namespace: c.Labels[labelNamespace], Pod: c.Labels[labelPod], PodUID: types.UID(c.Labels[labelPodUID]),
		Name: c.Labels[labelContainer],
	}
	if c.Image == c.ImageID { // the list drops the name once its tag has moved, which would start a new time series
		found, err := r.engine.ContainerInspect(ctx, c.ID)
		if cerrdefs.IsNotFound(err) {
			return out, nil
		}
		if err != nil {
			return out, fmt.Errorf("inspect container %s: %w", c.ID, err)
		}
		out.Image = found.Config.Image
	}
	if rates {
		usage, err := r.measure(ctx, c.ID)
		if err != nil {
			return out, err
		}
		out.CPU.NanoCores = uint64(usage.NanoCores)
	}
	stats, err := r.engineStats(ctx, c.ID)
	if err != nil {
		return out, err
	}
	cpu := stats.CPUStats
	out.Time = stats.Read
	out.CPU = kubeletapi.CPU{
		Total: cpu.CPUUsage.TotalUsage, User: cpu.CPUUsage.UsageInUsermode, System: cpu.CPUUsage.UsageInKernelmode,
		Periods: cpu.ThrottlingData.Periods, ThrottledPeriods: cpu.ThrottlingData.ThrottledPeriods,
		Throttled: cpu.ThrottlingData.ThrottledTime, NanoCores: out.CPU.NanoCores,
	}
	out.Memory = kubeletapi.Memory{
		Usage: stats.MemoryStats.Usage, WorkingSet: workingSet(stats.MemoryStats),
		RSS:   firstStat(stats.MemoryStats, "total_rss", "anon"),
		Cache: firstStat(stats.MemoryStats, "total_cache", "file"),
	}
	if c.Labels[labelRole] == roleSandbox && c.Labels[labelNodeStart] == "" { // the others share its interfaces
		out.Interfaces = interfaces(stats.Networks)
	}
	return out, nil
}

// firstStat returns a figure that cgroup v1 and v2 name differently, or nil if the engine does not report it.
func firstStat(m container.MemoryStats, names ...string) *uint64 {
	for _, name := range names {
		if value, found := m.Stats[name]; found {
			return &value
		}
	}
	return nil
}

func interfaces(networks map[string]container.NetworkStats) (all []kubeletapi.Interface) {
	for _, name := range slices.Sorted(maps.Keys(networks)) {
		n := networks[name]
		all = append(all, kubeletapi.Interface{
			Name:     name,
			Receive:  kubeletapi.Traffic{Bytes: n.RxBytes, Packets: n.RxPackets, Errors: n.RxErrors, Dropped: n.RxDropped},
			Transmit: kubeletapi.Traffic{Bytes: n.TxBytes, Packets: n.TxPackets, Errors: n.TxErrors, Dropped: n.TxDropped},
		})
	}
	return all
}
