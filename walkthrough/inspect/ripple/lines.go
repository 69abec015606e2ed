package ripple

import (
	"context"

	"github.com/jmoiron/sqlx"
)

// What others need who draw a ripple: the page.

// LineOf is the line that a revision belongs to: its own, the one that it was a step to, or the one that its event speaks of; nil for none.
func (r *Ripple) LineOf(revision int64) *Line { return r.lineOf[revision] }

// Texts say what the line did, the longest first.
func (l *Line) Texts(ctx context.Context, db sqlx.QueryerContext) ([]string, error) {
	return l.say(ctx, db)
}

// Lane is the column of the row's writer.
func (r *Row) Lane() string { return laneOf(r) }

// Since gives the rows that were written first in each revision after one, without what they are about: enough to know who wrote what kind of thing.
func Since(ctx context.Context, db sqlx.QueryerContext, revision int64) ([]Row, error) {
	var rows []Row
	err := sqlx.SelectContext(ctx, db, &rows, `
		SELECT kv.id, q.revision, kv.version, kv.key, q.at, q.user, q.agent, q.command, q.verb, q.cause_revision, q.step, q.origin
		FROM request AS q JOIN kv ON kv.mod_revision = q.revision AND kv.sub = 0 WHERE q.revision > ? ORDER BY q.revision`, revision)
	return rows, err
}

// Spell is a number as it stands in a sentence.
func Spell(n int) string { return spell(n) }
