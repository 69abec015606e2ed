package classdb

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/dbfile"
)

// Identity is the class's row.
type Identity struct {
	Code       string
	TeacherKey string `db:"teacher_key"`
	Enrolling  bool
	Path       string
	Label      string   // distinguishes the class's containers
	Cookie     string   // ends the names of its cookies
	Counts     Counting // for new assignments

	IsBackup bool   // no hub has opened it before
	CopyOf   string // the path of the original, if this is the first time that a copy is opened
}

// Claim reads the class's row, and decides which containers are its own. A file that was moved keeps those that
// hold its unsaved work. A copy or a backup must leave the original's alone, so it gets another label,
// and its students return to their last save.
func (c Class) Claim(path string, newTeacherKey bool) (id Identity, err error) {
	var running []Pair
	err = errors.Join(
		c.db.Get(&id, `SELECT code, teacher_key, enrolling, path, label, cookie, counts FROM class`),
		c.db.Select(&running, `SELECT id AS student, assignment FROM student WHERE container <> '' AND removed_at = 0`))
	if err != nil {
		return id, err
	}
	// Version 1 derived both of these instead of storing them.
	id.Label = cmp.Or(id.Label, fmt.Sprintf("%.5x", sha256.Sum256([]byte(id.TeacherKey+path))))
	id.Cookie = cmp.Or(id.Cookie, fmt.Sprintf("%.4x", sha256.Sum256([]byte(id.TeacherKey))))
	id.IsBackup = strings.HasPrefix(id.Label, backupPrefix)
	elsewhere := !id.IsBackup && id.Path != "" && id.Path != path
	// A file there with another label, such as a backup, is not the original. An unreadable one may be.
	if elsewhere && isAnotherFile(id.Path, path) && cmp.Or(peekLabel(id.Path), id.Label) == id.Label {
		id.CopyOf = id.Path
	}
	var abandoned []Pair
	if id.IsBackup || id.CopyOf != "" || elsewhere && len(running) == 0 {
		id.Label = newLabel()
		abandoned = running
	}
	if newTeacherKey {
		id.TeacherKey = rand.Text()
	}
	id.Path = path
	return id, transact(c.db, func(tx *sqlx.Tx) error {
		for _, p := range abandoned {
			if err := returnToSave(tx, p, c.now(), true); err != nil {
				return err
			}
		}
		_, err := tx.NamedExec(`UPDATE class SET path = :path, label = :label, cookie = :cookie,
			teacher_key = :teacher_key`, id)
		return err
	})
}

func newLabel() string {
	return fmt.Sprintf("%.5x", sha256.Sum256([]byte(rand.Text())))
}

// peekLabel reads the label of a class's file, ignoring its lock and its journal. It returns "" if that fails.
func peekLabel(path string) (label string) {
	db, err := sql.Open("sqlite", dbfile.URI(path, "mode=ro&immutable=1"))
	if err != nil {
		return ""
	}
	defer func() { _ = db.Close() }() // it was only read
	_ = db.QueryRow(`SELECT label FROM class`).Scan(&label)
	return label
}

// isAnotherFile reports whether there may be a file at other that is not the one at path.
func isAnotherFile(other, path string) bool {
	there, err := os.Stat(other)
	if err != nil {
		return !errors.Is(err, fs.ErrNotExist)
	}
	here, err := os.Stat(path)
	return err != nil || !os.SameFile(here, there)
}
