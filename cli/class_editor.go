package cli

import (
	"github.com/spf13/cobra"

	"kuberow/walkthrough/classroom/hub/runner"
)

// classEditor is $EDITOR in a student's container.
func classEditor() *cobra.Command {
	return &cobra.Command{
		Use: "editor FILE", Hidden: true, Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error { return runner.Edit(c.Context(), args[0], c.ErrOrStderr()) },
	}
}
