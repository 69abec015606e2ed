package webui

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/model/importgaps"
	"kuberow/tables"
)

// addNotices says what an import does not know about a state and its table.
func (p *Page) addNotices(ctx context.Context, s *state, t tables.Table, namespace string) error {
	known, err := importgaps.Load(ctx, p.db, s.Revision)
	if err != nil || !known.Imported {
		return err
	}
	if lack := known.Lacks(importgaps.Name(t.Group, t.Resource), cmp.Or(namespace, importgaps.All)); lack != "" {
		s.Notices = append(s.Notices, lack)
	}
	for _, name := range bannerKinds {
		group, resource, _ := strings.Cut(name, "/")
		if known.State(importgaps.Name(group, resource), importgaps.All) != importgaps.Read {
			s.Unchecked = append(s.Unchecked, resource)
		}
	}
	const query = `SELECT at FROM request WHERE revision <= ? ORDER BY revision DESC LIMIT 1`
	var written int64 // State.At has only whole seconds
	if err := sqlx.GetContext(ctx, p.db, &written, query, s.Revision); err != nil {
		return err
	}
	at := time.Unix(0, written)
	s.Notices = append(s.Notices, known.GapNotices(importgaps.Period{From: at, To: at})...)
	return nil
}
