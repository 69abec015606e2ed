package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"time"
)

// procField returns the value of a "name: value" line in a file of Linux's /proc, or "" if there is none.
func procField(file, name string) string {
	text, _ := os.ReadFile("/proc/" + file)
	for line := range strings.Lines(string(text)) {
		if key, value, _ := strings.Cut(line, ":"); strings.TrimSpace(key) == name {
			return strings.TrimSuffix(strings.TrimSpace(value), " kB")
		}
	}
	return ""
}

var versionPattern = regexp.MustCompile(`v?\d+\.\d+\.\d+.*`)

func programVersions(ctx context.Context, s system, binaries map[string]*string) (string, error) {
	var versions []string
	for _, p := range s.programs {
		out, err := exec.CommandContext(ctx, *binaries[p.name], "--version").Output()
		if err != nil {
			return "", fmt.Errorf("%s --version: %w; run make compare, or set -%s", p.name, err, p.name)
		}
		// kine reports the commit HEAD unless it was built in a checkout.
		version := strings.TrimSuffix(string(versionPattern.Find(out)), " (HEAD)")
		if version == "" {
			version = "(unknown version)"
		}
		versions = append(versions, p.name+" "+version)
	}
	return strings.Join(versions, ", "), nil
}

func residentMiB(pids []int) (float64, error) {
	total := 0
	for _, pid := range pids {
		kib, err := residentKiB(strconv.Itoa(pid))
		if err != nil {
			return 0, fmt.Errorf("read the memory use of process %d: %w", pid, err)
		}
		total += kib
	}
	return float64(total) / 1024, nil
}

func residentKiB(pid string) (int, error) {
	if runtime.GOOS == "linux" {
		if kib := procField(pid+"/status", "VmRSS"); kib != "" {
			return strconv.Atoi(kib)
		}
		return 0, os.ErrProcessDone
	}
	out, err := exec.Command("ps", "-o", "rss=", "-p", pid).Output()
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(string(bytes.TrimSpace(out)))
}

// cpuTime returns the user and system time of the processes. It is 0 without Linux's /proc.
func cpuTime(pids ...int) time.Duration {
	const tick = 10 * time.Millisecond // USER_HZ is 100
	var total time.Duration
	for _, pid := range pids {
		stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		// Count the fields after the command's name, which may contain spaces.
		if fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:])); len(fields) > 12 {
			user, _ := strconv.Atoi(fields[11])
			system, _ := strconv.Atoi(fields[12])
			total += time.Duration(user+system) * tick
		}
	}
	return total
}

// A cpuMeter measures the CPU time of the servers and of the load generator, for progress messages.
type cpuMeter struct {
	pids           []int
	server, client time.Duration
}

// measure returns a step that runs s, and adds its CPU time to the meter.
func (m *cpuMeter) measure(s step) step {
	return func(ctx context.Context) error {
		server := cpuTime(m.pids...)
		client := cpuTime(os.Getpid())
		err := s(ctx)
		m.server += cpuTime(m.pids...) - server
		m.client += cpuTime(os.Getpid()) - client
		return err
	}
}

func (m *cpuMeter) perOperation(n int) string {
	if runtime.GOOS != "linux" {
		return ""
	}
	return fmt.Sprintf("CPU ms/op: server %.3f, client %.3f", millis(m.server)/float64(n), millis(m.client)/float64(n))
}
