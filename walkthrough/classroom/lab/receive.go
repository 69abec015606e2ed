package lab

import (
	"bufio"
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/url"
	"os"
	"path"
	"strings"
	"sync"

	"github.com/jmoiron/sqlx"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/kinds"
	"kuberow/api/kinds/builtin"
	"kuberow/api/rest"
	"kuberow/server"
	"kuberow/sqlstore"
	"kuberow/tables"
	"kuberow/walkthrough/classroom/submission"
)

// Receiving a hand-in: from rows of a stranger to a database that can be asked. Everything in it may be a lie, so
//
//	the rows go into a file that this binary made, with its tables and views;
//	each object must be, byte for byte, as the API writes it, under the key that it names;
//	live, label, field, owner and resource are computed anew;
//	then all invariants of `kuberow check` must hold.
//
// A refusal is an error whose text the teacher reads. It may quote the stranger, and is made plain where it is printed.

// The limits of a hand-in. A lab of an hour has 3,000 rows and 4 MB; a terminal that was left open for a day some 40,000.
const (
	maxLine     = 8 << 20
	maxUnpacked = 128 << 20
	maxRows     = 200_000
)

const receiptTable = `CREATE TABLE ` + submission.ReceiptRow + ` (text TEXT NOT NULL)`

// makeEmpty makes the file that each hand-in begins with.
func makeEmpty(ctx context.Context, path string) error {
	emptyFile.Lock()
	defer emptyFile.Unlock()
	if emptyFile.content != nil {
		return os.WriteFile(path, emptyFile.content, 0o600)
	}
	if err := createEmpty(ctx, path); err != nil {
		return err
	}
	content, err := os.ReadFile(path)
	if err == nil {
		emptyFile.content = content
	}
	return err
}

// emptyFile is the first result of createEmpty. Installing the views is slow, and a class's hub grades many times.
var emptyFile struct {
	sync.Mutex
	content []byte
}

func createEmpty(ctx context.Context, path string) error {
	store, err := sqlstore.Open(ctx, sqlstore.Options{Path: path, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	err = store.WithWriter(ctx, func(ctx context.Context, db *sqlx.Conn) error {
		if err := tables.Install(ctx, db); err != nil {
			return err
		}
		var drop []string // the triggers keep out whoever is not the server
		if err := db.SelectContext(ctx, &drop, `SELECT 'DROP TRIGGER ' || name FROM sqlite_schema WHERE type = 'trigger'`); err != nil {
			return err
		}
		_, err := db.ExecContext(ctx, strings.Join(append(drop, `DELETE FROM store`, receiptTable), ";\n"))
		return err
	})
	if err := errors.Join(err, store.Close()); err != nil {
		return fmt.Errorf("create an empty database: %w", err)
	}
	return nil
}

// receive makes a database of a hand-in. marks get what no two clusters share, also when it is refused.
func receive(ctx context.Context, t *task, handin io.Reader, marks *marks) (*sqlx.DB, error) {
	empty, err := os.ReadFile(t.Empty)
	if err == nil {
		err = os.WriteFile(t.Scratch, empty, 0o600)
	}
	if err != nil {
		return nil, fmt.Errorf("create a database: %w", err)
	}
	// nothing has to outlive the grading, so nothing is synced or can be rolled back
	name := url.URL{Scheme: "file", Opaque: (&url.URL{Path: t.Scratch}).EscapedPath(), RawQuery: "_pragma=locking_mode(exclusive)&_pragma=journal_mode(off)&_pragma=synchronous(off)"}
	db, err := sqlx.Open("sqlite", name.String())
	if err != nil {
		return nil, fmt.Errorf("open a database: %w", err)
	}
	db.SetMaxOpenConns(1)
	if err = submission.LimitSQL(ctx, db); err == nil {
		err = fill(ctx, db, handin, marks)
	}
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return db, nil
}

func fill(ctx context.Context, db *sqlx.DB, handin io.Reader, marks *marks) error {
	registry, err := kinds.NewRegistry(builtin.Resources()...)
	if err != nil {
		return err
	}
	byPrefix := map[string]*kinds.Resource{}
	for _, r := range registry.All() {
		if r.Prefix != "" && byPrefix[r.Prefix+"/"] == nil {
			byPrefix[r.Prefix+"/"] = r
		}
	}
	tx, err := db.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := insert(ctx, tx, handin, byPrefix, marks); err != nil {
		return err
	}
	for prefix, r := range byPrefix {
		if _, err := tx.ExecContext(ctx, `INSERT INTO resource (prefix, api_group, resource) VALUES (?, ?, ?)`, prefix, r.Group, r.Name); err != nil {
			return err
		}
	}
	fields := func(o sqlstore.ObjectRef, value []byte) ([]sqlstore.Pair, error) {
		r := registry.Get(schema.GroupResource{Group: o.Group, Resource: o.Resource})
		if r == nil { // a custom resource
			return nil, nil
		}
		return rest.FieldsOf(r, value)
	}
	if err := sqlstore.Derive(ctx, tx, fields); err != nil {
		return err
	}
	problems, err := sqlstore.Check(ctx, tx)
	if err == nil && len(problems) > 0 {
		err = fmt.Errorf("its history is inconsistent: invariant %q is violated: %s", problems[0].Invariant, problems[0].Detail)
	}
	if err != nil {
		return err
	}
	return tx.Commit()
}

// insert reads line after line, within the limits.
func insert(ctx context.Context, tx *sqlx.Tx, handin io.Reader, byPrefix map[string]*kinds.Resource, marks *marks) error {
	packed, err := submission.Decompress(handin)
	if err != nil {
		return fmt.Errorf("not a submission file: %w", err)
	}
	inserts := map[string]*sql.Stmt{}
	for _, table := range append([]string{submission.ReceiptRow}, submission.Tables...) {
		var columns int
		if err := tx.GetContext(ctx, &columns, `SELECT count(*) FROM pragma_table_info(?)`, table); err != nil {
			return err
		}
		if inserts[table], err = tx.PrepareContext(ctx, `INSERT INTO `+table+` VALUES (?`+strings.Repeat(`, ?`, columns-1)+`)`); err != nil {
			return err
		}
		defer inserts[table].Close()
	}
	unpacked := &io.LimitedReader{R: packed, N: maxUnpacked}
	lines := bufio.NewScanner(unpacked)
	lines.Buffer(nil, maxLine)
	n := 0
	for lines.Scan() && lines.Err() == nil { // what is left before an error is no row
		if n++; n > maxRows {
			return fmt.Errorf("the submission has more than %d rows", maxRows)
		}
		table, row, err := readRow(lines.Bytes())
		if err == nil && inserts[table] == nil {
			err = fmt.Errorf("unexpected table %q", table)
		}
		if err == nil && table == "kv" {
			err = checkObject(byPrefix, row)
		}
		if table == "request" && len(row) == submission.InferredColumn { // submitted before schema 5
			row = append(row, int64(0))
		}
		if err == nil {
			_, err = inserts[table].ExecContext(ctx, row...)
		}
		if err != nil {
			return fmt.Errorf("row %d: %w", n, err)
		}
		marks.add(table, row)
	}
	switch err := lines.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return fmt.Errorf("row %d has more than %d MB", n+1, maxLine>>20)
	case unpacked.N == 0:
		return fmt.Errorf("the submission expands to more than %d MB", maxUnpacked>>20)
	case err != nil:
		return fmt.Errorf("the file is corrupt or truncated: %w", err)
	}
	return nil
}

// readRow reads a line. Cells are text, whole numbers or null.
func readRow(line []byte) (table string, row []any, err error) {
	parts := []any{&table, &row}
	d := json.NewDecoder(bytes.NewReader(line))
	d.UseNumber()
	if err := d.Decode(&parts); err != nil {
		return "", nil, fmt.Errorf("invalid row: %w", err)
	}
	for i, cell := range row {
		switch cell := cell.(type) {
		case nil, string:
		case json.Number:
			if row[i], err = cell.Int64(); err != nil {
				return "", nil, fmt.Errorf("invalid row: %w", err)
			}
		default:
			return "", nil, fmt.Errorf("cell %d is neither text nor a number", i+1)
		}
	}
	return table, row, nil
}

// checkObject refuses what the API would not have written.
func checkObject(byPrefix map[string]*kinds.Resource, row []any) error {
	if len(row) <= submission.ManagedColumn {
		return errors.New("too few columns")
	}
	key, _ := row[submission.KeyColumn].(string)
	value, text := row[submission.ValueColumn].(string)
	managed, _ := row[submission.ManagedColumn].(string)
	switch {
	case managed != "" && !json.Valid([]byte(managed)):
		return fmt.Errorf("the managedFields of %s are not valid JSON", key)
	case row[submission.ValueColumn] == nil: // a deletion, or what the invariants refuse
		return nil
	case !text:
		return fmt.Errorf("the value of %s is not an object", key)
	case strings.HasPrefix(key, server.Agreed) && json.Valid([]byte(value)):
		return nil
	}
	parts := strings.SplitAfterN(key, "/", 5)
	for n := min(len(parts), 4); n > 2; n-- { // /registry/services/specs/ or /registry/pods/
		if r := byPrefix[strings.Join(parts[:n], "")]; r != nil {
			return checkResource(byPrefix, r, key, []byte(value))
		}
	}
	if json.Unmarshal([]byte(value), new(string)) != nil { // a node port that is taken holds a name
		return fmt.Errorf("unknown Kubernetes storage key %s", key)
	}
	return nil
}

// checkResource validates an object of a known resource. A CRD makes its resource known for the rows that follow.
func checkResource(byPrefix map[string]*kinds.Resource, r *kinds.Resource, key string, value []byte) error {
	if r.Custom {
		var o metav1.PartialObjectMetadata
		if err := json.Unmarshal(value, &o); err != nil || key != path.Join(r.Prefix, o.Namespace, o.Name) {
			return fmt.Errorf("%s is not a custom resource in the API server's storage format", key)
		}
		return nil
	}
	if r.Kind == "CustomResourceDefinition" {
		plural, group, _ := strings.Cut(path.Base(key), ".")
		if prefix := "/registry/" + group + "/" + plural; strings.Contains(group, ".") && byPrefix[prefix+"/"] == nil {
			byPrefix[prefix+"/"] = &kinds.Resource{Group: group, Name: plural, Prefix: prefix, Custom: true}
		}
	}
	return rest.CheckStored(r, key, value)
}
