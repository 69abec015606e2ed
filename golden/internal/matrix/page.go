package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const (
	pagePath    = "docs/how-tested.md"
	beginMarker = "<!-- begin golden/internal/matrix -->"
	endMarker   = "<!-- end golden/internal/matrix -->"
)

// neverRun has the rows for which the project has no machine.
const neverRun = `| Docker Desktop, colima | Any | | | Never run | |
| Any | macOS; Windows itself; arm64; SELinux | | | Never run | |
`

func table(results []result) string {
	slices.SortFunc(results, func(a, b result) int {
		return cmp.Or(
			cmp.Compare(b.Cgroup, a.Cgroup), // v2, which most machines have, comes first
			cmp.Compare(a.Engine, b.Engine),
			cmp.Compare(a.System, b.System),
			cmp.Compare(a.Suite, b.Suite),
		)
	})
	var text strings.Builder
	text.WriteString("| Engine | System | cgroup | Tests | Result | Date |\n|---|---|---|---|---|---|\n")
	for _, r := range results {
		cells := []string{r.Engine, r.System, r.Cgroup, r.Suite, r.summary(), r.Date}
		text.WriteString("| " + strings.Join(cells, " | ") + " |\n")
	}
	return text.String() + neverRun
}

// updatedPage returns the manual's page with a table of the stored results.
func updatedPage(root string) (string, error) {
	results, err := readResults(root)
	if err != nil {
		return "", err
	}
	page, err := os.ReadFile(filepath.Join(root, pagePath))
	if err != nil {
		return "", err
	}
	before, rest, hasBegin := strings.Cut(string(page), beginMarker)
	_, after, hasEnd := strings.Cut(rest, endMarker)
	if !hasBegin || !hasEnd {
		return "", fmt.Errorf("%s lacks %s or %s", pagePath, beginMarker, endMarker)
	}
	return before + beginMarker + "\n\n" + table(results) + "\n" + endMarker + after, nil
}

func writePage(root, page string) error {
	return os.WriteFile(filepath.Join(root, pagePath), []byte(page), 0o644)
}
