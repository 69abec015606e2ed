package wire

import (
	"os/exec"
	"strconv"
)

// killTreeOnCancel makes the command's context end its children too, such as the program that go run starts.
func killTreeOnCancel(cmd *exec.Cmd) {
	cmd.Cancel = func() error {
		if exec.Command("taskkill", "/T", "/F", "/PID", strconv.Itoa(cmd.Process.Pid)).Run() == nil {
			return nil
		}
		return cmd.Process.Kill()
	}
}
