package datapath

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/test/e2e"
)

var podCount = flag.Int("pods", 50, "number of pods in BenchmarkAgentMemory")

func timed(f func()) float64 {
	start := time.Now()
	f()
	return time.Since(start).Seconds()
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

// BenchmarkPodStart alternates between "docker run -d" and the time from "kubectl run" to Ready.
func BenchmarkPodStart(b *testing.B) {
	c := newCluster(b)
	c.run(peer("default", "first", "web"))
	label := c.label()
	var bare, pod []float64
	for b.Loop() {
		bare = append(bare, timed(func() {
			c.check(exec.Command("docker", "run", "-d", "--label", label, peerImage).Run())
		}))
		pod = append(pod, timed(func() { c.runUntilReady(fmt.Sprint("pod-", len(pod))) }))
	}
	b.ReportMetric(1000*median(bare), "docker-ms")
	b.ReportMetric(1000*median(pod), "pod-ms")
	b.ReportMetric(median(pod)/median(bare), "pod/docker")
}

// BenchmarkAgainstRelease compares the time from "kubectl run" to Ready with KUBEROW_RELEASE's on the same engine, with
// and without separate nodes. The clusters take turns at going first, because each pod makes the engine a little slower.
func BenchmarkAgainstRelease(b *testing.B) {
	if os.Getenv("KUBEROW_RELEASE") == "" {
		b.Skip("KUBEROW_RELEASE is not set: run make bench-docker")
	}
	current := newClusterOf(b, e2e.Kuberow(b), []string{"--separate-nodes=false"})
	release := newClusterOf(b, os.Getenv("KUBEROW_RELEASE"), nil)
	separate := newClusterOf(b, current.binary, nil)
	order := []*cluster{current, release, separate}
	for _, c := range order {
		c.runUntilReady("first") // waits for the agent and the pause image
	}
	times := map[*cluster][]float64{}
	for b.Loop() {
		for _, c := range order {
			name := fmt.Sprint("pod-", len(times[c]))
			times[c] = append(times[c], timed(func() { c.runUntilReady(name) }))
		}
		slices.Reverse(order)
	}
	b.ReportMetric(1000*median(times[current]), "current-ms")
	b.ReportMetric(1000*median(times[release]), "release-ms")
	b.ReportMetric(median(times[current])/median(times[release]), "current/release")
	b.ReportMetric(median(times[separate])/median(times[release]), "separate/release")
}

func (c *cluster) runUntilReady(name string) {
	options := metav1.ListOptions{FieldSelector: "metadata.name=" + name}
	options.TimeoutSeconds = new(int64(patience.Seconds()))
	watch, err := c.api.CoreV1().Pods("default").Watch(c.Context(), options)
	c.check(err)
	defer watch.Stop()
	c.kubectl("run " + name + " --image " + peerImage)
	for event := range watch.ResultChan() {
		if pod, ok := event.Object.(*corev1.Pod); ok && ready(pod) {
			return
		}
	}
	c.Fatalf("pod %s did not become ready", name)
}

// BenchmarkDown times kuberow down for 30 pods that exit on their stop signal. The target is 15 seconds.
func BenchmarkDown(b *testing.B) {
	c := newCluster(b)
	var times []float64
	for b.Loop() {
		var pods []*corev1.Pod
		for i := range 30 {
			pod := peer("default", fmt.Sprintf("pod-%d-%d", len(times), i), "web")
			pod.Spec.RestartPolicy = corev1.RestartPolicyNever // so that it does not return in the next round
			pods = append(pods, pod)
		}
		c.run(pods...)
		c.kill()
		times = append(times, timed(func() {
			out, err := exec.Command(c.binary, "down", "--data-dir", c.dir).CombinedOutput()
			if err != nil || !strings.Contains(string(out), "and 27 more") || strings.Contains(string(out), "Killed") {
				b.Fatalf("want 30 pods to stop by themselves, got error %v:\n%s", err, out)
			}
		}))
		c.start()
	}
	b.ReportMetric(0, "ns/op") // it would include starting the pods
	b.ReportMetric(median(times), "down-s")
	b.ReportMetric(slices.Max(times), "slowest-s")
}

// BenchmarkThroughput alternates between sending to a pod's address and to its ClusterIP.
func BenchmarkThroughput(b *testing.B) {
	c := newCluster(b)
	client := peer("default", "client", "client")
	server := peer("default", "server", "web")
	service := c.expose("default", "web", "app", "web")
	c.run(client, server)
	c.expect(client, "tcp web:8", "^ok")
	rate := func(address string) float64 {
		return 256 / timed(func() {
			if outcome := c.connect(client, "tcp-256MiB "+address+" 1m")[0]; !strings.HasPrefix(outcome, "ok") {
				b.Fatal(outcome)
			}
		})
	}
	var direct, translated []float64
	for b.Loop() {
		direct = append(direct, rate(server.Status.PodIP+":80"))
		translated = append(translated, rate(service.Spec.ClusterIP+":8"))
	}
	b.ReportMetric(median(direct), "pod-MiB/s")
	b.ReportMetric(median(translated), "service-MiB/s")
	b.ReportMetric(median(translated)/median(direct), "service/pod")
}

// BenchmarkAgentMemory gives each pod a Service, a policy and a probe every second. It adds up the resident memory
// of the agent and its relay, which counts their shared executable twice.
func BenchmarkAgentMemory(b *testing.B) {
	c := newCluster(b)
	c.kubectl("create -f testdata/isolate.yaml")
	pods := []*corev1.Pod{peer("default", "observer", "observer")}
	for i := 1; i < *podCount; i++ {
		pods = append(pods, peer("default", fmt.Sprint("pod-", i), "isolated"))
		c.expose("default", pods[i].Name, "name", pods[i].Name)
	}
	c.run(pods...)
	var peak int
	for b.Loop() {
		c.settle(pods[0])
		top, err := c.engine.ContainerTop(b.Context(), c.agentID(), []string{"-eo", "pid,rss"})
		c.check(err)
		total := 0
		for _, process := range top.Processes {
			kibibytes, err := strconv.Atoi(process[1])
			c.check(err)
			total += kibibytes << 10
		}
		peak = max(peak, total)
	}
	b.ReportMetric(float64(peak)/1e6, "agent-MB")
}
