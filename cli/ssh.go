package cli

import (
	"math"
	"strings"

	"github.com/spf13/cobra"

	"kuberow/cli/internal/sshcmd"
	"kuberow/internal/base/errno"
	"kuberow/server/datadir"
)

func sshCommand() *cobra.Command {
	var dir string
	c := sshcmd.Command()
	c.Args = argCount(1, math.MaxInt, "expected a node, as in kuberow ssh node-1")
	c.RunE = func(c *cobra.Command, args []string) error {
		config, err := configOf(dir, "kuberow ssh")
		if err != nil {
			return err
		}
		node := strings.TrimPrefix(strings.TrimPrefix(args[0], "root@"), "node/")
		status, err := sshcmd.Run(c, config, node, args[1:])
		if errno.ConnectionRefused(err) {
			return datadir.NotRunning(dir)
		}
		if err == nil && status != 0 {
			return ExitStatus(status)
		}
		return err
	}
	serverDir(c.Flags(), &dir)
	return c
}
