package workspace

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"
)

// An engine may ignore a setting that it cannot apply, as rootless ones do with limits. So the container asks the
// kernel instead. The functions here read its files from root, which tests can replace.

// virtualFileSystems store nothing on a disk.
var virtualFileSystems = strings.Fields("tmpfs devtmpfs dev proc sysfs devpts mqueue cgroup cgroup2")

// checkIsolation reports each way in which the container is less isolated than the hub asked for.
func checkIsolation(root fs.FS) error {
	var problems []error
	status := read(root, "proc/self/status")
	if uid := field(status, "Uid:"); uid == "0" || uid == "" {
		problems = append(problems, errors.New("it runs as root"))
	}
	if strings.Trim(field(status, "CapBnd:"), "0") != "" {
		problems = append(problems, errors.New("it has capabilities"))
	}
	if field(status, "NoNewPrivs:") == "0" {
		problems = append(problems, errors.New("it can gain privileges"))
	}
	for route := range strings.Lines(read(root, "proc/net/route")) {
		if device := field(route, ""); device != "Iface" && device != "lo" {
			problems = append(problems, fmt.Errorf("it has a network (%s)", device))
			break
		}
	}
	for line := range strings.Lines(read(root, "proc/self/mounts")) {
		mount := strings.Fields(line) // source, path, type, options
		if len(mount) > 3 && strings.HasPrefix(mount[3], "rw") && !slices.Contains(virtualFileSystems, mount[2]) {
			problems = append(problems, fmt.Errorf("%s is writable and has no size limit", mount[1]))
		}
	}
	return errors.Join(problems...)
}

// checkLimits reports each limit that the container's cgroup lacks, in version 1 or 2.
func checkLimits(root fs.FS, want Limits) error {
	var problems []error
	atMost := func(limit float64, files ...string) bool {
		return slices.ContainsFunc(files, func(file string) bool {
			value, err := strconv.ParseFloat(field(read(root, "sys/fs/cgroup/"+file), ""), 64)
			return err == nil && value >= 0 && value <= limit
		})
	}
	require := func(name string, limited bool) {
		if !limited {
			problems = append(problems, fmt.Errorf("its %s is not limited", name))
		}
	}
	memory := float64(want.Memory)
	require("memory", atMost(memory, "memory.max", "memory/memory.limit_in_bytes"))
	require("swap space", field(read(root, "proc/meminfo"), "SwapTotal:") == "0" ||
		atMost(0, "memory.swap.max") || atMost(memory, "memory/memory.memsw.limit_in_bytes"))
	require("number of processes", atMost(float64(want.Processes), "pids.max", "pids/pids.max"))
	require("CPU time", atMost(float64(want.Quota()), "cpu.max", "cpu/cpu.cfs_quota_us"))
	return errors.Join(problems...)
}

// CPUPeriod is the number of microseconds in which a container gets its [Limits.Quota].
const CPUPeriod = 100_000

// Quota returns the microseconds of CPU time per period.
func (l Limits) Quota() int64 { return int64(l.CPUs * CPUPeriod) }

// read returns "" for a missing file.
func read(root fs.FS, name string) string {
	text, _ := fs.ReadFile(root, name)
	return string(text)
}

// field returns the first word after a label.
func field(text, label string) string {
	_, rest, _ := strings.Cut(text, label)
	for word := range strings.FieldsSeq(rest) {
		return word
	}
	return ""
}
