package hub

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

	"kuberow/internal/base/dbfile"
)

// loadClass reads the class's row, and decides which containers are its own. A file that was moved keeps those that
// hold its unsaved work. A copy or a backup must leave the original's alone, so it gets another label.
func (h *hub) loadClass(path string) error {
	var lastPath string
	err := h.db.QueryRow(`SELECT code, teacher_key, enrolling, path, label, cookie, counts FROM class`).
		Scan(&h.code, &h.key, &h.enrolling, &lastPath, &h.id, &h.cookieSuffix, &h.counts)
	if err != nil {
		return err
	}
	// Version 1 derived both of these instead of storing them.
	h.id = cmp.Or(h.id, fmt.Sprintf("%.5x", sha256.Sum256([]byte(h.key+path))))
	h.cookieSuffix = cmp.Or(h.cookieSuffix, fmt.Sprintf("%.4x", sha256.Sum256([]byte(h.key))))
	if strings.HasPrefix(h.id, backupPrefix) {
		h.id = newLabel()
		h.log.Print("this is a backup; if you replaced a link or removed someone after making it, do that again")
	} else if lastPath != "" && lastPath != path {
		// A file there with another label, such as a backup, is not the original. An unreadable one may be.
		copied := isAnotherFile(lastPath, path) && cmp.Or(peekLabel(lastPath), h.id) == h.id
		if copied || len(h.containers()) == 0 {
			h.id = newLabel()
		}
		if copied && !h.NewTeacherKey {
			h.log.Printf("this is a copy of %s, with the same links; --new-teacher-key replaces the teacher's", lastPath)
		}
	}
	if h.NewTeacherKey {
		h.key = rand.Text()
	}
	_, err = h.db.Exec(`UPDATE class SET path = ?, label = ?, cookie = ?, teacher_key = ?`,
		path, h.id, h.cookieSuffix, h.key)
	return err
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
