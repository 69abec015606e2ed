package servers

import (
	"strconv"
	"strings"
	"time"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/options"
)

var (
	byteUnits = map[string]int64{
		"": 1, "b": 1, "k": 1 << 10, "m": 1 << 20, "g": 1 << 30, "ki": 1 << 10, "mi": 1 << 20, "gi": 1 << 30,
	}
	secondUnits = map[string]int64{"": 1, "s": 1, "m": 60, "h": 3600, "d": 86400}
)

const (
	maxStressBytes   = 1 << 40
	maxStressSeconds = 1 << 30
)

// Stress is the load generator stress. It adds to the container's modelled usage, and consumes nothing.
func Stress(p *kernel.Process) int {
	o := options.Parse(p, p.Args[1:], "c|cpu= m|vm= vm-bytes= vm-hang= vm-keep t|timeout= q|quiet v|verbose")
	requireNoArguments(p, o.Operands)
	cpu := o.Int("c", 0)
	vm := o.Int("m", 0)
	size := quantity(p, o.String("vm-bytes", "256M"), byteUnits, maxStressBytes)
	seconds := quantity(p, o.String("t", "0"), secondUnits, maxStressSeconds)
	if cpu+vm == 0 {
		p.Printf("Usage: stress [--cpu N] [--vm N] [--vm-bytes B] [--vm-hang N] [--timeout N]\n")
		return 0
	}
	if !o.Has("q") {
		p.Printf("stress: info: [%d] dispatching hogs: %d cpu, 0 io, %d vm, 0 hdd\n", p.PID, cpu, vm)
	}
	p.Reserve(int64(vm) * size)
	if !o.Has("vm-hang") {
		cpu += vm
	}
	burn(p, cpu, time.Duration(seconds)*time.Second)
	if !o.Has("q") {
		p.Printf("stress: info: [%d] successful run completed in %ds\n", p.PID, seconds)
	}
	return 0
}

// GoStress is the load generator in the task Assign CPU Resources to Containers and Pods.
func GoStress(p *kernel.Process) int {
	o := options.Parse(p, p.Args[1:], "cpus= mem-total= logtostderr")
	cores := o.Int("cpus", 0)
	total := o.String("mem-total", "0")
	logf(p, "Allocating %q memory, and spawning %d threads to consume CPU", total, cores)
	p.Reserve(quantity(p, total, byteUnits, maxStressBytes))
	burn(p, cores, 0)
	return 0
}

// burn keeps cores busy for d, or forever if d is zero.
func burn(p *kernel.Process, cores int, d time.Duration) {
	if d == 0 {
		d = kernel.Forever
	}
	if cores == 0 {
		p.Sleep(d)
		return
	}
	for start := p.Monotonic(); p.Monotonic().Sub(start) < d; p.Step(1) {
		p.Sleep(time.Second)
		p.Container.AddCPU(time.Duration(cores) * time.Second)
	}
}

// quantity parses a number with a unit, or exits.
func quantity(p *kernel.Process, s string, units map[string]int64, limit int64) int64 {
	suffix := strings.TrimLeft(s, "0123456789")
	n, err := strconv.ParseInt(strings.TrimSuffix(s, suffix), 10, 64)
	unit := units[strings.ToLower(suffix)]
	if err != nil || unit == 0 || n > limit/unit {
		p.Exit(p.Errorf("FAIL: [%d] invalid number: %s", p.PID, s))
	}
	return n * unit
}
