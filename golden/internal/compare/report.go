package main

import (
	"fmt"
	"strings"
)

// report renders the results as Markdown.
func report(r *results) string {
	var b strings.Builder
	s := r.Settings
	fmt.Fprintf(&b, "Measured on %s: %s.\n", r.Date, r.Machine)
	fmt.Fprintf(&b, "Settings: `-writes %d -gets %d -lists %d -changes %d -starts %d -idle %s`.\n\n",
		s.Writes, s.Gets, s.Lists, s.Changes, s.Starts, s.Idle)
	b.WriteString("| System | Programs | Durability |\n|---|---|---|\n")
	for _, s := range r.Systems {
		writeRow(&b, s.Name, s.Versions, s.Durability)
	}
	if r.hasRatios() {
		b.WriteString("\nEach ratio compares kuberow with the better peer in that row. " +
			"Above 1, kuberow is faster or uses less memory.\n")
	}
	for _, size := range r.Sizes {
		writeSize(&b, r, size, r.metrics())
	}
	if len(r.Sizes) > 1 {
		writeScaling(&b, r)
	}
	return b.String()
}

func writeSize(b *strings.Builder, r *results, size int, metrics []metric) {
	fmt.Fprintf(b, "\n### %s\n\n", pods(size))
	columns := systemNames(r.Systems)
	if r.hasRatios() {
		columns = append(columns, "Ratio")
	}
	writeHeader(b, columns)
	for _, m := range metrics {
		cells := []string{m.label}
		for _, s := range r.Systems {
			cells = append(cells, m.format(s.Values[size][m.id]))
		}
		if r.hasRatios() {
			cells = append(cells, formatNumber(r.ratio(m, size)))
		}
		writeRow(b, cells...)
	}
}

func writeScaling(b *strings.Builder, r *results) {
	small, large := r.Sizes[0], r.Sizes[len(r.Sizes)-1]
	fmt.Fprintf(b, "\n### Scaling\n\nTime or memory with %s, divided by that with %s. Linear growth is %s.\n",
		pods(large), pods(small), formatNumber(float64(large)/float64(small)))
	b.WriteString("For writes and gets, the time is that of one request per pod at the measured rate.\n\n")
	writeHeader(b, systemNames(r.Systems))
	for _, m := range r.metrics() {
		if m == startEmpty || m == memoryIdle { // measured without pods
			continue
		}
		cells := []string{m.label}
		for _, s := range r.Systems {
			cells = append(cells, formatNumber(s.cost(m, large)/s.cost(m, small)))
		}
		writeRow(b, cells...)
	}
}

func systemNames(systems []systemResults) []string {
	var names []string
	for _, s := range systems {
		names = append(names, s.Name)
	}
	return names
}

func writeHeader(b *strings.Builder, columns []string) {
	writeRow(b, append([]string{"Measurement"}, columns...)...)
	fmt.Fprintf(b, "|---|%s\n", strings.Repeat("--:|", len(columns)))
}

func writeRow(b *strings.Builder, cells ...string) {
	fmt.Fprintf(b, "| %s |\n", strings.Join(cells, " | "))
}
