//go:build linux

package daemon

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"runtime"

	"golang.org/x/sys/unix"

	"kuberow/docker/internal/agent"
)

// openProc opens an entry of /proc/PID. It verifies the process afterwards, so the PID cannot be reused in between.
func openProc[T interface{ Close() error }](p agent.Process, entry string, open func(string) (T, error)) (T, error) {
	opened, err := open(fmt.Sprintf("/proc/%d/%s", p.PID, entry))
	if err == nil && !running(p) {
		err = errors.Join(fmt.Errorf("process %d is not container %.12s", p.PID, p.Container), opened.Close())
	}
	if err != nil {
		return opened, fmt.Errorf("%w: %w", agent.ErrNoAccess, err)
	}
	return opened, nil
}

// running looks for the container's ID in the name of the process's cgroup. A rootless container may have no cgroup,
// but the source of its /etc/hostname mount has the ID too.
func running(p agent.Process) bool {
	for _, entry := range []string{"cgroup", "mountinfo"} {
		content, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", p.PID, entry))
		if err == nil && bytes.Contains(content, []byte(p.Container)) {
			return true
		}
	}
	return false
}

// withRoot opens the file system of a process, or the agent's own.
func withRoot(p *agent.Process, use func(*os.Root) error) (err error) {
	var root *os.Root
	if p == nil {
		root, err = os.OpenRoot("/")
	} else {
		root, err = openProc(*p, "root", os.OpenRoot)
	}
	if err != nil {
		return err
	}
	defer root.Close()
	return use(root)
}

// namespace is a network namespace. It exists at least until Close.
type namespace struct{ *os.File }

func openNamespace(p agent.Process) (*namespace, error) {
	file, err := openProc(p, "ns/net", os.Open)
	if err != nil {
		return nil, err
	}
	return &namespace{file}, nil
}

// checkAccess returns an error unless the agent can enter the namespace.
func (ns *namespace) checkAccess() error {
	return ns.enter(func() error { return nil })
}

// enter runs f in the namespace. Sockets that f opens stay there, whichever thread uses them later.
func (ns *namespace) enter(f func() error) error {
	return onDisposableThread(func() error {
		if err := unix.Setns(int(ns.Fd()), unix.CLONE_NEWNET); err != nil {
			return fmt.Errorf("%w: setns: %w", agent.ErrNoAccess, err)
		}
		return f()
	})
}

func inNewNamespace(f func() error) error {
	return onDisposableThread(func() error {
		if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
			return fmt.Errorf("create a network namespace: %w", err)
		}
		return f()
	})
}

func onDisposableThread(f func() error) error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread exits with the goroutine
		done <- f()
	}()
	return <-done
}
