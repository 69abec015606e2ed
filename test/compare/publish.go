package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"kuberow/hack/figures"
)

const (
	resultsFile    = "comparison.json"
	reportFile     = "comparison.md"
	manualPage     = "docs/performance.md"
	defaultCommand = "make compare"
)

// makeCommand returns the command that runs this program with args.
func makeCommand(args []string) string {
	flags := strings.Join(args, " ")
	if flags == "-page "+manualPage {
		return defaultCommand
	}
	return defaultCommand + " COMPARE='" + flags + "'"
}

// writeReport prints the report with all its rows, and writes it to dir with its chart.
func writeReport(r *results, dir string, stdout io.Writer) error {
	summary := r.summary()
	report, err := figures.Report(summary)
	if err != nil {
		return err
	}
	report += r.releaseTables()
	if _, err := io.WriteString(stdout, report); err != nil {
		return err
	}
	if r.hasRatios() {
		chart, err := figures.Chart(summary)
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(dir, figures.ChartFile), []byte(chart), 0o644); err != nil {
			return err
		}
		report = "![Bar chart of the ratios in the tables below](" + figures.ChartFile + ")\n\n" + report
	}
	return os.WriteFile(filepath.Join(dir, reportFile), []byte(report), 0o644)
}

func repositoryOf(page string) string { return filepath.Dir(filepath.Dir(page)) }

// checkPage fails unless page belongs to a manual that can be updated.
func checkPage(page string) error {
	root := repositoryOf(page)
	if filepath.Join(root, manualPage) != filepath.Clean(page) {
		return fmt.Errorf("-page must be the path of %s; for another page, copy %s from -out", manualPage, reportFile)
	}
	store, err := figures.Load(root)
	if err != nil {
		return err
	}
	_, err = store.Outdated()
	return err
}

// publish records the rows that the manual shows.
func publish(r *results, page string) error {
	brief := *r
	brief.brief = true
	return figures.Record(repositoryOf(page), figures.Comparison, brief.summary())
}
