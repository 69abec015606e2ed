package dbfile

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

func TestSessionErasesWhatItDeletes(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("main.db", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := OpenSession(t.Context(), "main.db")
	if err != nil {
		t.Fatal(err)
	}
	_, err = s.Conn.ExecContext(t.Context(), `ATTACH 'other.db' AS other;
		CREATE TABLE main.t AS SELECT 'hunter' || 2 AS v; CREATE TABLE other.t AS SELECT * FROM main.t;
		DELETE FROM main.t WHERE v <> ''; DELETE FROM other.t WHERE v <> ''`)
	if closeErr := s.Close(); err != nil || closeErr != nil {
		t.Fatal(err, closeErr)
	}
	files, _ := filepath.Glob("*") // the pattern is valid
	for _, file := range files {
		if content, err := os.ReadFile(file); err != nil || bytes.Contains(content, []byte("hunter2")) {
			t.Errorf("%s keeps the deleted value (%v)", file, err)
		}
	}
}
