//go:build !linux

package podns

import (
	"errors"
	"net"
	"os/exec"
)

var errNotLinux = errors.New("only Linux has them")

// Available returns the reason why this system has no user namespaces.
func Available(string) error { return errNotLinux }

// A Pod cannot be started on this system.
type Pod struct{}

// Start fails on this system.
func Start(*exec.Cmd, Spec, func() error) (*Pod, error) { return nil, errNotLinux }

// Dial fails on this system.
func (*Pod) Dial(int) (net.Conn, error) { return nil, errNotLinux }

// ReachedOut is false on this system.
func (*Pod) ReachedOut() bool { return false }

// Close does nothing on this system.
func (*Pod) Close() {}

// Cover makes cmd fail on this system.
func Cover(cmd *exec.Cmd, _, _ string) { cmd.Err = errNotLinux }

// CanCover fails on this system.
func CanCover(_, _ string) error { return errNotLinux }

// CoverKeepsPrivileges is false on this system.
func CoverKeepsPrivileges() bool { return false }

// MakeTarget fails on this system.
func MakeTarget(string) error { return errNotLinux }
