package play

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/internal/base/program"
)

// The sqlite3 of a desk is always kuberow, because a session must learn of each command. In a student's shell, it
// passes the command on to an installed sqlite3. That program can write files and run others, even from a SELECT, so
// an untrusted exercise and [Desk.Type] keep the built-in one.

// installedSQLiteVariable is not empty in the shells that allow an installed sqlite3.
const installedSQLiteVariable = "KUBEROW_INSTALLED_SQLITE"

// InstalledSQLite returns the path of the sqlite3 that should run these arguments, or "" for the built-in one.
func InstalledSQLite(ctx context.Context, args []string) string {
	if os.Getenv(installedSQLiteVariable) == "" || slices.ContainsFunc(args, needsBuiltInSQLite) {
		return ""
	}
	self, err := os.Executable()
	if err != nil {
		return ""
	}
	for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
		path := program.Path(dir, "sqlite3")
		if filepath.IsAbs(path) && !program.Same(self, path) && isRecentSQLite(ctx, path) {
			return path
		}
	}
	return ""
}

// needsBuiltInSQLite is true for kuberow's own dot commands, and for a cluster.db that does not exist. sqlite3 would
// create that file, and an empty .kuberow/cluster.db hides the members below it.
func needsBuiltInSQLite(arg string) bool {
	if filepath.Base(arg) == "cluster.db" && !strings.HasPrefix(arg, "file:") {
		_, err := os.Stat(arg)
		return err != nil
	}
	return strings.HasPrefix(arg, ".describe") || strings.HasPrefix(arg, ".entry")
}

// isRecentSQLite reports whether a program is sqlite3 3.37 or later, which STRICT tables need.
func isRecentSQLite(ctx context.Context, path string) bool {
	cmd := exec.CommandContext(ctx, path, "-init", os.DevNull, "-version") // ~/.sqliterc may print something
	// The program may be another build of kuberow, which must not search in turn.
	cmd.Env = append(os.Environ(), installedSQLiteVariable+"=")
	version, err := cmd.Output()
	if err != nil {
		return false
	}
	var minor int
	_, err = fmt.Sscanf(string(version), "3.%d", &minor)
	return err == nil && minor >= 37
}

// awaitProposals gives the server time to apply SQL writes, for which an installed sqlite3 does not wait.
// A write that takes longer is checked after the student's next command.
func (d *Desk) awaitProposals(ctx context.Context) {
	const query = `SELECT count(*) = 0 FROM proposal WHERE status = 'pending'`
	for _, db := range d.Databases() {
		_ = wait.PollUntilContextTimeout(ctx, 50*time.Millisecond, 5*time.Second, true,
			func(ctx context.Context) (done bool, err error) {
				err = db.GetContext(ctx, &done, query)
				return done, err
			})
	}
}
