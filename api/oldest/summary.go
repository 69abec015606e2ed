package oldest

import (
	"fmt"
	"slices"
	"strings"
	"sync"
)

// A Collector gathers the findings of several servers. It is safe for concurrent use.
type Collector struct {
	mu    sync.Mutex
	found []Finding
}

// Add records a finding.
func (c *Collector) Add(f Finding) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.found = append(c.found, f)
}

// Summarize calls [Summarize] for the findings so far.
func (c *Collector) Summarize(ignored func(subject string) bool) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return Summarize(c.found, ignored)
}

// Summarize returns one sorted line for each finding that is not ignored. Findings that differ only in the object's
// name or in a list's item share a line, because tests repeat them under random names.
func Summarize(findings []Finding, ignored func(subject string) bool) []string {
	findings = slices.Clone(findings)
	slices.SortFunc(findings, func(a, b Finding) int { return strings.Compare(a.String(), b.String()) })
	var lines []string
	var repeats []int
	lineOf := map[Finding]int{}
	for _, f := range slices.Compact(findings) {
		if ignored(f.Subject()) {
			continue
		}
		class := f
		if f.Field != "" {
			class.Object, _, _ = strings.Cut(f.Object, "/")
			class.Field = withoutItems(f.Field)
		}
		if i, ok := lineOf[class]; ok {
			repeats[i]++
			continue
		}
		lineOf[class] = len(lines)
		lines = append(lines, f.String())
		repeats = append(repeats, 0)
	}
	for i, n := range repeats {
		if n > 0 {
			lines[i] += fmt.Sprintf(" (and %d more like it)", n)
		}
	}
	return lines
}
