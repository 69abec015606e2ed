package testbed

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strings"
	"syscall"
)

// The isolated process receives these environment variables.
const (
	cgroupVariable  = "TESTBED_CGROUP"  // the name of its cgroup in each hierarchy
	networkVariable = "TESTBED_NETWORK" // the path of its network namespace, as seen from outside
)

// initScript stays as process 1 to reap orphans. When it exits, the kernel removes every process, mount and interface.
const initScript = `read -r outer _ </proc/self/stat
export ` + networkVariable + `=/proc/$outer/ns/net NO_PROXY='*' no_proxy='*'
mount -t proc proc /proc
ip link set lo up
"$@"; exit`

// Isolate runs this program again in new network, mount and PID namespaces, and exits with its status. It returns nil
// only in that copy.
func Isolate() error {
	if os.Getenv(cgroupVariable) != "" {
		return nil
	}
	if os.Geteuid() != 0 {
		return errors.New("the test bed needs root")
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	name := cgroupPrefix + rand.Text()[:8]
	remove, err := createCgroups(name)
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	cmd := exec.CommandContext(ctx, "sh", append([]string{"-ec", initScript, "sh", self}, os.Args[1:]...)...)
	cmd.Env = append(os.Environ(), cgroupVariable+"="+name, "PATH="+os.Getenv("PATH")+":/usr/sbin")
	cmd.Stdin = os.Stdin
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:   syscall.CLONE_NEWNET | syscall.CLONE_NEWPID,
		Unshareflags: syscall.CLONE_NEWNS, // unlike a clone flag, this also stops mounts from propagating
		Pdeathsig:    syscall.SIGKILL,
	}
	runtime.LockOSThread() // Pdeathsig follows the thread
	runErr := cmd.Run()
	if cmd.ProcessState == nil {
		return errors.Join(fmt.Errorf("create namespaces: %w", runErr), remove())
	}
	if err := remove(); err != nil {
		return err
	}
	os.Exit(cmd.ProcessState.ExitCode())
	return nil
}

// Network returns the path with which a process outside can enter the machines' network: nsenter --net=PATH.
func Network() string { return os.Getenv(networkVariable) }

// host runs a script next to the calling process, on no machine.
func host(script string, args ...string) error {
	if out, err := exec.Command("sh", append([]string{"-ec", script, "sh"}, args...)...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", script, err, strings.TrimSpace(string(out)))
	}
	return nil
}
