package optest

import (
	"os/exec"
	"strings"
	"syscall"

	"golang.org/x/sys/windows"
)

// command prefers sh, which Git for Windows provides, so that one command line works on every system.
func command(words []string) *exec.Cmd {
	if _, err := exec.LookPath("sh"); err == nil {
		return shellCommand(words)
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
