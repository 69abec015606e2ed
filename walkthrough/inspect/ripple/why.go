package ripple

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
)

// Why returns the write that created an object, or removed one that is gone, followed by its causes. The removal may
// only have completed another user's request; [Explain] returns both.
func Why(ctx context.Context, db sqlx.QueryerContext, key string) ([]Row, error) {
	return readChain(ctx, db, key, `
		SELECT 0, q.revision, coalesce((SELECT id FROM kv WHERE key = ?1 AND mod_revision = q.revision), 0)
		FROM request AS q WHERE q.id = coalesce((SELECT create_request_id FROM live WHERE key = ?1),
			(SELECT request_id FROM kv WHERE key = ?1 ORDER BY mod_revision DESC LIMIT 1))`)
}

// causesOf returns a row, followed by its causes.
func causesOf(ctx context.Context, db sqlx.QueryerContext, id int64) ([]Row, error) {
	return readChain(ctx, db, id, `SELECT 0, mod_revision, id FROM kv WHERE id = ?1`)
}

// readChain follows the causes from the write that a query selects. A cause whose row is compacted has the ID 0.
func readChain(ctx context.Context, db sqlx.QueryerContext, argument any, first string) ([]Row, error) {
	var chain []Row
	err := sqlx.SelectContext(ctx, db, &chain, `
		WITH RECURSIVE chain (n, revision, id) AS (
			`+first+`
			UNION ALL
			SELECT n + 1, effect.cause_revision, effect.cause_id FROM chain JOIN request AS effect ON effect.revision = chain.revision
			-- a cause is older than its effect, so this ends; but nobody should wait for a damaged file
			WHERE effect.cause_revision <> 0 AND effect.cause_revision < effect.revision
		)
		SELECT coalesce(kv.id, 0) AS id, q.revision, coalesce(kv.sub, 0) AS sub, coalesce(kv.version, iif(q.verb IN ('create', 'import'), 1, 2)) AS version,
			coalesce(kv.prev_id, 0) AS prev_id, coalesce(kv.key, q.key) AS key, q.at, q.user, q.agent, q.command, `+verbColumn+`, q.path, q.cause_revision, q.step,
			q.cause_inferred, `+setupColumns+`, `+reasonColumn+`,
			coalesce((SELECT resource || '/' || substr(coalesce(kv.key, q.key), length(prefix) + 1) FROM resource
				WHERE prefix = substr(coalesce(kv.key, q.key), 1, length(prefix)) ORDER BY length(prefix) DESC LIMIT 1), coalesce(kv.key, q.key)) AS object,
			coalesce(substr(CAST(kv.value AS TEXT), 1, 80), '') AS kind, `+podColumns()+`
		FROM chain JOIN request AS q ON q.revision = chain.revision LEFT JOIN kv ON kv.id = chain.id AND kv.mod_revision = q.revision
		`+joined+` ORDER BY n`, argument)
	if err != nil {
		return nil, fmt.Errorf("read the causes of %v: %w", argument, err)
	}
	return named(chain), nil
}

// PrintWhy prints a chain, each cause under its effect.
func PrintWhy(chain []Row, width int, out io.Writer) error {
	table := make([]screen.Row, len(chain))
	for i := range chain {
		r, arrow := &chain[i], "← "
		if i == 0 {
			arrow = "  "
		}
		inferred := ""
		if i > 0 && chain[i-1].Inferred {
			inferred = " " + inferredMark
		}
		revision, at := fmt.Sprintf("at revision %d", r.Revision), r.time().UTC().Format("2006-01-02T15:04:05.000Z")
		what := cmp.Or(r.shortNote, r.did()) + r.reasonMark()
		table[i].Forms = [][]string{
			{arrow + r.Object, r.did() + r.reasonMark(), revision, "by " + r.By(), at + inferred, r.note},
			{arrow + r.short(), what, revision, "by " + r.By() + inferred},
			{arrow + r.short(), what, fmt.Sprintf("at %d", r.Revision), "by " + r.shortestBy() + inferred},
		}
		if r.requested != "" {
			table[i].Below = []string{"    " + r.requested}
		}
	}
	return screen.Table(out, width, table)
}

// shortestBy is shortBy, but names a user other than the default one, which even a narrow terminal must show.
func (r *Row) shortestBy() string {
	if r.Foreign() && r.User != "admin" && r.User != localAdmin {
		return r.User
	}
	return r.shortBy()
}

// Because gives a row, and after it the rows that it answers, back to what nobody in the cluster caused.
func Because(ctx context.Context, db sqlx.QueryerContext, id int64) ([]Row, error) {
	var chain []Row
	err := sqlx.SelectContext(ctx, db, &chain, `
		WITH RECURSIVE chain (n, id, request_id) AS (
			SELECT 0, id, request_id FROM kv WHERE id = ?
			UNION ALL
			SELECT n + 1, kv.id, kv.request_id FROM chain JOIN request AS effect ON effect.id = chain.request_id
			JOIN kv ON kv.id = effect.cause_id WHERE effect.cause_revision <> 0 AND effect.cause_revision < effect.revision
		)
		SELECT `+columns()+` FROM chain JOIN kv ON kv.id = chain.id JOIN request AS q ON q.id = kv.request_id `+joined+` ORDER BY n`, id)
	if err != nil {
		return nil, fmt.Errorf("read why row %d was written: %w", id, err)
	}
	return named(chain), nil
}
