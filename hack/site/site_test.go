package main

import (
	"encoding/base64"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kuberow/walkthrough/manual"
	"kuberow/walkthrough/manual/book"
)

const (
	repository = bookDir + "/../.."
	bookDir    = "../../walkthrough/book" // named in full, so that make check-all selects these tests when it changes
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// program returns the path in an environment variable. os.Stat makes a cached result depend on the file.
func program(t testing.TB, variable string) string {
	t.Helper()
	path := os.Getenv(variable)
	if path == "" {
		t.Skipf("%s is not set; make test-long builds what this needs", variable)
	}
	_, err := os.Stat(path)
	check(t, err)
	return path
}

// buildSite runs the commands of every chapter, and fails unless they print what the chapter shows.
func buildSite(t testing.TB) string {
	b := builder{root: repository, kuberow: program(t, "KUBEROW")}
	if err := b.checkTools(); err != nil {
		t.Skip(err)
	}
	dir := filepath.Join(t.TempDir(), "site")
	check(t, b.write(t.Context(), dir))
	return dir
}

func queriesOf(t testing.TB, page *manual.Page) []book.Step {
	steps, err := book.Steps(page.Source())
	check(t, err)
	return slices.DeleteFunc(steps, func(s book.Step) bool { return s.Kind != book.Query })
}

func bookPages(t testing.TB) []*manual.Page {
	m, err := manual.Load(os.DirFS(repository))
	check(t, err)
	files, err := filepath.Glob(bookDir + "/*.md")
	check(t, err)
	if len(files) == 0 || len(files) != len(chapters(m)) {
		t.Fatalf("the manual has %d of the chapters %q", len(chapters(m)), files)
	}
	return chapters(m)
}

// flatten puts a table in a form that both sqlite337 and a script can produce.
func flatten(rows [][]string) (text string) {
	for _, row := range rows {
		text += strings.Join(row, "|") + "\n"
	}
	return text
}

var databaseAttribute = regexp.MustCompile(`data-database="([^"]+)"`)

func TestBook(t *testing.T) {
	dir := buildSite(t)
	t.Run("SQLite 3.37", func(t *testing.T) {
		sqlite := program(t, "SQLITE_337")
		for _, page := range bookPages(t) {
			html, err := os.ReadFile(filepath.Join(dir, page.File()))
			check(t, err)
			databases := databaseAttribute.FindAllStringSubmatch(string(html), -1)
			for i, query := range queriesOf(t, page) {
				got, err := exec.Command(sqlite, filepath.Join(dir, databases[i][1]), query.Text).CombinedOutput()
				want := flatten(book.ParseTable(query.Output)[1:])
				if err != nil || string(got) != want || want == "" {
					t.Errorf("%s: %s\ngot %v\n%swant\n%s", page.Name, query.Text, err, got, want)
				}
			}
		}
	})
	t.Run("Chromium", func(t *testing.T) {
		b := newBrowser(t, dir)
		for _, page := range bookPages(t) {
			b.readChapter(page)
		}
		b.editQueries()
		b.stopRunawayQuery()
		b.readVerdicts()
		b.exploreResults()
		b.watchTimeline("3-controllers.html", "scheduled")
		b.watchTimeline("6-deletion.html", "terminating")
		b.openFrontPage()
		b.searchAtOnce()
	})
}

func TestSiteWithoutToolsShowsRecordedOutput(t *testing.T) {
	root := t.TempDir() // it has no sql.js
	for _, dir := range []string{"docs", book.Dir} {
		check(t, os.CopyFS(filepath.Join(root, dir), os.DirFS(filepath.Join(repository, dir))))
	}
	site, err := builder{root: root}.build(t.Context())
	check(t, err)
	html := string(site["1-keys.html"])
	if !strings.Contains(html, "<td>RollingUpdate</td>") || strings.Contains(html, "queries.js") {
		t.Errorf("got\n%s", html)
	}
}

func TestStaleOutputIsFound(t *testing.T) {
	current := "```console\n$ echo 4\n4\n```\n\n```sql\nSELECT count(*) AS n FROM nodes;\n```\n\n```text\nn\n-\n3\n```\n"
	stale := strings.NewReplacer("\n4\n", "\n", "\n3\n", "\n2\n").Replace(current)
	r, err := record(t.Context(), program(t, "KUBEROW"), "test", stale)
	check(t, err)
	if r.actual != current || r.stale == nil || strings.Count(r.stale.Error(), "but printed") != 2 {
		t.Errorf("got %v, and the chapter\n%s", r.stale, r.actual)
	}
}

func TestCredentialsAreNotPublished(t *testing.T) {
	chapter := "```console\n$ kuberow kubectl create secret generic a --from-file=.kuberow/pki/admin.key\n```\n\n" +
		"```sql\nSELECT 1;\n```\n\n```text\n```\n"
	_, err := record(t.Context(), program(t, "KUBEROW"), "test", chapter)
	if err == nil || !strings.Contains(err.Error(), "must not be published") {
		t.Errorf("got %v", err)
	}
	token := base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"ES256"}`))
	for _, text := range []string{token, base64.StdEncoding.EncodeToString([]byte(token))} {
		if !holdsCredential([]byte(text)) {
			t.Errorf("the token %s was not found", text)
		}
	}
}
