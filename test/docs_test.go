package test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"
	"sigs.k8s.io/yaml"

	"kuberow/sqlstore/storetest"
	"kuberow/tables"
)

// TestDocsNameWhatIsThere fails when a page of docs names a file or a function
// that has moved: `file.go` must exist, and `file.go` `Name` must be declared in it.
func TestDocsNameWhatIsThere(t *testing.T) {
	root := ".."
	pages, err := filepath.Glob(filepath.Join(root, "docs", "*.md"))
	if err != nil || len(pages) == 0 {
		t.Fatalf("no pages: %v", err)
	}
	file := regexp.MustCompile("`([a-z0-9_/.]+\\.(?:go|sql))`((?:\\s+`[A-Za-z]+`)?)")
	pages = append(pages, "../CONTRIBUTING.md", "../internal/README.md", "../api/code-tour.md")
	for _, page := range append(pages, readmePage, "README.md") {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range file.FindAllStringSubmatch(string(text), -1) {
			if m[1] == "grade.sql" || m[1] == "check.sql" { // files of the reader's own lab
				continue
			}
			source, err := os.ReadFile(filepath.Join(root, m[1]))
			if err != nil {
				t.Errorf("%s names %s: %v", page, m[1], err)
				continue
			}
			name := strings.Trim(strings.TrimSpace(m[2]), "`")
			if name != "" && !regexp.MustCompile(`(?m)^func (\([^)]*\) )?`+name+`\b`).Match(source) {
				t.Errorf("%s names %s in %s, which does not declare it", page, name, m[1])
			}
		}
	}
}

// TestDocsAreComplete checks that the index lists every page, and that the schema page covers every table.
func TestDocsAreComplete(t *testing.T) {
	index := readPage(t, "../docs/README.md")
	for _, page := range docsPages(t) {
		name := filepath.Base(page)
		if name != "README.md" && !strings.Contains(index, "]("+name+"): ") {
			t.Errorf("docs/README.md does not list and describe %s", name)
		}
	}
	schema := readPage(t, "../docs/schema.md")
	for _, m := range regexp.MustCompile(`(?m)^CREATE TABLE (\w+)`).FindAllStringSubmatch(readPage(t, "../schema.sql"), -1) {
		if !regexp.MustCompile(`(?m)^\| .*\| .*` + "`" + m[1] + "`").MatchString(schema) {
			t.Errorf("docs/schema.md does not tell of the table %s", m[1])
		}
	}
}

// TestTheVocabularyHasTheLessonsWords compares the page with the words that the lessons introduce. It has others, too.
func TestTheVocabularyHasTheLessonsWords(t *testing.T) {
	var words []struct {
		Word, Means string
		Lesson      int
	}
	if err := yaml.Unmarshal([]byte(readPage(t, "../walkthrough/lessons/words.yaml")), &words); err != nil || len(words) == 0 {
		t.Fatalf("no words: %v", err)
	}
	page := readPage(t, "../docs/vocabulary.md")
	for _, w := range words {
		folder, err := filepath.Glob(fmt.Sprintf("../walkthrough/lessons/%02d-*", w.Lesson))
		if err != nil || len(folder) != 1 {
			t.Fatalf("lesson %d: %v, %v", w.Lesson, folder, err)
		}
		row := fmt.Sprintf("| %s | %s | [%d](%s/README.md) |\n", w.Word, w.Means, w.Lesson, filepath.ToSlash(folder[0]))
		if !strings.Contains(page, row) {
			t.Errorf("docs/vocabulary.md lacks this row, or has it otherwise:\n%s", row)
		}
	}
}

// TestDocsQueriesCompile has SQLite read every query that a page of docs gives to kuberow sql or sqlite3.
func TestDocsQueriesCompile(t *testing.T) {
	store := storetest.Open(t)
	if err := store.WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error { return tables.Install(ctx, db) }); err != nil {
		t.Fatal(err)
	}
	db := sqlx.MustConnect("sqlite", store.Path()) // the store's connections reject a query that scans a table
	defer db.Close()
	query := regexp.MustCompile(`(?m)^(?:\$ )?(?:\S*kuberow sql|sqlite3) [^"\n]*"(SELECT [^"]*)"`)
	n := 0
	for _, page := range docsPages(t) {
		for _, m := range query.FindAllStringSubmatch(readPage(t, page), -1) {
			if strings.HasSuffix(m[1], " loaves") { // whose kind the page has made
				continue
			}
			withoutRows := "SELECT 1 FROM (" + strings.TrimSuffix(m[1], ";") + ") LIMIT 0"
			if err := tables.Select(t.Context(), db, new([]int), withoutRows); err != nil {
				t.Errorf("%s\n%s\n%v", page, m[1], err)
			}
			n++
		}
	}
	if n < 20 {
		t.Errorf("%d queries found: the book has more", n)
	}
}
