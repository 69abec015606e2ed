package kubeletapi

import (
	"net/http"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
)

// The names and labels in this file are those of the kubelet and of cAdvisor.

// samples is a Prometheus collector of values that have been read already.
type samples []prometheus.Metric

func (samples) Describe(chan<- *prometheus.Desc) {}

func (all samples) Collect(to chan<- prometheus.Metric) {
	for _, m := range all {
		to <- m
	}
}

// add adds a counter if the name ends in _total, and otherwise a gauge. at may be zero.
func (all *samples) add(name, help string, value float64, labels prometheus.Labels, at time.Time) {
	kind := prometheus.GaugeValue
	if strings.HasSuffix(name, "_total") {
		kind = prometheus.CounterValue
	}
	desc := prometheus.NewDesc(name, help, nil, labels)
	m, err := prometheus.NewConstMetric(desc, kind, value)
	if err != nil {
		m = prometheus.NewInvalidMetric(desc, err)
	}
	if !at.IsZero() {
		m = prometheus.NewMetricWithTimestamp(at, m)
	}
	*all = append(*all, m)
}

func (all samples) write(w http.ResponseWriter, r *http.Request) error {
	registry := prometheus.NewRegistry()
	if err := registry.Register(all); err != nil {
		return err
	}
	promhttp.HandlerFor(registry, promhttp.HandlerOpts{}).ServeHTTP(w, r)
	return nil
}

func seconds(nanoseconds uint64) float64 { return float64(nanoseconds) / 1e9 }

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}

const (
	cpuHelp        = "CPU time used, in seconds."
	workingSetHelp = "Memory in use, without the page cache that is reclaimed first, in bytes."
	startHelp      = "When the container was created, in seconds since 1970."
	errorHelp      = "1 if some container could not be read, and otherwise 0."
)

// ownMetrics serves /metrics.
func (s *Server) ownMetrics(w http.ResponseWriter, r *http.Request, node string) error {
	if _, err := s.Runtime.Version(r.Context()); err != nil { // the pods' statuses would be out of date
		return err
	}
	pods, err := s.Pods(r.Context(), node)
	if err != nil {
		return err
	}
	runningPods := 0
	containers := map[string]int{"running": 0, "exited": 0}
	for _, pod := range pods {
		before := containers["running"]
		countContainers(containers, pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses,
			pod.Status.EphemeralContainerStatuses)
		if containers["running"] > before || pod.Status.Phase == corev1.PodRunning {
			runningPods++
		}
	}
	var all samples
	var now time.Time
	major, rest, _ := strings.Cut(strings.TrimPrefix(s.Version, "v"), ".")
	minor, _, _ := strings.Cut(rest, ".")
	build := prometheus.Labels{"git_version": s.Version, "major": major, "minor": minor}
	all.add("kubernetes_build_info", "Always 1. The labels have the version.", 1, build, now)
	all.add("kubelet_node_name", "Always 1. The label has the name.", 1, prometheus.Labels{"node": node}, now)
	all.add("kubelet_running_pods", "Pods that are running.", float64(runningPods), nil, now)
	for state, count := range containers {
		labels := prometheus.Labels{"container_state": state}
		all.add("kubelet_running_containers", "Containers, by their state.", float64(count), labels, now)
	}
	return all.write(w, r)
}

func countContainers(byState map[string]int, lists ...[]corev1.ContainerStatus) {
	for _, list := range lists {
		for _, c := range list {
			if c.State.Running != nil {
				byState["running"]++
			} else if c.State.Terminated != nil {
				byState["exited"]++
			}
		}
	}
}

// resourceMetrics serves /metrics/resource, which metrics-server reads.
func (s *Server) resourceMetrics(w http.ResponseWriter, r *http.Request, node string) error {
	stats, err := s.stats(r.Context(), node, false)
	if err != nil {
		return err
	}
	var all samples
	usage := func(of string, cpu, workingSet uint64, labels prometheus.Labels, at time.Time) {
		all.add(of+"_cpu_usage_seconds_total", cpuHelp, seconds(cpu), labels, at)
		all.add(of+"_memory_working_set_bytes", workingSetHelp, float64(workingSet), labels, at)
	}
	usage("node", stats.CPU, stats.WorkingSet, nil, stats.Time)
	// These series have no label for the UID. A pod that was deleted by force may still run beside its replacement,
	// which comes first.
	seen := sets.New[string]()
	for _, pod := range stats.pods() {
		name := pod.Namespace + "/" + pod.Pod
		if seen.Has(name) {
			continue
		}
		seen.Insert(name)
		labels := prometheus.Labels{"namespace": pod.Namespace, "pod": pod.Pod}
		usage("pod", pod.CPU.Total, pod.Memory.WorkingSet, labels, pod.Time)
		for _, c := range pod.containers {
			labels["container"] = c.Name
			usage("container", c.CPU.Total, c.Memory.WorkingSet, labels, c.Time)
			all.add("container_start_time_seconds", startHelp, float64(c.Created.Unix()), labels, time.Time{})
		}
	}
	all.add("resource_scrape_error", errorHelp, oneIf(stats.Incomplete), nil, time.Time{})
	return all.write(w, r)
}

// probeMetrics serves /metrics/probes without samples, so that a chart that scrapes it has no failing target.
func (*Server) probeMetrics(w http.ResponseWriter, _ *http.Request, _ string) error {
	w.Header().Set("Content-Type", "text/plain; version=0.0.4")
	return nil
}

// cadvisorMetrics serves /metrics/cadvisor. As with containerd, a sandbox has an empty container label.
func (s *Server) cadvisorMetrics(w http.ResponseWriter, r *http.Request, node string) error {
	stats, err := s.stats(r.Context(), node, false)
	if err != nil {
		return err
	}
	var all samples
	for _, c := range stats.Containers {
		all.addContainer(c)
	}
	all.add("container_scrape_error", errorHelp, oneIf(stats.Incomplete), nil, time.Time{})
	return all.write(w, r)
}

func (all *samples) addContainer(c ContainerStats) {
	// add takes one more label, as a name and a value.
	add := func(name, help string, value float64, extra ...string) {
		labels := prometheus.Labels{
			"namespace": c.Namespace, "pod": c.Pod, "container": c.Name, "image": c.Image, "name": c.ID,
		}
		if extra != nil {
			labels[extra[0]] = extra[1]
		}
		all.add("container_"+name, help, value, labels, c.Time)
	}
	add("start_time_seconds", startHelp, float64(c.Created.Unix()))
	add("last_seen", "When the container was last read, in seconds since 1970.", float64(c.Time.Unix()))

	add("cpu_usage_seconds_total", cpuHelp, seconds(c.CPU.Total), "cpu", "total")
	add("cpu_user_seconds_total", "CPU time in user mode, in seconds.", seconds(c.CPU.User))
	add("cpu_system_seconds_total", "CPU time in the kernel, in seconds.", seconds(c.CPU.System))
	if c.CPU.Periods > 0 {
		add("cpu_cfs_periods_total", "Periods of the CPU limit in which it ran.", float64(c.CPU.Periods))
		add("cpu_cfs_throttled_periods_total", "Periods in which it was throttled.", float64(c.CPU.ThrottledPeriods))
		add("cpu_cfs_throttled_seconds_total", "Time for which it was throttled.", seconds(c.CPU.Throttled))
	}

	add("memory_usage_bytes", "Memory in use, with all of the page cache, in bytes.", float64(c.Memory.Usage))
	add("memory_working_set_bytes", workingSetHelp, float64(c.Memory.WorkingSet))
	if c.Memory.RSS != nil {
		add("memory_rss", "Anonymous memory, in bytes.", float64(*c.Memory.RSS))
	}
	if c.Memory.Cache != nil {
		add("memory_cache", "Page cache, in bytes.", float64(*c.Memory.Cache))
	}

	for _, i := range c.Interfaces {
		for direction, t := range map[string]Traffic{"receive": i.Receive, "transmit": i.Transmit} {
			counters := map[string]uint64{
				"bytes": t.Bytes, "packets": t.Packets, "errors": t.Errors, "packets_dropped": t.Dropped,
			}
			for name, count := range counters {
				add("network_"+direction+"_"+name+"_total", "A counter of the pod's network interface.", float64(count),
					"interface", i.Name)
			}
		}
	}
}
