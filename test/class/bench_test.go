//go:build linux

package class

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/docker/docker/api/types/container"

	"kuberow/docker/dockerhost"
)

var (
	students = flag.Int("students", 100, "number of students in BenchmarkClass")
	typing   = flag.Int("typing", 40, "how many of them run a command every 10 seconds")
	rounds   = flag.Int("rounds", 6, "how many commands each of those runs")
)

// timed returns the milliseconds until the terminal has printed a text, without the delay of polling.
func (s *student) timed(keys, until string) float64 {
	s.screen.reset()
	began := time.Now()
	s.press(keys)
	s.screen.await(until)
	return time.Since(began).Seconds() * 1000
}

func percentile(values []float64, p int) float64 {
	return slices.Sorted(slices.Values(values))[(len(values)-1)*p/100]
}

// BenchmarkClass joins students one after another to lesson 2, and lets some of them type. It needs a local engine.
func BenchmarkClass(b *testing.B) {
	h := newHubOn(b, image, "2", "--max-students", fmt.Sprint(*students), "--idle-timeout", "2h").start()
	var all []*student
	var joins, keys, commands []float64
	for i := range *students {
		began := time.Now()
		all = append(all, h.join(fmt.Sprint("Student ", i)))
		joins = append(joins, time.Since(began).Seconds()*1000)
	}
	const interval = 10 * time.Second
	idleCores := h.idleCores()
	joined := h.cpuSeconds()
	began := time.Now()
	var mu sync.Mutex
	var typists sync.WaitGroup
	for i, s := range all[:*typing] {
		typists.Go(func() {
			<-time.After(interval * time.Duration(i) / time.Duration(*typing))
			for round, tick := 0, time.Tick(interval); round < *rounds; round++ {
				var echoes []float64
				for _, key := range strings.Split("kubectl get pods", "") {
					echoes = append(echoes, s.timed(key, key))
					<-time.After(150 * time.Millisecond)
				}
				command := s.timed("\r", " $ ")
				if !strings.Contains(s.screen.String(), "Running") {
					b.Errorf("kubectl printed %s", &s.screen)
				}
				mu.Lock()
				keys = append(keys, echoes...)
				commands = append(commands, command)
				mu.Unlock()
				<-tick
			}
		})
	}
	typists.Wait()
	used := h.cpuSeconds() - joined
	elapsed := time.Since(began).Seconds()
	b.ReportMetric(used/elapsed, "container-cores")
	// Typists fall behind on a busy machine, so their share follows from the CPU time of one command.
	perCommand := (used - idleCores*elapsed) / float64(len(commands))
	perIdleStudent := idleCores / float64(*students)
	b.ReportMetric(1000*perIdleStudent, "idle-millicores/student")
	b.ReportMetric(1000*(perIdleStudent+perCommand/interval.Seconds()), "typing-millicores/student")
	b.ReportMetric(0, "ns/op")
	for name, values := range map[string][]float64{"join": joins, "key": keys, "kubectl": commands} {
		b.ReportMetric(percentile(values, 50), name+"-p50-ms")
		b.ReportMetric(percentile(values, 95), name+"-p95-ms")
	}
	memory := h.memory()
	b.ReportMetric(memory, "MiB")
	b.ReportMetric(memory/float64(*students), "MiB/student")
	load, _ := os.ReadFile("/proc/loadavg")
	b.Logf("load average: %s", load)
}

// idleCores returns the cores that the containers use while nobody types. The period includes the hub's saves.
func (h *hub) idleCores() float64 {
	before := h.cpuSeconds()
	began := time.Now()
	<-time.After(time.Minute)
	return (h.cpuSeconds() - before) / time.Since(began).Seconds()
}

// cpuSeconds adds up what the containers have used. Unlike a latency, it hardly depends on the machine's other load.
func (h *hub) cpuSeconds() (total float64) {
	engine, err := dockerhost.Connect(h.t.Context())
	check(h.t, err)
	defer func() { _ = engine.Close() }()
	for id := range strings.FieldsSeq(docker(h.t, "ps", "-q", "--filter", "label=kuberow.dev/class="+h.label())) {
		response, err := engine.ContainerStatsOneShot(h.t.Context(), id)
		check(h.t, err)
		var stats container.StatsResponse
		check(h.t, errors.Join(json.NewDecoder(response.Body).Decode(&stats), response.Body.Close()))
		total += float64(stats.CPUStats.CPUUsage.TotalUsage) / 1e9
	}
	return total
}

// memory adds up the proportional set sizes of the hub, the engine and the containers, and the files in the latter.
func (h *hub) memory() (mebibytes float64) {
	pss := regexp.MustCompile(`(?m)^Pss: +(\d+)`)
	ours := regexp.MustCompile(`^(/kuberow|/bin/sh\x00-i|\S*(dockerd|containerd))`)
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range processes {
		command, _ := os.ReadFile(dir + "/cmdline")
		if !ours.Match(command) && filepath.Base(dir) != strconv.Itoa(h.process.Process.Pid) {
			continue
		}
		maps, _ := os.ReadFile(dir + "/smaps_rollup")
		if found := pss.FindSubmatch(maps); found != nil {
			size, _ := strconv.ParseFloat(string(found[1]), 64)
			mebibytes += size / 1024
		}
		var home syscall.Statfs_t
		if strings.Contains(string(command), "workspace") && syscall.Statfs(dir+"/root/home/student", &home) == nil {
			mebibytes += float64(home.Blocks-home.Bfree) * float64(home.Bsize) / (1 << 20)
		}
	}
	return mebibytes
}
