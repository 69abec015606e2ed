//go:build linux

package releasebench

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kuberow/test/e2e"
	"kuberow/walkthrough/classroom/play/typist"
)

// BenchmarkPrompts measures how long students wait for a prompt when pods are refused.
func BenchmarkPrompts(b *testing.B) {
	reportRatios(b, func(b *testing.B, binary string) map[string]time.Duration {
		times := map[string]time.Duration{}
		lesson := openExercise(b, binary, "lesson", "1")
		lesson.run("kubectl create quota none --hard=pods=0")
		times["refused-pod"] = lesson.run("kubectl create deployment refused --image=nginx")
		lesson.leave()

		began := time.Now()
		exam := openExercise(b, binary, "lab", "start", "ckad", "--student", "ada")
		times["exam-start"] = time.Since(began)
		exam.leave()
		return times
	})
}

// BenchmarkIdleExercises measures the CPU time of an idle minute.
func BenchmarkIdleExercises(b *testing.B) {
	reportRatios(b, func(b *testing.B, binary string) map[string]time.Duration {
		exercises := map[string]exercise{
			"lesson-cpu": openExercise(b, binary, "lesson", "1"),
			"drill-cpu":  openExercise(b, binary, "drill", "1"),
		}
		time.Sleep(15 * time.Second) // for the work that follows a start
		times := map[string]time.Duration{}
		for name, e := range exercises {
			times[name] = -cpuTime(b, e.pid)
		}
		time.Sleep(time.Minute)
		for name, e := range exercises {
			times[name] += cpuTime(b, e.pid)
			e.leave()
		}
		return times
	})
}

// BenchmarkNewCluster measures the first commands. It needs sqlite3.
func BenchmarkNewCluster(b *testing.B) {
	reportRatios(b, func(b *testing.B, binary string) map[string]time.Duration {
		home := b.TempDir()
		run := func(program string, args ...string) string { return mustRun(b, inHome(home, program, args...)) }
		server := e2e.Serve(b, inHome(home, binary, "serve", "--secure-port=0", "--container-runtime=simulated"))
		defer server.Kill()
		time.Sleep(3 * time.Second)
		times := map[string]time.Duration{"start-cpu": cpuTime(b, server.PID())}

		pod := `{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "web"},
			"spec": {"containers": [{"name": "web", "image": "nginx"}]}}`
		e2e.Must(b, os.WriteFile(filepath.Join(home, "pod.json"), []byte(pod), 0o600))
		run(binary, "kubectl", "apply", "-f", "pod.json")
		times["apply-cpu"] = cpuTime(b, server.PID()) - times["start-cpu"]

		for i := range 10 {
			began := time.Now()
			run(binary, "kubectl", "get", "pods")
			times["get-pods"] += time.Since(began)

			time.Sleep(rand.N(200 * time.Millisecond)) // so that the write has no fixed place between two polls
			sqlite := func(query string) string {
				return run("sqlite3", "-cmd", ".timeout 5000", ".kuberow/cluster.db", query)
			}
			sqlite(fmt.Sprintf(`INSERT INTO proposal(key, value) VALUES ('/registry/configmaps/default/c%d', '{}')`, i))
			began = time.Now()
			for !strings.HasPrefix(sqlite(fmt.Sprintf(`SELECT count(*) FROM live WHERE key LIKE '%%/c%d'`, i)), "1") {
				if time.Since(began) > time.Minute {
					b.Fatal("the proposal had no effect")
				}
			}
			times["sql-write"] += time.Since(began)
		}
		return times
	})
}

func inHome(home, program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Dir = home
	cmd.Env = []string{"HOME=" + home, "PATH=/usr/bin:/bin", "TMPDIR=" + os.TempDir(), "SHELL=/bin/sh", "PAGER=cat"}
	return cmd
}

func mustRun(b *testing.B, cmd *exec.Cmd) string {
	out, err := cmd.CombinedOutput()
	if err != nil {
		b.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return string(out)
}

type exercise struct {
	*typist.Typist
	pid int
}

// openExercise returns at the first prompt.
func openExercise(b *testing.B, binary string, args ...string) exercise {
	cmd := inHome(b.TempDir(), binary, args...)
	terminal := typist.Sit(b, cmd)
	if args[0] == "lesson" {
		terminal.Until("Your guess: ")
		terminal.Type("")
	}
	terminal.Until(" $ ")
	return exercise{terminal, cmd.Process.Pid}
}

func (e exercise) run(line string) time.Duration {
	began := time.Now()
	e.Type(line)
	e.Until(" $ ")
	return time.Since(began)
}

func (e exercise) leave() {
	e.Type("exit")
	e.End()
}

// cpuTime adds up the scheduler's counts for the threads of a process. They are finer than clock ticks.
func cpuTime(b *testing.B, pid int) (total time.Duration) {
	threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid))
	e2e.Must(b, err)
	for _, thread := range threads {
		text, err := os.ReadFile(thread)
		e2e.Must(b, err)
		var ran time.Duration
		_, err = fmt.Sscan(string(text), &ran)
		e2e.Must(b, err)
		total += ran
	}
	return total
}
