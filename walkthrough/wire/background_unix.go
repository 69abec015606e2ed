//go:build !windows

package wire

import (
	"os/exec"
	"syscall"
)

// killTreeOnCancel makes the command's context end its children too, such as the program that go run starts.
func killTreeOnCancel(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
}
