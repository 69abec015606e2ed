package sqlshell

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"
	"golang.org/x/term"

	"kuberow/sqlstore/storetest"
	"kuberow/tables"
)

func tempFile(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func openCSV(t *testing.T, path string, statements ...string) (*Shell, *strings.Builder) {
	t.Helper()
	var out strings.Builder
	s, err := Open(path, &out)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	s.Format = "csv"
	s.NoHeader = true
	s.Stderr = io.Discard
	for _, statement := range statements {
		if err := s.Run(t.Context(), statement); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
	return s, &out
}

func TestPipedInput(t *testing.T) {
	for _, c := range []struct{ in, out, err string }{
		{"SELECT 1; SELECT 2;\nSELECT\n3", "1\n2\n3\n", ""},
		{"SELECT 'a;\n.quit\nb';", "\"a;\n.quit\nb\"\n", ""},
		{"-- comment\n.timeout 50\nPRAGMA busy_timeout; -- why\n.quit\nSELECT 2;", "50\n", ""},
		{"SELECT nonsense;\nSELECT 2;", "2\n", "failed"},
		{"\ufeff.timeout 1 \r\nSELECT 1; \r\n", "1\n", ""},
		{"\xff\xfe" + strings.Join(strings.Split("SELECT 1;\r\n", ""), "\x00") + "\x00", "1\n", ""},
		{"-- comment\r.timeout 1\rSELECT 1;\rSELECT 2", "1\n2\n", ""},
		{"SELECT 1;\nSELECT length('a\rb'), instr('a\rb', char(13))", "1\n3,2\n", ""},
		{"SELECT 1\nWHERE 'caf\xe9';", "", "UTF-8"},
	} {
		s, out := openCSV(t, tempFile(t, ""))
		in, err := os.Open(tempFile(t, c.in))
		if err != nil {
			t.Fatal(err)
		}
		err = s.Talk(t.Context(), in)
		in.Close()
		if out.String() != c.out || (err != nil) != (c.err != "") || err != nil && !strings.Contains(err.Error(), c.err) {
			t.Errorf("%q: got %q, %v; want %q, %s", c.in, out, err, c.out, c.err)
		}
	}
}

func TestFormats(t *testing.T) {
	const query = `SELECT 1 AS a, 1.5 AS a, NULL AS b, char(27, 155) || ',<' AS c, x'ff' AS d`
	for _, c := range []struct{ format, query, want string }{
		{"csv", query, "a,a,b,c,d\n1,1.5,,\"\x1b\u009b,<\",/w==\n"},
		{"csv", "SELECT NULL AS a", "a\n\"\"\n"},
		{"json", query, `[{"a":1,"a:1":1.5,"b":null,"c":"\u001b\u009b,<","d":"/w=="}]` + "\n"},
		{"json", query + " WHERE 0", "[]\n"},
		{"table", "SELECT char(27) || '[31m' AS \"\x1b\"", `\x1b = \x1b[31m` + "\n"},
	} {
		s, out := openCSV(t, tempFile(t, ""))
		s.Format = c.format
		s.NoHeader = false
		s.Width = 1
		if err := s.Run(t.Context(), c.query); err != nil || out.String() != c.want {
			t.Errorf("%s: got %q, %v; want %q", c.format, out, err, c.want)
		}
	}
}

func TestInterruptRollsBack(t *testing.T) {
	s, out := openCSV(t, tempFile(t, ""), "CREATE TEMP TABLE t (a); BEGIN; INSERT INTO t VALUES (1)")
	ctx, cancel := context.WithCancel(t.Context())
	go cancel()
	err := s.Run(ctx, "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i+1 FROM n) SELECT i FROM n WHERE i < 5")
	if !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	if err := s.Run(t.Context(), "BEGIN; SELECT count(*) FROM t"); err != nil || out.String() != "0\n" {
		t.Errorf("got %q, %v", out, err)
	}
}

func TestOlderViewsAreNotRead(t *testing.T) {
	store := storetest.Open(t)
	err := store.WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error {
		err := tables.Install(ctx, db)
		_, replaceErr := db.ExecContext(ctx, "DROP VIEW known_scopes; CREATE VIEW known_scopes AS\n"+
			"-- managed by kuberow: edits are overwritten\nSELECT 'older'")
		return errors.Join(err, replaceErr)
	})
	if err := errors.Join(err, store.Close()); err != nil {
		t.Fatal(err)
	}
	s, out := openCSV(t, store.Path())
	s.ReadUpgraded(t.Context())
	err = errors.Join(s.Run(t.Context(), "SELECT * FROM known_scopes"), s.Run(t.Context(), "CREATE TABLE t AS SELECT 1"))
	if err != nil || !strings.HasPrefix(out.String(), "*\n") {
		t.Errorf("got %q, %v", out, err)
	}
	if _, out := openCSV(t, store.Path(), "SELECT * FROM t"); out.String() != "1\n" {
		t.Errorf("the file has %q of the write", out)
	}
}

func TestBackup(t *testing.T) {
	path := filepath.Join(t.TempDir(), "my copy.db")
	s, _ := openCSV(t, tempFile(t, ""), "CREATE TABLE t AS SELECT 1", ".backup '"+path+"'", "DELETE FROM t")
	if err := s.Run(t.Context(), `.backup main "`+path+`"`); !errors.Is(err, os.ErrExist) {
		t.Errorf("backup to an existing file: %v", err)
	}
	if _, out := openCSV(t, path, "SELECT * FROM t"); out.String() != "1\n" {
		t.Errorf("the copy holds %q", out)
	}
}

func TestCompletion(t *testing.T) {
	s, _ := openCSV(t, tempFile(t, ""),
		`CREATE TABLE pods (restarts); CREATE TABLE podtemplates (result); CREATE TABLE "backups.a.io" (phase)`)
	for head, want := range map[string]string{
		".ta": ".tables", "sel": "SELECT", "SELECT ph": "SELECT phase", "SELECT 'ph": "SELECT 'ph ",
		"from p": "from pod", "from podt": "from podtemplates", `from "b`: `from "backups.a.io"`,
		"from pods p where p.re": "from pods p where p.restarts", "from x": "from x",
	} {
		if got, _ := s.complete(t.Context(), head, ""); got != want {
			t.Errorf("%q completes to %q, want %q", head, got, want)
		}
	}
}

func TestCtrlCCancelsOnlyTheLine(t *testing.T) {
	keys := keyboard{strings.NewReader("discarded\x03kept\r\x04"), io.Discard}
	for _, want := range []struct {
		line string
		err  error
	}{{"", errCtrlC}, {"kept", nil}, {"", io.EOF}} {
		if line, err := term.NewTerminal(keys, "").ReadLine(); line != want.line || !errors.Is(err, want.err) {
			t.Errorf("got %q, %v; want %v", line, err, want)
		}
	}
}
