package cli

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kuberow/server"
	"kuberow/server/datadir"
)

func controllersCommand() *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "controllers", Short: "List, stop or start the controllers of a running server",
		Long: `List, stop or start the controllers of a running server.

A controller catches up when you start it again. Restarting the server
starts all controllers.`,
		Example: "  kuberow controllers list\n  kuberow controllers stop scheduler\n  kuberow controllers start scheduler",
		Args:    onlySubcommands("unknown subcommand %q; use list, stop NAME or start NAME"),
		RunE: func(c *cobra.Command, args []string) error {
			warnAboutOtherCluster(c, args)
			return datadir.Controllers(c.Context(), dir, c.OutOrStdout())
		},
	}
	serverDir(c.PersistentFlags(), &dir)
	c.AddCommand(&cobra.Command{
		Use: "list", Short: "List the controllers and their state (default)", Args: NoArgs, RunE: c.RunE,
	})
	for use, running := range map[string]bool{"stop": false, "start": true} {
		c.AddCommand(&cobra.Command{
			Use: use + " NAME", Short: strings.ToUpper(use[:1]) + use[1:] + " a controller by its full or short name",
			Args: argCount(1, 1, use+" requires one controller name; see kuberow controllers list"),
			RunE: func(c *cobra.Command, args []string) error {
				return switchController(c.Context(), dir, args[0], running)
			},
		})
	}
	return c
}

// switchController updates the table, and has the server read it now, so that the next command sees the effect.
// A server that cannot be reached finds the change by polling.
func switchController(ctx context.Context, dir, name string, running bool) error {
	if err := checkSameCluster(dir); err != nil {
		return err
	}
	if err := datadir.Switch(ctx, dir, name, running); err != nil {
		return err
	}
	if client, err := clientOf(dir, "kuberow controllers"); err == nil {
		request := client.Get().AbsPath(server.SettledPath).Param("revision", "1").Timeout(5 * time.Second)
		if request.MaxRetries(0).Do(ctx).Error() == nil {
			return nil
		}
	}
	if served, err := datadir.IsRunning(dir); err == nil && !served && !running {
		return datadir.NotRunning(dir) // whose start would undo the switch
	}
	return nil
}
