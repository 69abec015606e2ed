package lab

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/binary"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"
	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

// The f4636c9 binary packed testdata/scale into scale.zip, submitted ada.handin and graded it as grade.json.

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func contents(t testing.TB, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	must(t, err)
	return string(text)
}

func unpacked(t testing.TB, file string) []byte {
	t.Helper()
	z, err := gzip.NewReader(strings.NewReader(contents(t, file)))
	must(t, err)
	rows, err := io.ReadAll(z)
	must(t, err)
	return rows
}

func requireReleasedGrade(t *testing.T, file string) {
	t.Helper()
	l, err := Open(t.Context(), "testdata/scale")
	must(t, err)
	class, err := l.Grade(t.Context(), file, 5*time.Minute)
	must(t, err)
	class.Handins[0].File = "" // not in the released format
	var got strings.Builder
	must(t, class.JSON(&got))
	if diff := cmp.Diff(contents(t, "testdata/grade.json"), got.String()); diff != "" {
		t.Errorf("grade (-want +got):\n%s", diff)
	}
}

func TestReleasedSubmission(t *testing.T) { requireReleasedGrade(t, "testdata/ada.handin") }

func TestReleasedPackedLab(t *testing.T) {
	l, err := Open(t.Context(), "testdata/scale.zip")
	must(t, err)
	d, err := l.Begin(t.Context(), "ada", "")
	must(t, err)
	defer d.Close()
	must(t, typeLine(t.Context(), d, "kubectl scale deployment grocer --replicas=2"))
	must(t, typeLine(t.Context(), d,
		`kubectl create configmap copy --from-literal='s={"kind":"Secret","stringData":{"a":"sesame"}}'`))
	file := filepath.Join(t.TempDir(), "ada.handin")
	for range 2 { // the second replaces the first
		must(t, submission.WriteFile(t.Context(), d.Databases(), file))
	}
	requireReleasedGrade(t, file)
	if rows := string(unpacked(t, file)); strings.Contains(rows, "sesame") || strings.Contains(rows, "c2VzYW1l") {
		t.Error("the submission contains a Secret's value")
	}
}

func TestStudentFilesSurvive(t *testing.T) {
	l, err := Open(t.Context(), "testdata/scale")
	must(t, err)
	dir := t.TempDir()
	must(t, os.Mkdir(filepath.Join(dir, ".kuberow"), 0o700))
	for _, name := range []string{"task.md", "setup.yaml", "ada.handin", ".kuberow/notes"} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte("mine"), 0o600))
	}
	d, err := l.Begin(t.Context(), "ada", dir)
	must(t, err)
	for range 2 {
		d, err = l.reset(t.Context(), d, "ada")
		must(t, err)
	}
	defer d.Close()
	if name, err := writeTask(dir, "task"); err != nil || contents(t, dir, name) != "task" {
		t.Errorf("the task is not in %s: %v", name, err)
	}
	if err := submission.WriteFile(t.Context(), d.Databases(), filepath.Join(dir, "ada.handin")); err == nil {
		t.Error("submitting over another file succeeded")
	}
	for _, name := range []string{"task.md", "setup.yaml", "ada.handin", ".kuberow/before-1/notes"} {
		if contents(t, dir, name) != "mine" {
			t.Errorf("%s was overwritten", name)
		}
	}
}

func TestStartRejectsAnotherCluster(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, ".kuberow", "cluster.db")
	d, err := play.Open(t.Context(), play.Options{Dir: dir})
	must(t, err)
	must(t, d.Close())
	must(t, os.RemoveAll(filepath.Join(dir, ".kuberow", "bin"))) // as kuberow serve leaves it
	original := contents(t, path)
	_, err = (&Lab{Name: "demo"}).Begin(t.Context(), "ada", dir)
	if err == nil || !strings.Contains(err.Error(), "not a lab") || contents(t, path) != original {
		t.Errorf("got %v, want an error and an unchanged database", err)
	}
}

func TestLabFilesAsEditorsSaveThem(t *testing.T) {
	want, err := Open(t.Context(), "testdata/scale")
	must(t, err)
	folder := fstest.MapFS{"logo.png": {Data: []byte("\x89PNG\r\n")}}
	for name, text := range want.files {
		ending := "\r\n"
		if name == "task.md" || name == "setup.txt" {
			ending = "  \r\n"
		}
		units := utf16.Encode([]rune("\uFEFF" + strings.ReplaceAll(string(text), "\n", ending)))
		wide, err := binary.Append(nil, binary.LittleEndian, units)
		must(t, err)
		folder[name] = &fstest.MapFile{Data: wide}
	}
	got, err := read("scale", folder, false)
	must(t, err)
	want.files["logo.png"] = folder["logo.png"].Data
	if diff := cmp.Diff(want.files, got.files); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
	legacy := fstest.MapFS{"task.md": {Data: []byte("# Caf\xe9\n")}}
	if _, err := read("cafe", legacy, false); err == nil || !strings.Contains(err.Error(), "task.md: line 1") {
		t.Errorf("Windows-1252: got %v", err)
	}
	if _, err := read("cafe", legacy, true); err != nil {
		t.Errorf("Windows-1252 in a lab that is already packed: %v", err)
	}
}

func TestEndlessQueriesAreInterrupted(t *testing.T) {
	const endless = `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT 'a' AS criterion FROM n`
	db, err := sqlx.Open("sqlite", filepath.Join(t.TempDir(), "test.db"))
	must(t, err)
	defer db.Close()
	soon := func() context.Context {
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		t.Cleanup(cancel)
		return ctx
	}
	l := &Lab{files: map[string][]byte{"grade.sql": []byte(endless + " WHERE i = 1")}}
	if _, err := l.attempt("ada").grade(soon(), db); err == nil {
		t.Error("grade.sql succeeded")
	}
	names := play.Names{"word": {Query: endless + " WHERE i = 0"}}.Choose("", db)
	if got := names.ReplaceContext(soon(), "word"); got != "word" || names.Err() != nil {
		t.Errorf("got %q, %v", got, names.Err())
	}
}

func TestJSONReportHasNoControlCharacters(t *testing.T) {
	const controls = "\x1b\x7f\u009b\u202e"
	var out bytes.Buffer
	var back Class
	must(t, (&Class{Lab: controls}).JSON(&out))
	must(t, json.Unmarshal(out.Bytes(), &back))
	if back.Lab != controls || strings.ContainsAny(out.String(), controls) {
		t.Errorf("got %q", &out)
	}
}

// A submission is either rejected or becomes an intact database.
// The rows are mutated before compression, because the gzip checksum would reject nearly every mutation.
func FuzzSubmission(f *testing.F) {
	rows := unpacked(f, "testdata/ada.handin")
	f.Add(rows)
	for _, start := range []string{`["store",`, `["request",`, `["kv",`} {
		row, _, _ := bytes.Cut(rows[bytes.Index(rows, []byte(start)):], []byte("\n"))
		f.Add(row)
	}
	f.Add([]byte(`["store",[1]]`))
	f.Add([]byte(`[null,null]`))
	empty := filepath.Join(f.TempDir(), "empty.db")
	must(f, makeEmpty(f.Context(), empty))
	f.Fuzz(func(t *testing.T, rows []byte) {
		var file bytes.Buffer
		z := gzip.NewWriter(&file)
		_, err := z.Write(rows)
		must(t, err)
		must(t, z.Close())
		db, err := receive(t.Context(), &task{Empty: empty, Scratch: filepath.Join(t.TempDir(), "db")}, &file, &marks{})
		if err != nil {
			return
		}
		defer db.Close()
		var result string
		if err := db.Get(&result, `PRAGMA quick_check`); err != nil || result != "ok" {
			t.Errorf("quick_check: %s, %v", result, err)
		}
	})
}
