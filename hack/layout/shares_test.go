package layout

import (
	"bytes"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// parts assigns folders to the rows of the architecture page's table of shares. The longest matching path decides.
// A folder that is not listed belongs to otherPart, and the part "" is not product code.
var parts = map[string][]string{
	"Core": {"schema.sql", "sqlstore", "raftlog", "tables", "api", "controllers/internal/reconcile"},
	"Kubernetes' rules": {
		"api/kinds", "api/admission", "api/auth", "api/crd", "api/aggregation", "api/discovery", "api/openapi",
		"api/stream", "api/etcd", "api/encryption", "controllers", "internal/model", "server/hostnet", "server/metrics",
	},
	"Simulator":      {"simulator", "api/simulate"},
	"Teaching tools": {"walkthrough"},
	"Testing tools":  {"golden", "api/oldest", "api/traffic"},
	"": {
		"test", "hack", "examples", "bin", "internal/tools", "walkthrough/classroom/hub/web/xterm", "sqlstore/schema.sql",
	},
}

const otherPart = "The rest"

// shareTolerance, in percentage points, lets a part grow by several thousand lines before the table must change.
const shareTolerance = 3

func partOf(file string) string {
	for ; file != "."; file = path.Dir(file) {
		for part, folders := range parts {
			if slices.Contains(folders, file) {
				return part
			}
		}
	}
	return otherPart
}

// linesByPart counts the lines of Go, SQL and JavaScript, without tests.
func linesByPart(root fs.FS) (map[string]int, error) {
	lines := map[string]int{}
	err := fs.WalkDir(root, ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil || file == "." {
			return err
		}
		name := entry.Name()
		ignored := partOf(file) == "" || name == "testdata" || name == "node_modules" || name[0] == '.'
		if ignored && entry.IsDir() {
			return fs.SkipDir
		}
		isCode := slices.Contains([]string{".go", ".sql", ".js"}, path.Ext(name))
		if ignored || entry.IsDir() || !isCode || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		content, err := fs.ReadFile(root, file)
		lines[partOf(file)] += bytes.Count(content, []byte("\n"))
		return err
	})
	return lines, err
}

func TestArchitectureStatesTheSharesOfTheCode(t *testing.T) {
	page, err := os.ReadFile(repository + "/docs/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	lines, err := linesByPart(os.DirFS(repository))
	if err != nil {
		t.Fatal(err)
	}
	total := 0
	for _, count := range lines {
		total += count
	}
	rows := regexp.MustCompile(`(?m)^\| ([^:|]+):[^|]*\| (\d+)% \|$`).FindAllStringSubmatch(string(page), -1)
	if len(rows) != len(lines) {
		t.Errorf("the table has %d rows, but the code has these parts: %v", len(rows), lines)
	}
	for _, row := range rows {
		stated, _ := strconv.ParseFloat(row[2], 64) // it consists of digits
		actual := 100 * float64(lines[row[1]]) / float64(total)
		t.Logf("%s: %.1f%% of %d lines", row[1], actual, total)
		if actual < stated-shareTolerance || actual > stated+shareTolerance {
			t.Errorf("the table gives %q %.0f%% of the code, but it has %.0f%%", row[1], stated, actual)
		}
	}
}
