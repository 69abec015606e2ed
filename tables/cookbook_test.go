package tables

import (
	"flag"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var cookbookPods = flag.Int("cookbook-pods", 50, "pods in the smaller cluster of TestCookbookCostIsLinear")

type recipe struct{ question, query string }

func cookbook(t *testing.T) (recipes []recipe) {
	t.Helper()
	page, err := os.ReadFile("../docs/cookbook.md")
	if err != nil {
		t.Fatal(err)
	}
	section := regexp.MustCompile("(?s)### ([^\n]*)\n\n```sql\n(.*?);\n```")
	for _, m := range section.FindAllStringSubmatch(string(page), -1) {
		recipes = append(recipes, recipe{m[1], m[2]})
	}
	if want := strings.Count(string(page), "```sql"); len(recipes) != want || want == 0 {
		t.Fatalf("found %d of the cookbook's %d queries", len(recipes), want)
	}
	return recipes
}

// Each version of SQLite chooses its own plans. The test counts the steps of their virtual machines, which do not
// depend on the load of the computer.
func TestCookbookCostIsLinear(t *testing.T) {
	programs := []string{ownDriver, "sqlite3"}
	if oldest := os.Getenv("SQLITE_337"); oldest != "" {
		programs = append(programs, oldest)
	}
	small := populate(t, *cookbookPods)
	large := populate(t, 10**cookbookPods)
	for _, r := range cookbook(t) {
		t.Run(r.question, func(t *testing.T) {
			for _, program := range programs {
				few := steps(t, program, small, r.query)
				many := steps(t, program, large, r.query)
				t.Logf("%s: %d steps, and %.1f times as many with ten times the pods",
					program, few, float64(many)/float64(few))
				if many > 12*few {
					t.Error("the cost grows faster than the cluster")
				}
			}
		})
	}
}

// If an import lacks a kind, a query may lose rows and values, but must not find anything new.
func TestCookbookFindsNothingBecauseAKindIsUnknown(t *testing.T) {
	s, _ := openRelations(t)
	recipes := cookbook(t)
	complete := map[recipe][][]string{}
	for _, r := range recipes {
		_, complete[r] = s.cells(t, r.query)
	}
	var kinds []string
	if err := s.Select(&kinds, "SELECT DISTINCT kind FROM all_objects"); err != nil {
		t.Fatal(err)
	}
	for _, kind := range kinds {
		s.MustExec("BEGIN")
		s.importWithout(t, kind)
		for _, r := range recipes {
			_, rows := s.cells(t, r.query)
			for _, row := range rows {
				if !slices.ContainsFunc(complete[r], func(full []string) bool { return agrees(row, full) }) {
					t.Errorf("without any %s: %s finds %q", kind, r.question, row)
				}
			}
		}
		s.MustExec("ROLLBACK")
	}
}

// agrees reports whether each cell of a row is NULL or the same as in another row.
func agrees(row, other []string) bool {
	return slices.EqualFunc(row, other, func(a, b string) bool { return a == "" || a == b })
}
