package webui

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
)

// version says which row an object has at a revision. The request names the object by any of its rows,
// and by its key in case that row has been compacted.
type version struct {
	Asked   int64 `json:"asked"`   // that row
	Written int64 `json:"written"` // its revision
	ID      int64 `json:"id"`      // may be a deletion; 0 if the key has no row yet

	Key string `json:"key"`
}

func (p *Page) version(ctx context.Context, req *http.Request) (any, error) {
	id, err := number(req, "id")
	if err != nil {
		return nil, err
	}
	at, err := number(req, "at")
	if err != nil {
		return nil, err
	}
	v := version{Asked: id}
	var current, compact int64
	err = p.store.Reader().QueryRowContext(ctx, `
		SELECT current_revision, `+timelineStart+`, coalesce(asked.key, ?3), coalesce(asked.mod_revision, 0),
			coalesce((SELECT id FROM kv WHERE key = coalesce(asked.key, ?3) AND mod_revision <= ?1
				ORDER BY mod_revision DESC), 0)
		FROM store LEFT JOIN kv AS asked ON asked.id = ?2`, at, id, req.URL.Query().Get("key")).
		Scan(&current, &compact, &v.Key, &v.Written, &v.ID)
	switch {
	case err != nil:
		return nil, fmt.Errorf("read the versions of row %d: %w", id, err)
	case at < compact || at > current:
		return nil, outsideHistory(at, compact, current)
	case v.Key == "":
		text := fmt.Sprintf("row %d does not exist or has been compacted; select the object in the table", id)
		return nil, &problem{http.StatusNotFound, text}
	case v.Written == 0 && v.ID == 0:
		return nil, &problem{http.StatusNotFound, "the database does not have the object at this revision"}
	}
	return v, nil
}

func outsideHistory(revision, compact, current int64) error {
	text := fmt.Sprintf("revision %d is outside the history, which runs from %d to %d", revision, compact, current)
	return &problem{http.StatusGone, text}
}

// replacedAt returns the revision of the next write to a row's key, or 0 if there is none.
func (p *Page) replacedAt(ctx context.Context, id int64) (revision int64, err error) {
	err = p.db.QueryRowxContext(ctx, `SELECT later.mod_revision FROM kv JOIN kv AS later USING (key)
		WHERE kv.id = ? AND later.mod_revision > kv.mod_revision ORDER BY 1 LIMIT 1`, id).Scan(&revision)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, nil
	}
	return revision, err
}
