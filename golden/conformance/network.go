package main

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"syscall"
)

// isolatedVariable is set in the environment once the process has its own namespaces.
const isolatedVariable = "CONFORMANCE_OWN_NETWORK"

// simulatedSetup makes every address in kuberow's default --cluster-cidr local, so that servers.go can listen there.
const simulatedSetup = `ip link set lo up; ip route add local 10.112.0.0/16 dev lo; exec "$@"`

// dockerSetup hides the machine's own engine behind an empty /run, into which resolv.conf may link. The shell stays
// as process 1 to reap orphans. When it exits, the kernel removes every container and the engine's data.
const dockerSetup = `ip link set lo up
resolver=$(readlink -m /etc/resolv.conf)
mount -t tmpfs -o mode=755 tmpfs /run
case $resolver in /run/*) install -D -m 644 /dev/null "$resolver" ;; esac
trap : INT
"$@"; exit`

func isolated() bool { return os.Getenv(isolatedVariable) != "" }

// isolate restarts this program in a network namespace with no route out. Simulated pods can do without one.
func isolate(o options) error {
	if isolated() {
		return nil
	}
	args := []string{"--net", "--map-root-user", "sh", "-ec", simulatedSetup, "sh"}
	if o.kubelet() { // the test bed has its own namespaces, and must outlive this process to remove its cgroups
		args = []string{"--net"}
	}
	if o.docker() {
		args = []string{"--net", "--pid", "--mount-proc", "--kill-child", "sh", "-ec", dockerSetup, "sh"}
	}
	trial := exec.Command("unshare", append(args, "true")...)
	if out, err := trial.CombinedOutput(); err != nil {
		if o.docker() {
			return fmt.Errorf("a private Docker engine needs Linux, root, unshare and ip: %w: %s", err, out)
		}
		if o.kubelet() {
			return fmt.Errorf("the test bed needs Linux, root and unshare: %w: %s", err, out)
		}
		fmt.Printf("Leaving out the webhook tests, which need Linux, unshare and ip: %v: %s\n", err, out)
		return nil
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	args = slices.Concat([]string{"unshare"}, args, []string{self}, os.Args[1:])
	return syscall.Exec(trial.Path, args, append(os.Environ(), isolatedVariable+"=1"))
}
