package typist

import (
	"fmt"
	"os"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"
)

// alone is in the environment of a program that cutOff has started anew.
const alone = "KUBEROW_TEST_ALONE"

// cutOff starts this program anew where only loopback exists; there it returns at once. Only root may.
func cutOff() error {
	if os.Getenv(alone) != "" {
		return nil
	}
	runtime.LockOSThread() // a network belongs to a thread; exec makes that thread the whole process
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		runtime.UnlockOSThread()
		return fmt.Errorf("leave the network: %w", err)
	}
	if err := loopback(); err != nil {
		return err
	}
	return fmt.Errorf("start anew: %w", syscall.Exec("/proc/self/exe", os.Args, append(os.Environ(), alone+"=1")))
}

// loopback switches it on: a new network has it, and it is down.
func loopback() error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return fmt.Errorf("ask for loopback: %w", err)
	}
	defer unix.Close(socket)
	lo, err := unix.NewIfreq("lo")
	if err == nil {
		lo.SetUint16(unix.IFF_UP)
		err = unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, lo)
	}
	if err != nil {
		return fmt.Errorf("switch loopback on: %w", err)
	}
	return nil
}
