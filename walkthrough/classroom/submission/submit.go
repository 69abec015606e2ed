package submission

import (
	"bufio"
	"compress/gzip"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"github.com/jmoiron/sqlx"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"

	"kuberow/api/encryption"
	"kuberow/internal/base/atomicfile"
	"kuberow/sqlstore"
	"kuberow/walkthrough/inspect/redact"
)

// A hand-in is the history of a cluster as rows: in gzip, one line of JSON for each, ["kv",[7,8,0,"/registry/..."]]. There is no schema in
// it, no Raft log but for what was overwritten there, no key, and nothing that follows from other rows. Of a Secret it has names and hashes. The hashes have a salt that nobody
// keeps: within the file equal values look equal, and outside of it nobody can guess a short one.

// Tables are the rows that a hand-in has, in this order. Of the other tables, live, label, field, owner and resource follow from these, and the rest
// is a member's own. raft_overwritten is, too, but no other row tells what was lost: the hand-in has that of all members.
// volume_file and container_log stay out, because they may contain secrets.
var Tables = []string{"store", "lease", "request", "kv", overwritten}

const overwritten = "raft_overwritten"

// The columns of kv that are looked into.
const (
	KeyColumn     = 3
	VersionColumn = 5
	ValueColumn   = 7
	ManagedColumn = 8
)

// InferredColumn is the position of request.cause_inferred.
const InferredColumn = 16

// WriteFile writes the file that a student hands in; it is there whole, or as it was.
func WriteFile(ctx context.Context, members []*sqlx.DB, path string, given ...string) error {
	return replaceSubmission(path, func(out io.Writer) error { return Write(ctx, members, out, given...) })
}

func replaceSubmission(path string, write func(io.Writer) error) error {
	if err := checkReplaceable(path); err != nil {
		return err
	}
	return atomicfile.WriteFunc(path, write, atomicfile.Options{})
}

// Write writes what a student hands in, as of one moment. The members of a cluster have the same history, but one may be behind.
// given is the exercise's own text; see hider.
func Write(ctx context.Context, members []*sqlx.DB, out io.Writer, given ...string) error {
	newest, others, err := split(ctx, members)
	if err != nil {
		return err
	}
	tx, err := newest.BeginTxx(ctx, nil)
	if err != nil {
		return fmt.Errorf("read the cluster: %w", err)
	}
	defer tx.Rollback()
	known, err := readKnown(ctx, tx, given)
	if err != nil {
		return err
	}
	packed, err := gzip.NewWriterLevel(out, gzip.BestCompression)
	if err != nil {
		return err
	}
	buffered := bufio.NewWriter(packed)
	lines := json.NewEncoder(buffered)
	lines.SetEscapeHTML(false)
	salt := []byte(rand.Text())
	for _, table := range Tables {
		if err := writeRows(ctx, tx, table, salt, known, lines); err != nil {
			return fmt.Errorf("export table %s: %w", table, err)
		}
	}
	for _, db := range others {
		if err := writeRows(ctx, db, overwritten, salt, known, lines); err != nil {
			return fmt.Errorf("export table %s: %w", overwritten, err)
		}
	}
	if err := buffered.Flush(); err != nil {
		return err
	}
	return packed.Close()
}

// split gives the member that has most of the history, and the others.
func split(ctx context.Context, members []*sqlx.DB) (newest *sqlx.DB, others []*sqlx.DB, err error) {
	best, most := 0, int64(-1)
	for i, db := range members {
		var revision int64
		if err := db.GetContext(ctx, &revision, `SELECT current_revision FROM store`); err != nil {
			return nil, nil, fmt.Errorf("read a member's revision: %w", err)
		}
		if revision > most {
			best, most = i, revision
		}
	}
	return members[best], slices.Delete(slices.Clone(members), best, best+1), nil
}

func writeRows(
	ctx context.Context, db sqlx.QueryerContext, table string, salt []byte, known hider, lines *json.Encoder,
) error {
	rows, err := db.QueryxContext(ctx, `SELECT `+sqlstore.Columns(table)+` FROM `+table+` ORDER BY 1`)
	if err != nil {
		return err
	}
	defer rows.Close()
	columns, err := rows.Columns()
	if err != nil {
		return err
	}
	for rows.Next() {
		row, err := rows.SliceScan()
		if err != nil {
			return err
		}
		for i, cell := range row {
			if bytes, ok := cell.([]byte); ok {
				row[i] = string(bytes)
			}
			if command, ok := row[i].(string); ok && columns[i] == "command" {
				row[i] = known.Text(redact.Command(command))
			}
		}
		if table == overwritten {
			row[0] = nil // each member counts its own
		}
		if table == "kv" && row[ValueColumn] != nil {
			value := known.Messages([]byte(row[ValueColumn].(string)))
			if row[ValueColumn], err = known.hashed(row[KeyColumn].(string), string(value), salt); err != nil {
				return err
			}
		}
		if err := lines.Encode([]any{table, row}); err != nil {
			return err
		}
	}
	return rows.Err()
}

// hashed replaces the Secret values in a stored object with hashes, and hides their copies. The grader accepts an
// object only in the API server's own encoding, so a changed one is encoded again through its Go type.
func (h hider) hashed(key, value string, salt []byte) (string, error) {
	text := h.copies(key, redact.Hashed(key, []byte(value), salt))
	if string(text) == value {
		return value, nil
	}
	if row := encryption.ParseRow(text); row != nil {
		return string(row.JSON()), nil
	}
	typed, _, err := scheme.Codecs.UniversalDeserializer().Decode(text, nil, nil)
	if runtime.IsNotRegisteredError(err) {
		return string(text), nil
	}
	if err != nil {
		return "", fmt.Errorf("hash the Secret values in %q: %w", key, err)
	}
	text, err = json.Marshal(typed)
	return string(text), err
}
