//go:build !windows

package cli

import (
	"os/exec"
	"syscall"
)

// detach keeps Ctrl-C in this terminal from closing a browser that kuberow started.
func detach(browser *exec.Cmd) { browser.SysProcAttr = &syscall.SysProcAttr{Setsid: true} }
