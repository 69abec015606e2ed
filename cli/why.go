package cli

import (
	"errors"
	"fmt"

	"github.com/jmoiron/sqlx"
	"github.com/spf13/cobra"

	"kuberow/internal/base/screen"
	"kuberow/server/datadir"
	"kuberow/walkthrough/inspect/ripple"
)

const refusalsInWhy = 3

func why() *cobra.Command {
	var dir, namespace string
	c := &cobra.Command{
		Use: "why KIND/NAME", Short: "Show the chain of writes that created or deleted an object",
		Long: `Show the write that created or deleted an object, followed by its causes.

If a deletion had to wait, show who requested it, which finalizers or grace
period held the object, and what released each of them. Then show the refused
writes to the object and to those that it owns, unless they have succeeded since.`,
		Example: "  kuberow why pod/web-5d8f7c-x2x4k",
		Args:    oneObject,
		RunE: withDatabase(&dir, func(c *cobra.Command, db *sqlx.DB, args []string) error {
			key, err := datadir.KeyOf(c.Context(), db, namespace, objectOf(args))
			if err != nil {
				return err
			}
			sections, err := ripple.Explain(c.Context(), db, key)
			if err != nil {
				return err
			}
			refusals, err := ripple.RefusalsAbout(c.Context(), db, key)
			if err != nil {
				return err
			}
			if len(sections) == 0 && len(refusals) > 0 {
				fmt.Fprintf(c.OutOrStdout(), "%s is not in the retained history.\n", screen.Plain(objectOf(args)))
				return printRefusals(c.OutOrStdout(), refusals, refusalsInWhy)
			}
			if len(sections) == 0 {
				return errors.Join(warnOfAbsence(c, db, objectOf(args), namespace), fmt.Errorf(
					"%s not found in the retained history; check its name and namespace (-n)", objectOf(args)))
			}
			if err := warnOfGapsInChain(c, db, ripple.Writes(sections), objectOf(args), namespace); err != nil {
				return err
			}
			if err := ripple.PrintSections(sections, screen.Of(c.OutOrStdout()).Width, c.OutOrStdout()); err != nil {
				return err
			}
			if err := printRefusals(c.OutOrStdout(), refusals, refusalsInWhy); err != nil {
				return err
			}
			suggestDiagnosis(c, db, key, objectOf(args), namespace)
			return nil
		}),
	}
	dataDir(c, &dir)
	namespaced(c, &namespace)
	return cleansUpOnBrokenPipe(c)
}
