package optest

import (
	"os/exec"
	"strings"
	"syscall"

	"golang.org/x/sys/windows"

	"kuberow/internal/base/program"
)

// command prefers sh, which Git for Windows provides, so that one command line works on every system.
func command(words []string) *exec.Cmd {
	if sh, err := program.FindShell("sh"); err == nil {
		return exec.Command(sh, shellCommand(words).Args[1:]...)
	}
	line := words[0]
	if len(words) > 1 {
		line = windows.ComposeCommandLine(words)
	}
	cmd := exec.Command("cmd")
	cmd.SysProcAttr = &syscall.SysProcAttr{CmdLine: `cmd /d /s /c "` + line + `"`} // cmd has its own quoting rules
	return cmd
}

// shellWord suits both shells.
func shellWord(path string) string { return `"` + strings.ReplaceAll(path, `\`, "/") + `"` }
