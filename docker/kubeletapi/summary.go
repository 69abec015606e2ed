package kubeletapi

import (
	"net/http"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	statsapi "k8s.io/kubelet/pkg/apis/stats/v1alpha1"
)

// summary serves /stats/summary. The engine reports no file systems, so neither does this.
func (s *Server) summary(w http.ResponseWriter, r *http.Request, node string) error {
	stats, err := s.stats(r.Context(), node, true)
	if err != nil {
		return err
	}
	withoutNetwork, _ := strconv.ParseBool(r.URL.Query().Get("only_cpu_and_memory"))
	now := metav1.NewTime(stats.Time)
	summary := statsapi.Summary{
		Node: statsapi.NodeStats{
			NodeName: node, StartTime: metav1.NewTime(stats.Started),
			CPU:    &statsapi.CPUStats{Time: now, UsageNanoCores: &stats.NanoCores, UsageCoreNanoSeconds: &stats.CPU},
			Memory: &statsapi.MemoryStats{Time: now, WorkingSetBytes: &stats.WorkingSet},
		},
		Pods: []statsapi.PodStats{},
	}
	for _, pod := range stats.pods() {
		p := statsapi.PodStats{
			PodRef:    statsapi.PodReference{Namespace: pod.Namespace, Name: pod.Pod, UID: string(pod.PodUID)},
			StartTime: metav1.NewTime(pod.Created), CPU: pod.cpuStats(), Memory: pod.memoryStats(),
			Containers: []statsapi.ContainerStats{},
		}
		if !withoutNetwork {
			p.Network = pod.networkStats()
		}
		for _, c := range pod.containers {
			p.Containers = append(p.Containers, statsapi.ContainerStats{
				Name: c.Name, StartTime: metav1.NewTime(c.Created), CPU: c.cpuStats(), Memory: c.memoryStats(),
			})
		}
		summary.Pods = append(summary.Pods, p)
	}
	return writeJSON(w, summary)
}

func (c ContainerStats) cpuStats() *statsapi.CPUStats {
	return &statsapi.CPUStats{
		Time: metav1.NewTime(c.Time), UsageNanoCores: &c.CPU.NanoCores, UsageCoreNanoSeconds: &c.CPU.Total,
	}
}

func (c ContainerStats) memoryStats() *statsapi.MemoryStats {
	return &statsapi.MemoryStats{
		Time: metav1.NewTime(c.Time), UsageBytes: &c.Memory.Usage, WorkingSetBytes: &c.Memory.WorkingSet,
		RSSBytes: c.Memory.RSS,
	}
}

// networkStats returns nil for a hostNetwork pod.
func (c ContainerStats) networkStats() *statsapi.NetworkStats {
	if len(c.Interfaces) == 0 {
		return nil
	}
	network := &statsapi.NetworkStats{Time: metav1.NewTime(c.Time)}
	for _, i := range c.Interfaces {
		counters := statsapi.InterfaceStats{
			Name: i.Name, RxBytes: &i.Receive.Bytes, RxErrors: &i.Receive.Errors,
			TxBytes: &i.Transmit.Bytes, TxErrors: &i.Transmit.Errors,
		}
		network.Interfaces = append(network.Interfaces, counters)
		if i.Name == "eth0" {
			network.InterfaceStats = counters
		}
	}
	return network
}
