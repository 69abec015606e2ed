package classdb

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"
)

func TestOtherFilesAreLeftAlone(t *testing.T) {
	dir := t.TempDir()
	notes := filepath.Join(dir, "notes")
	database := filepath.Join(dir, "other.db")
	check(t, os.WriteFile(notes, bytes.Repeat([]byte("notes "), 100), 0o600))
	other := sqlx.MustOpen("sqlite", database)
	other.MustExec(`CREATE TABLE t (c)`)
	check(t, other.Close())
	for path, want := range map[string]string{notes: "not a database", database: "not a class"} {
		before, _ := os.ReadFile(path)
		_, err := connect(path)
		if after, _ := os.ReadFile(path); !strings.Contains(fmt.Sprint(err), want) || !bytes.Equal(before, after) {
			t.Errorf("%s: got %v, want %s and no change", path, err, want)
		}
	}
	path := filepath.Join(dir, "class.db")
	for range 2 { // a new class, and then an existing one
		db, err := connect(path)
		check(t, err)
		if _, err := connect(path); !strings.Contains(fmt.Sprint(err), "another program is using it") {
			t.Errorf("a second hub got %v", err)
		}
		check(t, db.Close())
	}
}
