package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kuberow/golden/wire"
	"kuberow/internal/base/clusterenv"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
)

// runOnCopy runs the user's command on a read-only copy of a cluster. The prompt is for an interactive shell.
func runOnCopy(c *cobra.Command, run *exec.Cmd, cluster clusterenv.Cluster, prompt string) (err error) {
	in, _ := c.InOrStdin().(*os.File)
	interactive := screen.Of(in).Terminal && isBareShell(run.Args)
	guarded := interactive && play.CanGuard(run.Args)
	var home *clusterenv.Home
	if !guarded { // then only a private home keeps an interactive shell from its startup files
		commands := clusterenv.Commands{Lines: []string{clusterenv.Line(run.Args)}, KeepHome: !interactive}
		if home, err = clusterenv.OpenHome(run.Env, commands, c.ErrOrStderr()); err != nil {
			return err
		}
		defer home.Close()
	}
	if run.Env, err = clusterenv.Build(run.Env, cluster, home); err != nil {
		return err
	}
	if guarded {
		if err := play.Guard(run, cluster, prompt); err != nil {
			return err
		}
	}
	home.Wrap(run)
	exit, err := wire.Wait(c.Context(), run)
	if err != nil || exit == 0 {
		return err
	}
	if advice := home.Advice(""); advice != "" {
		c.PrintErrln(advice)
	}
	return ExitStatus(exit)
}

// isBareShell reports whether a command is a shell without a script, which on a terminal is interactive.
func isBareShell(command []string) bool {
	shells := strings.Fields("sh ash bash dash ksh zsh csh tcsh fish nu pwsh powershell cmd")
	isOperand := func(word string) bool { return !strings.HasPrefix(word, "-") }
	return slices.Contains(shells, strings.TrimSuffix(filepath.Base(command[0]), ".exe")) &&
		!slices.ContainsFunc(command[1:], isOperand)
}
