package main

import (
	"cmp"
	"fmt"
	"strings"

	"kuberow/hack/figures"
)

// summary reduces the rounds to the medians and ranges that the report and the chart show.
func (r *results) summary() figures.Result {
	const flags = "-rounds %d -writes %d -gets %d -lists %d -changes %d -starts %d -idle %s"
	s := r.Settings
	summary := figures.Result{Command: cmp.Or(r.Command, defaultCommand), Origin: r.Origin}
	summary.Figures = map[string]string{
		"settings": fmt.Sprintf(flags, s.Rounds, s.Writes, s.Gets, s.Lists, s.Changes, s.Starts, s.Idle),
	}
	for _, s := range r.Systems {
		system := figures.System{Name: s.Name, Versions: s.Versions, Durability: s.Durability}
		summary.Systems = append(summary.Systems, system)
	}
	for _, size := range r.Sizes {
		summary.Tables = append(summary.Tables, r.table(size, r.metrics(size)))
	}
	return summary
}

func (r *results) table(size int, metrics []metric) figures.Table {
	table := figures.Table{Title: pods(size), Columns: figures.Row{"Measurement"}}
	for _, s := range r.Systems {
		table.Columns = append(table.Columns, s.Name)
	}
	if r.hasRatios() {
		table.Columns = append(table.Columns, figures.RatioColumn)
	}
	for _, m := range metrics {
		row := figures.Row{m.label}
		for _, s := range r.Systems {
			row = append(row, m.format(s.samples(m, size).median()))
		}
		if r.hasRatios() {
			row = append(row, r.ratios(m, size).String())
		}
		table.Rows = append(table.Rows, row)
	}
	return table
}

// releaseTables compares kuberow with each earlier release. The manual omits these tables.
func (r *results) releaseTables() string {
	var b strings.Builder
	for _, release := range r.Releases {
		pair := results{Systems: []systemResults{r.Systems[0], release}}
		for _, size := range r.Sizes {
			table := pair.table(size, r.metrics(size))
			fmt.Fprintf(&b, "\n### %s, compared with %s\n\n%s\n", table.Title, release.Name, table.Markdown(1))
		}
	}
	return b.String()
}
