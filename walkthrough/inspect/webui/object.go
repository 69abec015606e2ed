package webui

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"kuberow/internal/base/yamllimit"
	"kuberow/walkthrough/inspect/redact"
	"kuberow/walkthrough/inspect/ripple"
)

const historyShown = 200

// object is the YAML of one kv row and the history of its key.
type object struct {
	YAML    string  `json:"yaml"`
	History []cause `json:"history"` // newest first
	More    bool    `json:"more"`    // older changes were left out

	Compacted bool `json:"compacted,omitempty"` // the changes before the oldest one are gone
}

func (p *Page) object(ctx context.Context, req *http.Request) (any, error) {
	id, err := number(req, "id")
	if err != nil {
		return nil, err
	}
	key, text, err := p.manifest(ctx, id)
	if err != nil {
		return nil, err
	}
	var ids []int64
	err = p.store.Reader().SelectContext(ctx, &ids,
		`SELECT request_id FROM kv WHERE key = ? ORDER BY mod_revision DESC LIMIT ?`, key, historyShown+1)
	if err != nil {
		return nil, fmt.Errorf("read the history of %s: %w", key, err)
	}
	o := &object{YAML: text, History: []cause{}, More: len(ids) > historyShown}
	for _, request := range ids[:min(len(ids), historyShown)] {
		rows, err := redacted(ripple.Of(ctx, p.store.Reader(), request))
		if err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(rows, func(r ripple.Row) bool { return r.Key == key }); i >= 0 {
			r := &rows[i]
			o.History = append(o.History, cause{r.ID, r.Revision, r.Object, did(r), r.By(), r.Lane()})
			o.Compacted = !o.More && r.Version != 1
		}
	}
	return o, nil
}

// stored returns a kv row. For a deletion, it returns the row that was deleted.
func (p *Page) stored(ctx context.Context, id int64) (key string, revision int64, value []byte, err error) {
	err = p.db.QueryRowxContext(ctx, `SELECT shown.key, shown.mod_revision, shown.value
		FROM kv JOIN kv AS shown ON shown.id = iif(kv.version = 0, kv.prev_id, kv.id) WHERE kv.id = ?`, id).
		Scan(&key, &revision, &value)
	if errors.Is(err, sql.ErrNoRows) {
		err = &problem{http.StatusNotFound, fmt.Sprintf("row %d does not exist or has been compacted", id)}
	}
	return key, revision, value, err
}

// manifest returns a row as kubectl get -o yaml prints it, without Secret values.
func (p *Page) manifest(ctx context.Context, id int64) (key, text string, err error) {
	key, revision, value, err := p.stored(ctx, id)
	if err != nil {
		return "", "", err
	}
	var fields, metadata map[string]json.RawMessage
	value = redact.SharedValue(ctx, redact.Value(key, redact.KnownIn(ctx).Messages(value)), redact.Hide)
	if json.Unmarshal(value, &fields) != nil {
		return key, "# The value of this key is not a JSON object.\n", nil //nolint:nilerr // the text says so
	}
	if json.Unmarshal(fields["metadata"], &metadata) == nil && metadata != nil {
		metadata["resourceVersion"], _ = json.Marshal(strconv.FormatInt(revision, 10))
		fields["metadata"], _ = json.Marshal(metadata)
	}
	encoded, err := json.Marshal(fields)
	if err == nil {
		encoded, err = yamllimit.FromJSON(encoded)
	}
	return key, string(encoded), err
}
