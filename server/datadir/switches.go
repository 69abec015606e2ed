package datadir

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/jmoiron/sqlx"

	"kuberow/controllers"
	"kuberow/internal/base/screen"
)

// SwitchesIn reports, by controller name, whether each controller is switched on.
func SwitchesIn(ctx context.Context, db *sqlx.DB) (map[string]bool, error) {
	var rows []struct {
		Name    string
		Running bool
	}
	if err := db.SelectContext(ctx, &rows, `SELECT name, running FROM controller`); err != nil {
		return nil, fmt.Errorf("list the controllers: %w", err)
	}
	all := map[string]bool{}
	for _, r := range rows {
		all[r.Name] = r.Running
	}
	return all, nil
}

// Controllers prints the controllers of a running server and whether they run.
func Controllers(ctx context.Context, dir string, out io.Writer) error {
	db, err := OpenToRead(dir)
	if err != nil {
		return err
	}
	defer db.Close()
	if err := rejectImported(ctx, db); err != nil {
		return err
	}
	all, err := SwitchesIn(ctx, db)
	if err != nil {
		return err
	}
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		fmt.Fprintf(w, "%s\t%s\n", screen.Plain(name), map[bool]string{true: "runs", false: "stopped"}[all[name]])
	}
	return w.Flush()
}

// Switch stops a controller, or lets it go on.
func Switch(ctx context.Context, dir, name string, running bool) error {
	db, err := openToWrite(dir)
	if err != nil {
		return err
	}
	defer db.Close()
	if err := rejectImported(ctx, db); err != nil {
		return err
	}
	long, err := runningName(ctx, db, name)
	if err != nil {
		return err
	}
	if _, err := db.ExecContext(ctx, `UPDATE controller SET running = ? WHERE name = ?`, running, long); err != nil {
		return fmt.Errorf("switch %s: %w", name, err)
	}
	return nil
}

// runningName finds a controller by its long or short name.
func runningName(ctx context.Context, db *sqlx.DB, name string) (string, error) {
	rows, err := SwitchesIn(ctx, db)
	if err != nil {
		return "", err
	}
	all := slices.Sorted(maps.Keys(rows))
	for _, long := range all {
		if controllers.Named(strings.TrimPrefix(name, "kube-"), long) { // as in kube-scheduler
			return long, nil
		}
	}
	return "", fmt.Errorf("%w controller %q; the controllers are %s", ErrUnknown, name, screen.Plain(strings.Join(all, ", ")))
}
