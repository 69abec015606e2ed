//go:build !windows

package native

import "syscall"

// detached keeps a child away from the host's terminal.
func detached() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }
