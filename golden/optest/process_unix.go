//go:build !windows

package optest

import (
	"os/exec"

	"kuberow/internal/base/shellword"
)

func command(words []string) *exec.Cmd { return shellCommand(words) }

func shellWord(text string) string { return shellword.Quote(text) }
