//go:build compat

package compat

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/jmoiron/sqlx"
	_ "modernc.org/sqlite"

	"kuberow/golden/internal/e2e"
)

func TestSQLColumns(t *testing.T) {
	dir := t.TempDir()
	released := columns(t, *releaseBinary, dir)
	t.Run("new cluster", func(t *testing.T) {
		checkKept(t, released, columns(t, *currentBinary, t.TempDir()), "pods.restarts")
	})
	t.Run("upgraded cluster", func(t *testing.T) {
		checkKept(t, released, columns(t, *currentBinary, dir), "pods.restarts")
		output(t, "", *currentBinary, "check", "--data-dir", dir)
	})
	// The release kept what earlier ones promised, so comparing with it covers them. Only their upgrades are separate.
	for _, earlier := range []string{"d44d064", "d4a9d98", "c5f1393"} {
		t.Run("cluster upgraded from "+earlier, func(t *testing.T) {
			dir := t.TempDir()
			database := output(t, currentDir, "gzip", "-dc", "golden/testdata/"+earlier+"/cluster.db.gz")
			if err := os.WriteFile(filepath.Join(dir, "cluster.db"), []byte(database), 0o600); err != nil {
				t.Fatal(err)
			}
			checkKept(t, released, columns(t, *currentBinary, dir), "pods.restarts")
		})
	}
}

// columns starts a server in dir and lists the columns of its tables and views.
func columns(t *testing.T, binary, dir string) (names []string) {
	t.Helper()
	cmd := exec.Command(binary, "serve", "--data-dir", dir, "--secure-port", "0", "--container-runtime", "simulated")
	e2e.Must(t, e2e.Serve(t, cmd).Stop(os.Interrupt))
	db, err := sqlx.Open("sqlite", filepath.Join(dir, "cluster.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	err = db.SelectContext(t.Context(), &names, `SELECT s.name || '.' || c.name
		FROM sqlite_schema AS s, pragma_table_xinfo(s.name) AS c WHERE s.type IN ('table', 'view')`)
	if err != nil {
		t.Fatal(err)
	}
	return names
}
