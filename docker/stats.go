package docker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"kuberow/controllers/kubelet"
	"kuberow/controllers/podsupport"
)

// The engine reports cumulative CPU time, so a rate needs two readings. Nothing is read in the background: the first
// request for a container takes both, and later requests compare with the readings of earlier ones.
const (
	minWindow     = time.Second
	goodWindow    = 10 * time.Second // just below the autoscaler's period
	maxWindow     = 40 * time.Second
	readingReuse  = 2 * time.Second
	parallelStats = 64 // older engines take up to a second to respond
)

// reading is a container's counters at one time.
type reading struct {
	received    time.Time // by this machine's clock
	taken       time.Time // by the engine's clock
	cpu, memory uint64    // nanoseconds, bytes
}

// readings holds the recent readings of each container, oldest first.
type readings struct {
	mu   sync.Mutex
	byID map[string][]reading
}

// Usage implements kubelet.UsageReporter.
func (r *Runtime) Usage(ctx context.Context, pods []types.UID) ([]kubelet.ContainerUsage, error) {
	if gap, lacking := r.MissingAbilities().Find(podsupport.Metrics); lacking {
		return nil, errors.New(gap.Advice())
	}
	running, err := r.containers(ctx, container.ListOptions{Filters: r.mine("", labelRole+"="+roleContainer)})
	if err != nil {
		return nil, fmt.Errorf("list containers: %w", err)
	}
	r.readings.expire(time.Now())
	wanted := sets.New(pods...)
	slots := make(chan struct{}, parallelStats)
	usage := make([]kubelet.ContainerUsage, len(running))
	errs := make([]error, len(running))
	var all sync.WaitGroup
	for i, c := range running {
		if uid := types.UID(c.Labels[labelPodUID]); wanted.Has(uid) {
			slots <- struct{}{}
			all.Go(func() {
				defer func() { <-slots }()
				usage[i], errs[i] = r.measure(ctx, c.ID)
				usage[i].Pod = uid
				usage[i].Container = c.Labels[labelContainer]
			})
		}
	}
	all.Wait()
	usage = slices.DeleteFunc(usage, func(u kubelet.ContainerUsage) bool { return u.Window == 0 })
	if len(usage) > 0 { // one failed container must not hide the others
		return usage, nil
	}
	return nil, errors.Join(errs...)
}

// measure returns a container's usage, or the zero value if it has exited.
func (r *Runtime) measure(ctx context.Context, id string) (kubelet.ContainerUsage, error) {
	if usage, ok := r.readings.usage(id, time.Now()); ok {
		return usage, nil
	}
	for {
		next, err := r.readStats(ctx, id)
		if err != nil || next.cpu == 0 {
			return kubelet.ContainerUsage{}, err
		}
		r.readings.add(id, next)
		if usage, ok := r.readings.usage(id, next.received); ok {
			return usage, nil
		}
		select {
		case <-ctx.Done():
			return kubelet.ContainerUsage{}, ctx.Err()
		case <-time.After(minWindow):
		}
	}
}

// readStats returns zero counters for a container that has exited, or if the engine has no cgroups.
func (r *Runtime) readStats(ctx context.Context, id string) (reading, error) {
	stats, err := r.engineStats(ctx, id)
	return reading{time.Now(), stats.Read, stats.CPUStats.CPUUsage.TotalUsage, workingSet(stats.MemoryStats)}, err
}

func (r *Runtime) engineStats(ctx context.Context, id string) (stats container.StatsResponse, err error) {
	resp, err := r.engine.ContainerStatsOneShot(ctx, id)
	if cerrdefs.IsNotFound(err) {
		return stats, nil
	}
	if err != nil {
		return stats, fmt.Errorf("get statistics of container %.12s: %w", id, err)
	}
	defer func() { _ = resp.Body.Close() }()
	if err := json.NewDecoder(resp.Body).Decode(&stats); err != nil {
		return container.StatsResponse{}, fmt.Errorf("read statistics of container %.12s: %w", id, err)
	}
	return stats, nil
}

// workingSet is the memory in use, less the page cache that the kernel would reclaim first.
func workingSet(m container.MemoryStats) uint64 {
	inactive, cgroupV1 := m.Stats["total_inactive_file"]
	if !cgroupV1 {
		inactive = m.Stats["inactive_file"]
	}
	return m.Usage - min(inactive, m.Usage)
}

func (h *readings) add(id string, next reading) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.byID == nil {
		h.byID = map[string][]reading{}
	}
	// Drop what is too old, and what precedes a reset of the counter.
	list := append(slices.DeleteFunc(h.byID[id], func(old reading) bool {
		return next.received.Sub(old.received) > maxWindow || old.cpu > next.cpu || old.taken.After(next.taken)
	}), next)
	for len(list) > 2 && next.taken.Sub(list[1].taken) >= goodWindow {
		list = list[1:]
	}
	h.byID[id] = list
}

// usage compares the oldest and the newest reading. It returns false if another reading is needed.
func (h *readings) usage(id string, now time.Time) (kubelet.ContainerUsage, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	list := h.byID[id]
	if len(list) == 0 {
		return kubelet.ContainerUsage{}, false
	}
	first := list[0]
	last := list[len(list)-1]
	window := last.taken.Sub(first.taken)
	if window < minWindow || now.Sub(last.received) > readingReuse {
		return kubelet.ContainerUsage{}, false
	}
	rate := float64(last.cpu-first.cpu) / window.Seconds()
	return kubelet.ContainerUsage{NanoCores: int64(rate), MemoryBytes: int64(last.memory), Window: window}, true
}

// expire forgets the containers that have not been read recently.
func (h *readings) expire(now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	maps.DeleteFunc(h.byID, func(_ string, list []reading) bool {
		return now.Sub(list[len(list)-1].received) > maxWindow
	})
}
