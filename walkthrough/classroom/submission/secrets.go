package submission

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/inspect/redact"
)

// readKnown returns the Secret values to hide in a submission's messages. A grader reads those messages, so two rules
// keep its verdicts:
//
//   - It can expect only a value that the exercise gave to the student, in the given text or in a lab's setup. Such a
//     value is no secret of the student, and stays visible.
//   - It can compare messages with each other, so each value has a placeholder of its own.
//
// A value can still equal a word that the grader looks for. The grader then leaves that criterion undecided.
func readKnown(ctx context.Context, db sqlx.QueryerContext, given []string) (*redact.Known, error) {
	text := strings.Join(given, "\n")
	var setup int64 // the revision of the marker, which a lab's setup creates last
	err := sqlx.GetContext(ctx, db, &setup,
		`SELECT coalesce(min(mod_revision), 0) FROM kv WHERE key = '/registry/configmaps/kube-public/lab'`)
	if err != nil {
		return nil, fmt.Errorf("find the end of the setup: %w", err)
	}
	hidden := 0
	return redact.ReadKnownFunc(ctx, db, func(value string, revision int64) string {
		if len(given) > 0 && (revision <= setup || strings.Contains(text, value)) {
			return ""
		}
		hidden++
		return fmt.Sprintf("%s%d)", PlaceholderStart, hidden)
	})
}

// HidesMessages reports whether a lab's submission would hide a value in a message, if nothing was given to the student.
func HidesMessages(ctx context.Context, db sqlx.QueryerContext) (bool, error) {
	known, err := readKnown(ctx, db, []string{""})
	if err != nil || known == nil {
		return false, err
	}
	var values [][]byte
	if err := sqlx.SelectContext(ctx, db, &values, `SELECT value FROM kv WHERE value IS NOT NULL`); err != nil {
		return false, fmt.Errorf("read the messages: %w", err)
	}
	return slices.ContainsFunc(values, func(value []byte) bool { return !bytes.Equal(known.Messages(value), value) }), nil
}
