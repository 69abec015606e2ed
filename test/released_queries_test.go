//go:build compat

package test

import (
	"compress/gzip"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/server/datadir"
	"kuberow/test/e2e"
	"kuberow/walkthrough/inspect/sqlshell"
)

// queryStart matches where a query may begin in a page, a lesson or a lab. Its end is the first of queryEnd.
var (
	queryStart = regexp.MustCompile(`(?m)(?:^ *|["` + "`" + `]|: |; )(SELECT|WITH) `)
	queryEnd   = regexp.MustCompile("(?m);|`|\"\\s*($|[|>])|^\\s*$|^\\s*(- |[a-z]+:( |$))")
)

// Whatever SQLite compiles on a file of the release is a query of that release, so the search may find too much.
func TestReleasedQueriesCompile(t *testing.T) {
	t.Parallel()
	released := filepath.Join(t.TempDir(), "cluster.db")
	unpack(t, "testdata/"+manualCommit+"/pods/cluster.db.gz", released)
	upgraded, remove, err := datadir.TemporaryUpgrade(t.Context(), released)
	e2e.Must(t, err)
	defer remove()
	shell, err := sqlshell.Open(upgraded, io.Discard)
	e2e.Must(t, err)
	defer func() { e2e.Must(t, shell.Close()) }()
	before := sqlx.MustConnect("sqlite", released)
	defer func() { e2e.Must(t, before.Close()) }()

	compiled := 0
	for query, file := range queriesIn(t, releasedFiles(t, "README.md", "docs", "examples", "walkthrough")) {
		query = "SELECT 1 FROM (" + query + "\n) LIMIT 0"
		if _, err := before.ExecContext(t.Context(), query); err != nil {
			continue
		}
		compiled++
		if err := shell.Run(t.Context(), query); err != nil {
			t.Errorf("%s: %s: %v", file, query, err)
		}
	}
	t.Logf("%d queries", compiled)
	if compiled < 450 {
		t.Errorf("found only %d queries", compiled)
	}
}

// queriesIn returns a file for each text that looks like a query.
func queriesIn(t *testing.T, files fs.FS) map[string]string {
	found := map[string]string{}
	e2e.Must(t, fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !slices.Contains([]string{".md", ".yaml", ".sql"}, path.Ext(name)) {
			return err
		}
		text := readReleased(t, files, name)
		if path.Ext(name) == ".sql" {
			found[strings.TrimSuffix(strings.TrimSpace(text), ";")] = name
		}
		for _, start := range queryStart.FindAllStringSubmatchIndex(text, -1) {
			query := text[start[2]:]
			if end := queryEnd.FindStringIndex(query); end != nil {
				query = query[:end[0]]
			}
			found[query] = name
		}
		return nil
	}))
	return found
}

func unpack(t *testing.T, from, to string) {
	compressed, err := os.Open(from)
	e2e.Must(t, err)
	defer func() { _ = compressed.Close() }()
	reader, err := gzip.NewReader(compressed)
	e2e.Must(t, err)
	content, err := io.ReadAll(reader)
	e2e.Must(t, err)
	e2e.Must(t, os.WriteFile(to, content, 0o600))
}
