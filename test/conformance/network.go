package main

import (
	"errors"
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

func isolated() bool { return os.Getenv(isolatedVariable) != "" }

// isolate restarts this program in a network namespace with no route out. Simulated pods can do without one.
func isolate(o options) error {
	if isolated() {
		return nil
	}
	if o.docker() {
		if os.Getenv(registryVariable) == "" { // the tests must not run on the machine's own engine
			return errors.New("the runtime docker needs a private engine: use make conformance, or .ci/isolate --engine")
		}
		return os.Setenv(isolatedVariable, "1")
	}
	args := []string{"--net", "--map-root-user", "sh", "-ec", simulatedSetup, "sh"}
	if o.kubelet() { // the test bed has its own namespaces, and must outlive this process to remove its cgroups
		args = []string{"--net"}
	}
	trial := exec.Command("unshare", append(args, "true")...)
	if out, err := trial.CombinedOutput(); err != nil {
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
