//go:build linux && guest

package class

import "testing"

// TestOneStudent is as much of a class as the emulated machine of make guest has time for.
func TestOneStudent(t *testing.T) {
	h := newHubOn(t, image, "--memory", "512", "--processes", "100", "--cpus", "1").start()
	ada := h.join("Ada")
	ada.expect("kubectl create configmap mine", "configmap/mine created")
	ada.expect("cat /proc/self/attr/current", `^docker-default \(enforce\)$`)
	ada.expect("cd /sys/fs/cgroup; cat memory.max pids.max cpu.max; cd", "^536870912\n100\n100000 100000$")
	if !h.row("Ada").Running {
		t.Errorf("the teacher's page shows %+v", h.overview())
	}
}
