package webui

// Stored values and recorded command lines reach a response, live or saved, only through package redact.
// The owner's SQL console is the one exception; the class port does not have it.

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"regexp"

	"kuberow/walkthrough/inspect/redact"
	"kuberow/walkthrough/inspect/ripple"
)

// redacted wraps every read of rows from package ripple.
func redacted(rows []ripple.Row, err error) ([]ripple.Row, error) {
	for i := range rows {
		rows[i].Command = redact.Command(rows[i].Command)
	}
	return rows, err
}

// hideInCommands does nothing unless the rows are for a saved page.
func hideInCommands(ctx context.Context, rows []ripple.Row) {
	for i := range rows {
		rows[i].Command = redact.SharedText(ctx, rows[i].Command)
	}
}

var numberedPlaceholder = regexp.MustCompile(regexp.QuoteMeta(redact.Hidden) + `#\d+`)

// compare returns the fields that differ between two kv rows. A row that does not exist counts as empty.
func (p *Page) compare(ctx context.Context, before, after int64) ([]field, error) {
	hide := redact.Numbered()
	number := redact.NumberedCredentials()
	var stored, values [2][]byte
	for i, id := range []int64{before, after} {
		var key string
		row := p.db.QueryRowxContext(ctx, `SELECT key, CAST(value AS BLOB) FROM kv WHERE id = ?`, id)
		if err := row.Scan(&key, &stored[i]); err != nil && !errors.Is(err, sql.ErrNoRows) {
			return nil, fmt.Errorf("read row %d: %w", id, err)
		}
		values[i] = redact.SharedValue(ctx, hide(key, redact.KnownIn(ctx).Messages(stored[i])), number)
	}
	unnumber := func(text string) string { return numberedPlaceholder.ReplaceAllString(text, redact.Hidden) }
	changed := ripple.CompareReadability(stored[0], stored[1]) // redaction hides that a Secret is unreadable
	if changed == nil {
		changed = ripple.Compare(values[0], values[1])
	}
	fields := []field{}
	for _, f := range changed {
		shown := append(field{f.Path, f.Was, f.Now}, f.Lines()...)
		for i, text := range shown {
			shown[i] = unnumber(text)
		}
		fields = append(fields, shown)
	}
	return fields, nil
}
