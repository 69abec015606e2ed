package main

import (
	"bytes"
	"flag"
	"slices"
	"syscall"
	"testing"
	"time"
)

var (
	release = flag.String("release", "", "An earlier kuberow to compare with")
	only    = flag.String("only", "", "Faults to inject, for a quicker estimate than the full sweep")
)

type cost struct{ wall, cpu time.Duration }

// BenchmarkSweep reports two ratios of full sweeps. The targets are at most 1 for this kuberow to the release, and
// 1.2 for the deployed operator, which has a fixed port and leader election, to the same without them.
func BenchmarkSweep(b *testing.B) {
	const setChildSubreaper = 36 // killed processes become children of this one, so their CPU time counts
	if _, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, setChildSubreaper, 1, 0); errno != 0 {
		b.Fatal(errno)
	}
	const ownPort = "--webhook-port $KUBEROW_WEBHOOK_PORT"
	plain := slices.Concat(separate, []string{"--setup", "webhook.yaml", "--webhook-port", "0"})
	var released, current, inPod cost
	for b.Loop() {
		if *release != "" {
			released.add(b, "release", *release, ownPort, plain)
		}
		current.add(b, "current", kuberow(b), ownPort, plain)
		inPod.add(b, "deployed", kuberow(b), "", deployed)
	}
	if *release != "" {
		current.report(b, "current/release", released)
	}
	inPod.report(b, "deployed/current", current)
}

func (c *cost) add(b *testing.B, name, kuberow, operatorFlags string, flags []string) {
	if *only != "" {
		flags = slices.Concat(flags, []string{"--only", *only})
	}
	began := time.Now()
	before := childrenCPU(b)
	out, err := testCommand(b, kuberow, operatorFlags, flags).CombinedOutput()
	if err != nil {
		b.Fatalf("%s: %v\n%s", name, err, out)
	}
	wall := time.Since(began)
	cpu := childrenCPU(b) - before
	c.wall += wall
	c.cpu += cpu
	lines := bytes.Split(bytes.TrimSpace(out), []byte("\n"))
	b.Logf("%s: %s, with %.0f CPU-seconds and %d runs that were not confirmed",
		name, lines[len(lines)-1], cpu.Seconds(), bytes.Count(out, []byte("Not confirmed")))
}

func (c *cost) report(b *testing.B, name string, base cost) {
	b.ReportMetric(c.wall.Seconds()/base.wall.Seconds(), name+"-wall")
	b.ReportMetric(c.cpu.Seconds()/base.cpu.Seconds(), name+"-cpu")
}

// childrenCPU first collects the processes that have exited.
func childrenCPU(b *testing.B) time.Duration {
	for {
		if pid, _ := syscall.Wait4(-1, nil, syscall.WNOHANG, nil); pid <= 0 {
			break
		}
	}
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_CHILDREN, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
