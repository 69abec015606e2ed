package gitexport

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/object"
	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/yamllimit"
	"kuberow/walkthrough/inspect/redact"
)

// recall keeps hidden what the previous export hid, even if its Secret has been compacted away since.
// rows are the state that this export starts from.
func (e *exporter) recall(ctx context.Context, db *sqlx.DB, rows []row) error {
	if e.previous == nil {
		return nil
	}
	top, err := e.previous.Tree()
	if err != nil {
		return err
	}
	exportedUpTo, err := RevisionOf(e.previous)
	if err != nil {
		return err
	}
	for _, r := range rows {
		if err := e.recallFile(top, r, r.Revision > exportedUpTo); err != nil {
			return fmt.Errorf("%s: %w", r.Key, err)
		}
	}
	e.known, err = e.recalled.Extend(ctx, db, e.known)
	e.cache.sections = nil // they may show a value that is now known
	return err
}

// recallFile takes whether the object has changed in revisions that were compacted before any export read them.
func (e *exporter) recallFile(top *object.Tree, r row, afterGap bool) error {
	file, err := top.File(strings.Join(r.path(), "/"))
	if errors.Is(err, object.ErrFileNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	exported, err := file.Contents()
	if err != nil {
		return err
	}
	exported, e.hidden[r.Key] = cutNotes(exported)
	mayHide := strings.Contains(exported, redact.Hidden) || e.known.HasUnchecked()
	if !mayHide && !afterGap {
		return nil
	}
	current, hidden, err := e.render(r)
	if err != nil {
		return err
	}
	if afterGap {
		e.hidden[r.Key].forgetValues(hidden)
	}
	if !mayHide || string(current) == exported {
		return nil
	}
	shown, err := asJSON(exported)
	if err != nil {
		return err
	}
	e.recalled.Compare(e.known, r.Key, shown, r.Value)
	if current, err = asJSON(string(current)); err != nil {
		return err
	}
	e.recalled.CompareCopies(shown, current)
	return nil
}

// asJSON reverses row.content.
func asJSON(file string) ([]byte, error) {
	if json.Valid([]byte(file)) {
		return []byte(file), nil
	}
	return yamllimit.ToJSON([]byte(file))
}
