package importer

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/internal/model/importgaps"
	"kuberow/sqlstore"
)

// saveCoverage stores the ledger's conclusions, unless they are unchanged.
func (w *writer) saveCoverage(ctx context.Context) error {
	const query = `SELECT name FROM live WHERE key > ?1 AND key < ?1 || '~'`
	var namespaces []string
	if err := w.store.Reader().SelectContext(ctx, &namespaces, query, w.namespaces().Range("")); err != nil {
		return err
	}
	for _, name := range w.options.Filter.Namespaces {
		if !slices.Contains(namespaces, name) {
			w.report.add("Selected with --namespace, but not found", name)
		}
	}
	w.known = importgaps.Record{Imported: true, Entries: w.entries(namespaces)}
	return w.putOwn(ctx, importgaps.Key, w.known.Entries)
}

// putOwn writes a value that describes the import itself, unless the key already has it.
func (w *writer) putOwn(ctx context.Context, key string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	old, found, err := w.store.Get(ctx, key, 0)
	if err != nil || bytes.Equal(old.Value, text) {
		return err
	}
	request := w.ownRequest()
	if found {
		request.Verb = "update"
	}
	txn := &sqlstore.Txn{Then: []sqlstore.Op{{Type: sqlstore.OpPut, Key: key, Value: text}}}
	if _, err := w.raft.Propose(ctx, &sqlstore.Command{Request: request, Txn: txn}); err != nil {
		return fmt.Errorf("write %s: %w", key, err)
	}
	return nil
}

// unknownText is the end of the report. It is never abridged.
func unknownText(known *importgaps.Record) string {
	unknown, views := known.Summary()
	if len(unknown) == 0 {
		return ""
	}
	for i := range unknown {
		unknown[i] = screen.Plain(unknown[i])
	}
	return "Unknown, so their absence proves nothing (the view import_coverage lists all kinds):\n  " +
		strings.Join(unknown, "\n  ") + "\nViews that may lack rows or show NULL:\n  " + strings.Join(views, ", ") + "\n"
}
