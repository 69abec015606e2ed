package server

import (
	"os"
	"path/filepath"
	"testing"
)

func TestTheSeedRevealsNoKey(t *testing.T) {
	t.Parallel()
	const (
		query = `SELECT uid FROM live WHERE key = '/registry/namespaces/default'`
		uid   = "ed6ca577-2d51-4610-bc75-c6b0d5f3051b" // as in the releases whose keys derived from the seed
	)
	seen := map[string]bool{}
	for range 2 {
		dir := t.TempDir()
		c := startWith(t, dir, "--deterministic=7")
		var got string
		must(t, c.Database().GetContext(t.Context(), &got, query))
		if got != uid {
			t.Errorf("the first UIDs have changed: got %s, want %s", got, uid)
		}
		must(t, c.Stop())
		keys, err := filepath.Glob(filepath.Join(dir, "pki", "*.key"))
		if err != nil || len(keys) == 0 {
			t.Fatalf("found no keys: %v", err)
		}
		for _, path := range keys {
			key, err := os.ReadFile(path)
			must(t, err)
			if seen[string(key)] {
				t.Errorf("two clusters have the same %s", filepath.Base(path))
			}
			seen[string(key)] = true
		}
	}
}
