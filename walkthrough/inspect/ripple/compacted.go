package ripple

import (
	"context"
	"fmt"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
	"kuberow/internal/base/screen"
)

// heading returns the headline, unless compaction may have taken rows and so falsified its counts.
func (r *Ripple) heading(ctx context.Context, db sqlx.QueryerContext, width int) (string, error) {
	if r.Rows == 0 {
		return screen.Wrap("The writes of this command were compacted.", "", width), nil
	}
	var compacted int64
	if err := sqlx.GetContext(ctx, db, &compacted, `SELECT `+dbfile.OldestRevision+` FROM store`); err != nil {
		return "", fmt.Errorf("read where the history begins: %w", err)
	}
	if r.began >= compacted {
		aftermath, err := r.Aftermath(ctx, db)
		return r.headline(aftermath, width), err
	}
	var requests []Row
	err := sqlx.SelectContext(ctx, db, &requests,
		`SELECT user, agent, command, verb FROM request WHERE revision = ?`, r.began)
	if err != nil {
		return "", fmt.Errorf("read the request of revision %d: %w", r.began, err)
	}
	title := "command"
	if len(requests) > 0 {
		title = Title(&requests[0])
	}
	first := fmt.Sprintf("One %s, %s retained.", title, screen.Count(r.Rows, "row"))
	second := fmt.Sprintf("History before revision %d was compacted, so writes may be missing.", compacted)
	return screen.Wrap(first, "", width) + "\n" + screen.Wrap(second, "", width), nil
}
