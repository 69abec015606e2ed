package manifestgrade_test

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

var (
	gradingBinary = flag.String("grading-binary", "", "the kuberow for BenchmarkManifests; default: this test")
	pipingBinary  = flag.String("piping-binary", "", "the kuberow that it is compared with; default: this test")
)

// usage is that of a command and its descendants. The sizes are peaks, in KiB.
type usage struct{ cpuSeconds, own, largest float64 }

// BenchmarkManifests compares grading with piping the same work through lab start, and 300 submissions with 30.
func BenchmarkManifests(b *testing.B) {
	for b.Loop() {
		const runs = 5
		var piped float64
		for range runs {
			piped += pipeThroughStart(b) / runs
		}
		small := gradeCopies(b, 30)
		large := gradeCopies(b, 300)
		b.ReportMetric(piped, "piped-cpu-s")
		b.ReportMetric(small.cpuSeconds/30, "graded-cpu-s")
		b.ReportMetric(small.cpuSeconds/30/piped, "cpu-ratio")
		b.ReportMetric(large.own/small.own, "parent-memory-ratio")
		b.ReportMetric(large.largest/small.largest, "largest-process-ratio")
	}
}

func gradeCopies(b *testing.B, n int) usage {
	answers := map[string]string{}
	for i := range n {
		answers[fmt.Sprint("student-", i)] = shopAnswer(b)
	}
	cmd := labCommand(b, *gradingBinary, "grade", manifestLab, writeRepositories(b, answers))
	return measureCommand(b, cmd, fmt.Sprint(n, " scored the full"))
}

// pipeThroughStart returns the CPU time of the example's steps in an ordinary lab, with only the first criterion.
func pipeThroughStart(b *testing.B) float64 {
	l := mustOpen(b, queryLab)
	query, _, _ := strings.Cut(string(readAll(b, queryLab+"/grade.sql")), "UNION ALL")
	dir := b.TempDir()
	for name, text := range map[string]string{
		"task.md": "# Shop", "lab.yaml": "podSimulation: full", "setup.txt": string(readAll(b, queryLab+"/setup.txt")),
		"grade.sql": query, "app.yaml": shopAnswer(b),
	} {
		must(b, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	start := labCommand(b, *pipingBinary, "start", dir, "--student", "ada")
	start.Dir = b.TempDir()
	start.Stdin = strings.NewReader(strings.Join([]string{
		"kubectl apply -f " + filepath.Join(dir, "app.yaml"), "kuberow clock +1m",
		l.Steps[0].Run, l.Steps[1].Run, "kuberow clock +10s", l.Steps[2].Run, "kuberow lab submit", "exit\n",
	}, "\n"))
	grade := labCommand(b, *pipingBinary, "grade", dir, start.Dir, "--timeout", "2m")
	return measureCommand(b, start, "Open for business").cpuSeconds + measureCommand(b, grade, "3 of 3").cpuSeconds
}

func labCommand(b *testing.B, binary string, args ...string) *exec.Cmd {
	self, err := os.Executable()
	must(b, err)
	return exec.CommandContext(b.Context(), cmp.Or(binary, self), append([]string{"lab"}, args...)...)
}

func measureCommand(b *testing.B, cmd *exec.Cmd, want string) (u usage) {
	var out strings.Builder
	cmd.Stdout = &out
	cmd.Stderr = &out
	must(b, cmd.Start())
	exited := make(chan error)
	go func() { exited <- cmd.Wait() }()
	for {
		select {
		case <-time.After(100 * time.Millisecond): // rusage does not separate a process from its children
			status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid))
			_, peak, _ := strings.Cut(string(status), "VmHWM:")
			_, _ = fmt.Sscan(peak, &u.own)
		case err := <-exited:
			if err != nil || !strings.Contains(out.String(), want) {
				b.Fatalf("%s: %v\n%s", cmd, err, &out)
			}
			u.cpuSeconds = (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
			u.largest = float64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)
			return u
		}
	}
}
