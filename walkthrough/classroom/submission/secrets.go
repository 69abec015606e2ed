package submission

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/textmask"
	"kuberow/walkthrough/inspect/redact"
)

// A hider hides the values of Secrets in a submission's messages, and their copies in other objects. A grader reads
// both, so two rules keep its verdicts:
//
//   - It can expect only a value that the exercise gave to the student, in the given text or in a lab's setup. Such a
//     value is no secret of the student, and stays visible.
//   - It can compare texts with each other, so each value has a placeholder of its own.
//
// A value can still equal a word that the grader looks for. The grader then leaves that criterion undecided.
type hider struct {
	*redact.Known
	setup string // the objects that a lab's setup wrote
}

func readKnown(ctx context.Context, db sqlx.QueryerContext, given []string) (h hider, err error) {
	text := strings.Join(given, "\n")
	var setup int64 // the revision of the marker, which a lab's setup creates last
	err = sqlx.GetContext(ctx, db, &setup,
		`SELECT coalesce(min(mod_revision), 0) FROM kv WHERE key = '/registry/configmaps/kube-public/lab'`)
	if err != nil {
		return h, fmt.Errorf("find the end of the setup: %w", err)
	}
	hidden := 0
	h.Known, err = redact.ReadKnownFunc(ctx, db, func(value string, revision int64) string {
		if len(given) > 0 && (revision <= setup || strings.Contains(text, value)) {
			return ""
		}
		hidden++
		return fmt.Sprintf("%s%d)", PlaceholderStart, hidden)
	})
	if err != nil || hidden == 0 {
		return h, err
	}
	err = sqlx.GetContext(ctx, db, &h.setup, `SELECT coalesce(group_concat(value), '') FROM kv
		WHERE mod_revision <= ? AND key NOT GLOB '/registry/secrets/*'`, setup)
	if err != nil {
		return h, fmt.Errorf("read the setup: %w", err)
	}
	return h, nil
}

// copies hides the known values in a stored object, and no other password. It leaves the data of a Secret alone.
// A plain word stays too: a query that rules out a setting such as debug would otherwise pass.
func (h hider) copies(key string, value []byte) []byte {
	if !h.HasCopies() {
		return value
	}
	replace := func(_, text string) string {
		hidden := h.Text(text)
		if hidden == text || h.isInSetup(text) || redact.IsPlainWord(text) {
			return text
		}
		return hidden
	}
	if !redact.IsSecret(key) {
		return h.CredentialsInJSON(value, replace)
	}
	var secret struct{ Metadata json.RawMessage }
	_ = json.Unmarshal(value, &secret) // any other value was hashed as a whole
	return bytes.Replace(value, secret.Metadata, h.CredentialsInJSON(secret.Metadata, replace), 1)
}

// isInSetup is true of a password that the student has moved from one of the setup's objects to a Secret.
func (h hider) isInSetup(text string) bool {
	return strings.Contains(h.setup, textmask.Quoted(text)[0])
}

// HidesValues reports whether a lab's submission would hide a value outside its Secret, if nothing was given to the
// student.
func HidesValues(ctx context.Context, db sqlx.QueryerContext) (bool, error) {
	h, err := readKnown(ctx, db, []string{""})
	if err != nil || h.Known == nil {
		return false, err
	}
	type row struct {
		Key   string `db:"key"`
		Value []byte `db:"value"`
	}
	var rows []row
	if err := sqlx.SelectContext(ctx, db, &rows, `SELECT key, value FROM kv WHERE value IS NOT NULL`); err != nil {
		return false, fmt.Errorf("read the objects: %w", err)
	}
	return slices.ContainsFunc(rows, func(r row) bool {
		return !redact.IsSecret(r.Key) && !bytes.Equal(h.copies(r.Key, h.Messages(r.Value)), r.Value)
	}), nil
}
