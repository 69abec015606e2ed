//go:build guest

package pods

import (
	"os"
	"testing"
)

// TestGuest runs the scripts that need cgroup v2, AppArmor or systemd, or that change the machine.
func TestGuest(t *testing.T) {
	runInGuest(t, "guest/quick-start", "guest/limits", "guest/oom-kill", "guest/apparmor", "guest/privileged",
		"guest/engine-restart")
}

// TestGuestRootless runs as the owner of a rootless engine, to which systemd delegates cgroups.
func TestGuestRootless(t *testing.T) {
	runInGuest(t, "guest/limits", "guest/oom-kill", "policy-pod-label")
}

// runInGuest runs scripts one at a time, because a restart of the engine would disturb the others.
func runInGuest(t *testing.T, names ...string) {
	if _, err := os.Stat("/etc/kuberow-guest"); err != nil {
		t.Fatal("these scripts change the machine's settings, so they run only in the guest of make guest")
	}
	env := standIns(t)
	c := startCluster(t, onDocker)
	for _, name := range names {
		t.Run("script", func(t *testing.T) { c.run(t, []string{"testdata/" + name + ".txtar"}, env) })
	}
}
