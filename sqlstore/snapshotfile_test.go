package sqlstore_test

import (
	"os"
	"path/filepath"
	"testing"

	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

// Nobody goes on from half a snapshot, or from something else.
func TestWhatIsNoWholeSnapshotIsRefused(t *testing.T) {
	dir := t.TempDir()
	saved := filepath.Join(dir, "saved.db")
	must(t, storetest.Open(t).Backup(t.Context(), saved))
	copied, err := os.ReadFile(saved)
	must(t, err)
	_, err = sqlstore.SealSnapshot(t.Context(), saved)
	must(t, err)
	whole, err := os.ReadFile(saved)
	must(t, err)
	changed := append([]byte(nil), whole...)
	changed[len(changed)/2] ^= 1
	for what, c := range map[string]struct {
		content []byte
		sealed  bool
		code    sqlstore.Code
	}{
		"whole":         {whole, true, ""},
		"a copy":        {copied, false, ""},
		"cut":           {whole[:len(whole)-1000], false, sqlstore.CodeCorrupt},
		"changed":       {changed, false, sqlstore.CodeCorrupt},
		"empty":         {nil, false, sqlstore.CodeForeign},
		"no SQLite":     {make([]byte, 100_000), false, sqlstore.CodeForeign},
		"another's":     {append([]byte("SQLite format 3\x00"), make([]byte, 5000)...), false, sqlstore.CodeForeign},
		"of tomorrow's": {tomorrow(whole), false, sqlstore.CodeNewer},
	} {
		path := filepath.Join(dir, "one.db")
		must(t, os.WriteFile(path, c.content, 0o600))
		s, err := sqlstore.ReadSnapshot(t.Context(), path)
		if sqlstore.CodeOf(err) != c.code || (err == nil) != (c.code == "") || s.Sealed != c.sealed {
			t.Errorf("%s: sealed %v, error %v", what, s.Sealed, err)
		}
	}
}

// tomorrow changes user_version, which SQLite keeps in bytes 60 to 63.
func tomorrow(file []byte) []byte {
	file = append([]byte(nil), file...)
	file[63] = sqlstore.SchemaVersion + 1
	return file
}
