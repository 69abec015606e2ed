package hub

import (
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"

	"kuberow/sqlstore"
)

func TestDamageIsReported(t *testing.T) {
	c := newCourse(t)
	intact, err := os.ReadFile(c.File)
	check(t, err)
	t.Chdir(t.TempDir())
	start := func(content []byte) (report string) {
		check(t, os.WriteFile("class.db", content, 0o600))
		var log strings.Builder
		h, err := openWithoutEngine(t.Context(), Config{File: "class.db", Log: &log, URL: &url.URL{}})
		if err == nil {
			check(t, h.db.Close())
		}
		return fmt.Sprint(&log, sqlstore.Explain(err)) // as the command prints it
	}
	if report := start(intact); strings.Contains(report, "damaged") {
		t.Errorf("for an intact file, got %s", report)
	}

	var roots []struct {
		Name       string
		Page, Size int
	}
	check(t, c.db.SQLForTests().Select(&roots, `SELECT name, page, page_size AS size FROM pragma_page_size,
		(SELECT name, rootpage AS page FROM sqlite_schema WHERE type = 'table' UNION SELECT 'sqlite_schema', 1)`))
	for _, root := range roots {
		damaged := slices.Clone(intact)
		clear(damaged[(root.Page-1)*root.Size:][:root.Size])
		report := start(damaged)
		if !strings.Contains(report, "class.db is damaged") || strings.Contains(report, "cluster.db") {
			t.Errorf("without the first page of %s, got %s", root.Name, report)
		}
	}
}
