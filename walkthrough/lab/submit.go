package lab

import (
	"bufio"
	"compress/gzip"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/jmoiron/sqlx"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"

	"kuberow/internal/base/atomicfile"
	"kuberow/internal/datadir"
	"kuberow/internal/encryption"
	"kuberow/internal/redact"
	"kuberow/sqlstore"
)

// A hand-in is the history of a cluster as rows: in gzip, one line of JSON for each, ["kv",[7,8,0,"/registry/..."]]. There is no schema in
// it, no Raft log but for what was overwritten there, no key, and nothing that follows from other rows. Of a Secret it has names and hashes. The hashes have a salt that nobody
// keeps: within the file equal values look equal, and outside of it nobody can guess a short one.

// handedIn are the rows that a hand-in has, in this order. Of the other tables, live, label, field, owner and resource follow from these, and the rest
// is a member's own. raft_overwritten is, too, but no other row tells what was lost: the hand-in has that of all members.
// volume_file and container_log stay out, because they may contain secrets.
var handedIn = []string{"store", "lease", "request", "kv", overwritten}

const overwritten = "raft_overwritten"

// The columns of kv that are looked into.
const (
	keyColumn     = 3
	versionColumn = 5
	valueColumn   = 7
	managedColumn = 8
)

// inferredColumn is the position of request.cause_inferred.
const inferredColumn = 16

// patience is for a cluster that never settles: a busy machine needs many seconds for what one line causes.
const patience = time.Minute

// HandIn writes the hand-in of a data directory's cluster into the folder where one is, when all that the student's last lines caused has settled, or
// after a while.
func HandIn(ctx context.Context, dir string, settled func(ctx context.Context, revision int64) (bool, error)) (name string, size int64, err error) {
	return handIn(ctx, dir, "", settled)
}

func handIn(
	ctx context.Context, dir, into string, settled func(context.Context, int64) (bool, error),
) (name string, size int64, err error) {
	notHere := fmt.Errorf("no lab was started in %s; run this command in the lab's shell or folder", dir)
	if _, err := os.Stat(dir); err != nil {
		return "", 0, notHere
	}
	servers, err := datadir.MemberDirs(dir)
	if err != nil {
		return "", 0, err
	}
	var files []*sqlx.DB
	for _, member := range servers {
		db, err := datadir.OpenToRead(member)
		if err != nil {
			return "", 0, err
		}
		defer db.Close()
		files = append(files, db)
	}
	db := files[0]
	whose, err := startOf(ctx, db)
	if err != nil {
		return "", 0, err
	}
	if whose == nil {
		return "", 0, notHere
	}
	if err := CheckStudent(whose.Student); err != nil {
		return "", 0, err
	}
	if whose.Forgotten {
		return "", 0, errors.New("the history needed for grading was compacted; start over with kuberow lab reset")
	}
	var typed []int64
	if err := db.SelectContext(ctx, &typed, `SELECT DISTINCT origin FROM request WHERE command <> '' ORDER BY origin DESC LIMIT 10`); err != nil {
		return "", 0, fmt.Errorf("find the most recent commands: %w", err)
	}
	for end := time.Now().Add(patience); len(typed) > 0 && time.Now().Before(end); {
		done, err := settled(ctx, typed[0])
		if err != nil {
			return "", 0, err
		}
		if done {
			typed = typed[1:]
		}
	}
	name = filepath.Join(into, slug(whose.Student)+suffix)
	if err := SubmitTo(ctx, files, name); err != nil {
		return "", 0, err
	}
	info, err := os.Stat(name)
	if err != nil {
		return "", 0, fmt.Errorf("check the submission file: %w", err)
	}
	return name, info.Size(), nil
}

// SubmitTo writes the file that a student hands in; it is there whole, or as it was.
func SubmitTo(ctx context.Context, members []*sqlx.DB, path string) error {
	return replaceSubmission(path, func(out io.Writer) error { return Submit(ctx, members, out) })
}

func replaceSubmission(path string, write func(io.Writer) error) error {
	if err := checkReplaceable(path); err != nil {
		return err
	}
	return atomicfile.WriteFunc(path, write, atomicfile.Options{})
}

// Submit writes what a student hands in, as of one moment. The members of a cluster have the same history, but one may be behind.
func Submit(ctx context.Context, members []*sqlx.DB, out io.Writer) error {
	newest, others, err := split(ctx, members)
	if err != nil {
		return err
	}
	tx, err := newest.BeginTxx(ctx, nil)
	if err != nil {
		return fmt.Errorf("read the cluster: %w", err)
	}
	defer tx.Rollback()
	packed, err := gzip.NewWriterLevel(out, gzip.BestCompression)
	if err != nil {
		return err
	}
	buffered := bufio.NewWriter(packed)
	lines := json.NewEncoder(buffered)
	lines.SetEscapeHTML(false)
	salt := []byte(rand.Text())
	for _, table := range handedIn {
		if err := writeRows(ctx, tx, table, salt, lines); err != nil {
			return fmt.Errorf("export table %s: %w", table, err)
		}
	}
	for _, db := range others {
		if err := writeRows(ctx, db, overwritten, salt, lines); err != nil {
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

func writeRows(ctx context.Context, db sqlx.QueryerContext, table string, salt []byte, lines *json.Encoder) error {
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
				row[i] = redact.Command(command)
			}
		}
		if table == overwritten {
			row[0] = nil // each member counts its own
		}
		if table == "kv" && row[valueColumn] != nil {
			if row[valueColumn], err = hashed(row[keyColumn].(string), row[valueColumn].(string), salt); err != nil {
				return err
			}
		}
		if err := lines.Encode([]any{table, row}); err != nil {
			return err
		}
	}
	return rows.Err()
}

// hashed replaces the Secret values in a stored object with hashes. The grader accepts an object only in the
// API server's own encoding, so a changed one is encoded again through its Go type.
func hashed(key, value string, salt []byte) (string, error) {
	text := redact.Hashed(key, []byte(value), salt)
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
