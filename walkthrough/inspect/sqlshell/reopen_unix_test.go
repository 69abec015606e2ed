//go:build unix

package sqlshell_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/walkthrough/inspect/sqlshell"
)

func TestTheShellOpensARestoredFile(t *testing.T) {
	for _, test := range []struct{ before, after, want string }{
		{"", "SELECT 'has ' || count(*) FROM t", "has 0"},
		{"BEGIN; INSERT INTO t VALUES (2)", "COMMIT", "the open transaction was rolled back"},
		{"PRAGMA query_only = 1", "INSERT INTO t VALUES (2)", "readonly"},
	} {
		path := filepath.Join(t.TempDir(), "cluster.db")
		if err := os.WriteFile(path, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		s, err := sqlshell.Open(path, &out)
		if err != nil {
			t.Fatal(err)
		}
		run := func(script string) {
			if err := s.Run(t.Context(), script); err != nil {
				t.Fatal(err)
			}
		}
		run("CREATE TABLE t (v); PRAGMA journal_mode = WAL")
		backup, err := os.ReadFile(path)
		run("INSERT INTO t VALUES (1);" + test.before)
		err = errors.Join(err, os.Remove(path+"-wal"), os.Remove(path+"-shm"), os.WriteFile(path, backup, 0o600))
		if err != nil {
			t.Fatal(err)
		}

		fmt.Fprintln(&out, s.Run(t.Context(), test.after))
		run("SELECT 'ends with ' || count(*) FROM t")
		for _, want := range []string{test.want, "Opened it again", "ends with 0"} {
			if !strings.Contains(out.String(), want) {
				t.Errorf("after %q, the output lacks %q:\n%s", test.before, want, &out)
			}
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}
}
