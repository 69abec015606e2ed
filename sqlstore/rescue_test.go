package sqlstore_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/sqlstore"
)

func TestRescuedWritesAreNotIgnored(t *testing.T) {
	d := openUnchecked(t)
	d.putKeys(5)
	foreign(t, d.Path(), `BEGIN; SELECT count(*) FROM kv`)
	must(t, os.Remove(d.Path()+"-wal"))
	d.putKeys(5)
	wantCode(t, d.CheckPlace(), sqlstore.CodeClosed)
	rescued, err := os.ReadFile(d.Path() + ".rescued")
	must(t, err)

	for name, change := range map[string]func(path string) error{
		"behind":  func(string) error { return nil },
		"missing": os.Remove,
		"damaged": func(path string) error { return os.Truncate(path, 100) },
	} {
		t.Run(name, func(t *testing.T) {
			path := plainCopy(t, d.Path())
			must(t, change(path))
			must(t, os.WriteFile(path+".rescued.2", rescued, 0o600))
			if _, err := openAt(t, path); err == nil || !strings.Contains(err.Error(), ".rescued.2") {
				t.Fatalf("got %v, want an error that names the file", err)
			}

			must(t, os.WriteFile(path, rescued, 0o600)) // copied, so that the rescued file is still there
			warnings, err := sqlstore.CheckRescued(t.Context(), path)
			if err != nil || len(warnings) != 1 {
				t.Errorf("got %q and %v, want one warning", warnings, err)
			}
			wantKeys(t, path, 10)
		})
	}
}

func TestUnreadableLockIsUnknown(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "cluster.db")
	must(t, sqlstore.CheckUnlocked(path))
	must(t, os.Symlink("cluster.lock", filepath.Join(dir, "cluster.lock"))) // not even root can open a loop
	wantCode(t, sqlstore.CheckUnlocked(path), sqlstore.CodeOpen)
}
