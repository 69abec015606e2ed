package kubeletapi

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Runtime measures the containers of a node.
type Runtime interface {
	// Version fails while the engine is unreachable.
	Version(ctx context.Context) (string, error)
	// NodeStats reads the counters now. With rates, it also sets NanoCores, which may take a second.
	NodeStats(ctx context.Context, node string, rates bool) (NodeStats, error)
}

// NodeStats is one reading of a node. All its times are the engine's, which pods use too, and not the cluster's.
type NodeStats struct {
	Time       time.Time
	Started    time.Time // when its oldest running container was created
	CPU        uint64    // in nanoseconds; it includes the containers that have exited
	NanoCores  uint64
	WorkingSet uint64
	Containers []ContainerStats
	Incomplete bool // some container could not be read
}

// ContainerStats is one reading of a running container or sandbox.
type ContainerStats struct {
	ID, Image, Node string
	Namespace, Pod  string
	PodUID          types.UID
	Name            string // empty for a sandbox
	Created, Time   time.Time

	CPU        CPU
	Memory     Memory
	Interfaces []Interface // of a sandbox
}

// CPU has a container's CPU time, in nanoseconds.
type CPU struct {
	Total, User, System uint64
	NanoCores           uint64

	// These are zero without a CPU limit.
	Periods, ThrottledPeriods, Throttled uint64
}

// Memory has a container's memory, in bytes.
type Memory struct {
	Usage, WorkingSet uint64
	RSS, Cache        *uint64 // nil if the engine does not report them
}

// Interface has the counters of a network interface.
type Interface struct {
	Name              string
	Receive, Transmit Traffic
}

// Traffic counts one direction.
type Traffic struct{ Bytes, Packets, Errors, Dropped uint64 }

// podStats is the sum of a pod's running containers. Unlike upstream's pods, it has no cgroup, so its CPU time falls
// when a container restarts. Prometheus treats that as the reset of a counter.
type podStats struct {
	ContainerStats
	containers []ContainerStats // without the sandbox
}

func (s NodeStats) pods() (pods []podStats) {
	for _, c := range s.Containers {
		i := slices.IndexFunc(pods, func(p podStats) bool { return p.PodUID == c.PodUID })
		if i < 0 {
			i = len(pods)
			pods = append(pods, podStats{ContainerStats: ContainerStats{
				Namespace: c.Namespace, Pod: c.Pod, PodUID: c.PodUID, Created: c.Created, Time: c.Time,
			}})
		}
		pods[i].add(c)
	}
	return pods
}

func (p *podStats) add(c ContainerStats) {
	p.CPU.Total += c.CPU.Total
	p.CPU.NanoCores += c.CPU.NanoCores
	p.Memory.Usage += c.Memory.Usage
	p.Memory.WorkingSet += c.Memory.WorkingSet
	if c.Name != "" {
		p.containers = append(p.containers, c)
		return
	}
	p.Created = c.Created
	p.Interfaces = c.Interfaces
}
