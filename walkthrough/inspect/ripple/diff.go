package ripple

import (
	"context"
	"fmt"
	"io"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
)

// PrintDiff prints the objects that differ between two revisions, and every field that does. resource is that of the objects that are
// meant; "" for all but those that change by themselves.
func PrintDiff(ctx context.Context, db sqlx.QueryerContext, a, b int64, resource string, out io.Writer) error {
	return printDiff(ctx, db, a, b, resource, "", out)
}

// PrintObjectDiff is like [PrintDiff] for the one object that is stored under key.
func PrintObjectDiff(ctx context.Context, db sqlx.QueryerContext, a, b int64, key string, out io.Writer) error {
	return printDiff(ctx, db, a, b, "", key, out)
}

func printDiff(ctx context.Context, db sqlx.QueryerContext, a, b int64, resource, key string, out io.Writer) error {
	var changed []struct {
		Object       string
		Was, Now     []byte
		WasID, NowID int64
	}
	err := sqlx.SelectContext(ctx, db, &changed, `
		SELECT r.resource || '/' || substr(k.key, length(r.prefix) + 1) AS object,
			(SELECT CAST(value AS BLOB) FROM kv WHERE kv.key = k.key AND mod_revision <= ?1 ORDER BY mod_revision DESC LIMIT 1) AS was,
			(SELECT CAST(value AS BLOB) FROM kv WHERE kv.key = k.key AND mod_revision <= ?2 ORDER BY mod_revision DESC LIMIT 1) AS now,
			coalesce((SELECT id FROM kv WHERE kv.key = k.key AND mod_revision <= ?1 ORDER BY mod_revision DESC), 0)
				AS wasid,
			coalesce((SELECT id FROM kv WHERE kv.key = k.key AND mod_revision <= ?2 ORDER BY mod_revision DESC), 0)
				AS nowid
		FROM (SELECT DISTINCT key FROM kv WHERE mod_revision > min(?1, ?2) AND mod_revision <= max(?1, ?2)) AS k
		JOIN resource AS r ON r.prefix = (SELECT max(prefix) FROM resource
			WHERE prefix <= k.key AND prefix = substr(k.key, 1, length(prefix)))
		WHERE CASE WHEN ?4 != '' THEN k.key = ?4 WHEN ?3 != '' THEN r.resource = ?3
			ELSE r.resource NOT IN ('events', 'leases') END
		ORDER BY k.key`, a, b, resource, key)
	if err != nil {
		return fmt.Errorf("compare revisions %d and %d: %w", a, b, err)
	}
	differ := 0
	for _, o := range changed {
		o.Object = screen.Plain(o.Object)
		owners, err := changedOwners(ctx, db, o.WasID, o.NowID)
		if err != nil {
			return err
		}
		fields := append(Compare(o.Was, o.Now), owners...)
		switch {
		case (o.Was == nil) == (o.Now == nil) && len(fields) == 0:
			continue
		case o.Was == nil:
			fmt.Fprintf(out, "%s: new\n", o.Object)
		case o.Now == nil:
			fmt.Fprintf(out, "%s: deleted\n", o.Object)
		default:
			fmt.Fprintf(out, "%s\n", o.Object)
			for _, f := range fields {
				for _, line := range f.format() {
					fmt.Fprintln(out, "  "+screen.Plain(line))
				}
			}
		}
		differ++
	}
	if differ == 0 {
		fmt.Fprintf(out, "nothing differs between revisions %d and %d\n", a, b)
	}
	return nil
}
