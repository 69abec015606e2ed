package datadir

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
)

// Moment is a revision, and a time at which it was the newest one apart from deleted heartbeats.
type Moment struct {
	Revision int64
	At       time.Time // when it was written, or Wanted if the writes until then are deleted heartbeats
	Wanted   time.Time // the time that was asked for, which is At if it was a revision
	Notice   string    // for the user, if this is not the moment that was asked for
}

// MomentOf finds the moment that a person means: a revision (37), a time (15:04, 15:04:05, 2026-12-17T15:04:05Z), or how long ago
// (-5m); "now" and 0s are the newest revision. Times are of the cluster's clock.
func MomentOf(ctx context.Context, db *sqlx.DB, text string) (m Moment, err error) {
	var first, newest, ahead int64
	var pinned sql.NullInt64
	// The view clock has only whole seconds, which would hide the newest writes.
	err = db.QueryRowxContext(ctx, `SELECT max(`+dbfile.OldestRevision+`, 2), current_revision,
		(SELECT max(now) FROM clock_pin),
		coalesce((SELECT ahead FROM clock_step WHERE ahead IS NOT NULL ORDER BY id DESC LIMIT 1), 0) FROM store`,
	).Scan(&first, &newest, &pinned, &ahead)
	if err != nil {
		return m, fmt.Errorf("read the range of revisions: %w", err)
	}
	now := time.Now().Add(time.Duration(ahead) * time.Second)
	if pinned.Valid {
		now = time.Unix(pinned.Int64, 0)
	}
	revision, until := newest, int64(math.MaxInt64)
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && n >= 0 {
		revision = n
	} else if at, err := timeOf(text, now); err == nil {
		m.Wanted = at
		if at.Before(now) { // otherwise the newest revision, even if its writer's clock was ahead
			until = int64(at.Sub(time.Unix(0, 0))) // unlike UnixNano, Sub does not overflow
		} else if at.Sub(now) > time.Second && !pinned.Valid {
			m.Notice = fmt.Sprintf("%s has not happened yet; using the newest revision, at %s", text, now.Format(time.DateTime))
		}
	} else {
		return m, err
	}
	if revision > newest {
		return m, fmt.Errorf("revision %d has not happened yet: the newest is %d", revision, newest)
	}
	var at int64
	var lacksNext bool
	err = db.QueryRowxContext(ctx, `SELECT revision, at, revision < (SELECT compact_revision FROM store)
			AND NOT EXISTS (SELECT 1 FROM request AS next WHERE next.revision = q.revision + 1)
		FROM request AS q WHERE revision BETWEEN ? AND ? AND at <= ? ORDER BY revision DESC LIMIT 1`,
		first, revision, until).Scan(&m.Revision, &at, &lacksNext)
	if errors.Is(err, sql.ErrNoRows) {
		if revision == newest && until == math.MaxInt64 { // no request wrote it: the store is empty, or was bumped
			return Moment{Revision: newest, At: now, Wanted: now}, nil
		}
		if _, err := time.ParseDuration(text); err == nil && !m.Wanted.IsZero() {
			text = "-" + strings.TrimPrefix(text, "-")
		}
		return m, fmt.Errorf("%s is too old: history begins at revision %d%s", text, first, began(ctx, db, first))
	}
	if err != nil {
		return m, fmt.Errorf("look up %s: %w", text, err)
	}
	m.At = time.Unix(0, at)
	switch {
	case m.Wanted.IsZero():
		m.Wanted = m.At
		if m.Revision != revision && revision != newest {
			m.Notice = fmt.Sprintf("revision %d changed nothing that is retained, and its time is unknown; "+
				"using revision %d of %s", revision, m.Revision, m.At.Format(time.DateTime))
		}
	case lacksNext && until != math.MaxInt64:
		m.At = m.Wanted
	}
	return m, nil
}

// began says when a revision was written, where that is known.
func began(ctx context.Context, db *sqlx.DB, revision int64) string {
	var at int64
	if err := db.GetContext(ctx, &at, `SELECT at FROM request WHERE revision >= ? ORDER BY revision LIMIT 1`, revision); err != nil {
		return ""
	}
	return ", " + time.Unix(0, at).Format("2006-01-02 15:04:05")
}

// timeOf reads a time, or how long before now.
func timeOf(text string, now time.Time) (time.Time, error) {
	if text == "now" {
		return now, nil
	}
	if d, err := time.ParseDuration(strings.TrimPrefix(text, "-")); err == nil && text[0] != '+' {
		return now.Add(-d), nil
	}
	if t, err := time.Parse(time.RFC3339, text); err == nil {
		return t, nil
	}
	for _, form := range []string{"15:04", "15:04:05"} {
		if t, err := time.ParseInLocation(time.DateOnly+" "+form, now.Format(time.DateOnly)+" "+text, time.Local); err == nil {
			return t, nil
		}
	}
	return now, fmt.Errorf("%q is not a revision (37), a time (15:04:05, 2026-12-17T15:04:05Z), a duration ago (-5m, -24h) or now", text)
}
