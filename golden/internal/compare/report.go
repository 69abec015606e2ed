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
	fmt.Fprintf(&b, "Settings: `-rounds %d -writes %d -gets %d -lists %d -changes %d -starts %d -idle %s`.\n\n",
		s.Rounds, s.Writes, s.Gets, s.Lists, s.Changes, s.Starts, s.Idle)
	if r.Drifted > 0 {
		fmt.Fprintf(&b, "**The machine's speed drifted in %d of the rounds, so compare only the ratios.**\n\n", r.Drifted)
	}
	b.WriteString("| System | Programs | Durability |\n|---|---|---|\n")
	for _, s := range r.Systems {
		writeRow(&b, s.Name, s.Versions, s.Durability)
	}
	if r.hasRatios() {
		b.WriteString("\nValues are medians of the rounds. Each round's ratio compares kuberow with the better peer " +
			"in that round;\nthe tables give their median and range. Above 1, kuberow is faster or uses less memory.\n")
	}
	for _, size := range r.Sizes {
		writeSize(&b, r, size, r.metrics(size))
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
			cells = append(cells, m.format(s.samples(m, size).median()))
		}
		if r.hasRatios() {
			cells = append(cells, r.ratios(m, size).String())
		}
		writeRow(b, cells...)
	}
}

// benchmarkLines renders each round's ratios in the format of Go benchmarks, which make measure reads.
func benchmarkLines(r *results) []byte {
	var text []byte
	for _, size := range r.Sizes {
		for _, m := range r.metrics(size) {
			for _, ratio := range r.ratios(m, size) {
				text = fmt.Appendf(text, "BenchmarkCompare/%d/%s 1 %g ratio\n", size, m.id, ratio)
			}
		}
	}
	return text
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
