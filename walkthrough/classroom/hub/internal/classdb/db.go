// Package classdb holds a class's data, in one SQLite file, and the rules that turn it into deadlines and grades.
// It knows nothing of HTTP, containers or exercises. Each method that writes is one transaction.
//
// The rules are methods of plain values: [Assignment], [Record], [Grade] and [Gradebook].
package classdb

import (
	"crypto/rand"
	"database/sql"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/jmoiron/sqlx"
	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"kuberow/internal/base/dbfile"
	"kuberow/internal/base/gitignore"
)

//go:embed schema.sql
var schema string

//go:embed additions.sql
var additions string

//go:embed version2.sql
var version2 string

const applicationID, schemaVersion = 0x6b726363, 2

// DB is an open class, with its tables grouped by subject.
type DB struct {
	Class       Class
	People      People
	Help        Help
	Assignments Assignments
	Work        Work
	Submissions Submissions
	Grades      Grades

	conn *sqlx.DB
}

// tables is what each subject needs.
type tables struct {
	db  *sqlx.DB
	now func() int64
}

// Open opens or creates a class's file, and keeps other processes out of it until it is closed.
// now returns the time to record, in Unix seconds.
func Open(path string, now func() int64) (*DB, error) {
	conn, err := connect(path)
	if err != nil {
		return nil, err
	}
	t := tables{conn, now}
	return &DB{Class(t), People(t), Help(t), Assignments(t), Work(t), Submissions(t), Grades(t), conn}, nil
}

// Close releases the file.
func (db *DB) Close() error { return db.conn.Close() }

// SQLForTests lets a test stage or inspect rows. The lock keeps it from opening the file itself.
func (db *DB) SQLForTests() *sqlx.DB { return db.conn }

// connect locks the file. Statements run without a context, because canceling one could close the connection that
// holds the lock.
func connect(path string) (*sqlx.DB, error) {
	if err := createFile(path); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, err
	}
	if err := checkJournal(path); err != nil {
		return nil, err
	}
	db, err := sqlx.Open("sqlite", dbfile.URI(path, "mode=rw&_txlock=exclusive&_pragma=locking_mode(exclusive)"+
		"&_pragma=foreign_keys(1)&_pragma=synchronous(full)&_pragma=fullfsync(1)&_pragma=journal_size_limit(0)"))
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(1)
	err = transact(db, func(tx *sqlx.Tx) error {
		if err := initialize(tx); err != nil {
			return err
		}
		_, err := tx.Exec(additions)
		return err
	})
	if e, ok := errors.AsType[*sqlite.Error](err); ok && e.Code()&0xff == sqlite3.SQLITE_BUSY {
		err = errors.New("another program is using it; stop that, or choose another --file")
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open %s: %w", path, err), db.Close())
	}
	return db, nil
}

// createFile creates a class's empty file, which Git does not stage. It will hold everyone's sign-in keys.
func createFile(path string) error {
	if err := dbfile.Reserve(path); err != nil {
		return err
	}
	name := filepath.Base(path)
	err := gitignore.Add(filepath.Dir(path), gitignore.Literal(name), gitignore.Literal(name+"-journal"))
	if err != nil {
		return errors.Join(err, os.Remove(path)) // or the next start would not count it as new
	}
	return nil
}

func initialize(tx *sqlx.Tx) error {
	var file struct{ Application, Version, Objects int }
	err := tx.Get(&file, `SELECT application_id AS application, user_version AS version,
		(SELECT count(*) FROM sqlite_schema) AS objects FROM pragma_application_id, pragma_user_version`)
	switch {
	case err != nil:
		return err
	case file.Objects == 0:
		if _, err = tx.Exec(schema + version2); err == nil {
			_, err = tx.Exec(`INSERT INTO class (code, teacher_key, counts) VALUES (?, ?, ?)`,
				newCode(), rand.Text(), CountBest)
		}
		return err
	case file.Application != applicationID:
		return errors.New("it is not a class; choose another --file")
	case file.Version > schemaVersion:
		return errors.New("a newer kuberow wrote it")
	case file.Version < 2:
		_, err = tx.Exec(version2)
	}
	return err
}

func transact(db *sqlx.DB, f func(*sqlx.Tx) error) error {
	tx, err := db.Beginx()
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }()
	if err := f(tx); err != nil {
		return err
	}
	return tx.Commit()
}

// newCode returns 39 random bits, without the letters that look like digits.
func newCode() string {
	code := strings.NewReplacer("I", "", "O", "").Replace(rand.Text() + rand.Text())
	return code[:4] + "-" + code[4:8]
}

// getOptional is Get for a row that may be missing.
func getOptional(db sqlx.Queryer, into any, query string, args ...any) (found bool, err error) {
	err = sqlx.Get(db, into, query, args...)
	if errors.Is(err, sql.ErrNoRows) {
		return false, nil
	}
	return err == nil, err
}
