package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/play"
)

func TestOnlyATrustedShellRunsTheInstalledSQLite(t *testing.T) {
	const version, query = "3.99.0", "sqlite3 .kuberow/cluster.db 'SELECT 1'"
	bin := t.TempDir()
	if err := os.WriteFile(filepath.Join(bin, "sqlite3"), []byte("#!/bin/sh\necho "+version), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin)
	t.Setenv("KUBEROW_INSTALLED_SQLITE", "1") // as in the shell of another lesson
	for _, restricted := range []bool{false, true} {
		t.Run(fmt.Sprint("restricted=", restricted), func(t *testing.T) {
			d, err := play.Open(t.Context(), play.Options{Dir: t.TempDir(), Restricted: restricted})
			if err != nil {
				t.Fatal(err)
			}
			defer closed(t, d)
			if strings.Contains(typed(t, d, query, 0), version) {
				t.Error("an exercise's own command ran the installed sqlite3")
			}
			shell, err := d.Shell(t.Context(), play.Terminal{Shell: "/bin/sh"})
			if err != nil {
				t.Fatal(err)
			}
			shell.Args = []string{"sh", "-c", query}
			out, err := shell.CombinedOutput()
			if err != nil || strings.Contains(string(out), version) == restricted {
				t.Errorf("the shell printed %q: %v", out, err)
			}
		})
	}
}
