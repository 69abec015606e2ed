package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const (
	resultsFile = "comparison.json"
	reportFile  = "comparison.md"
	chartFile   = "comparison.svg"
	ratiosFile  = "comparison.txt"

	beginMarker = "<!-- begin make compare -->"
	endMarker   = "<!-- end make compare -->"
)

// publish writes the report and the chart to dir, and also into page unless that is empty.
func publish(r *results, dir, page string) error {
	if r.hasRatios() {
		if err := os.WriteFile(filepath.Join(dir, ratiosFile), benchmarkLines(r), 0o644); err != nil {
			return err
		}
	}
	if err := writePage(r, filepath.Join(dir, reportFile), "", ""); err != nil || page == "" {
		return err
	}
	before, after, err := splitPage(page)
	if err != nil {
		return err
	}
	brief := *r
	brief.brief = true
	return writePage(&brief, page, before+beginMarker+"\n\n", "\n"+endMarker+after)
}

func writePage(r *results, path, before, after string) error {
	if r.hasRatios() {
		if err := os.WriteFile(filepath.Join(filepath.Dir(path), chartFile), []byte(chart(r)), 0o644); err != nil {
			return err
		}
		before += "![Bar chart of the ratios in the tables below](" + chartFile + ")\n\n"
	}
	return os.WriteFile(path, []byte(before+report(r)+after), 0o644)
}

// splitPage returns the text outside the markers.
func splitPage(path string) (before, after string, err error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return "", "", err
	}
	before, rest, _ := strings.Cut(string(text), beginMarker)
	_, after, found := strings.Cut(rest, endMarker)
	if !found {
		return "", "", fmt.Errorf("%s must contain %s, followed by %s", path, beginMarker, endMarker)
	}
	return before, after, nil
}
