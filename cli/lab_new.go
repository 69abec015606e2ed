package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"kuberow/walkthrough/classroom/lab"
)

const labCreated = `Created %[1]s. %[2]s

Try it:       kuberow lab start %[1]s
Test it:      kuberow lab test %[1]s
Hand it out:  kuberow lab pack %[1]s
`

func labNew() *cobra.Command {
	var from string
	c := &cobra.Command{
		Use: "new FOLDER", Short: "Create a lab to edit, from an example or a built-in lab",
		Example: "  kuberow lab new my-lab\n  kuberow lab new week-5 --from rotate-secret",
		Args:    exactly(1, "a folder name"),
		RunE: func(c *cobra.Command, args []string) (err error) {
			note := "The comments in its lab.yaml explain each file."
			if c.Flags().Changed("from") {
				note = "The answers to " + from + " are public, so change the tasks before you grade with it."
				err = lab.NewFrom(args[0], from)
			} else {
				err = lab.New(args[0])
			}
			if err != nil {
				return err
			}
			_, err = fmt.Fprintf(c.OutOrStdout(), labCreated, quoteLab(args[0]), note)
			return err
		},
	}
	c.Flags().StringVar(&from, "from", "", "Copy this built-in lab or practice exam, with its grader and answers")
	return c
}
