package diagnose

import (
	"context"
	"strconv"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// Limits that keep a finding on one screen.
const (
	maxDetailLines  = 5
	maxConsequences = 2
	maxLogLines     = 3
	maxQuoteWidth   = 300
)

var logTime = lazyregexp.New(`^\d{4}-\d\d-\d\dT\S+ `)

// details returns the evidence for a problem.
func (r *reader) details(ctx context.Context, p problem) (details []Detail, err error) {
	var found []struct{ Topic, Detail string }
	// SQLite compiles a statement a second time if its LIMIT is a parameter.
	err = r.query(ctx, &found, `SELECT topic, printf('%s', detail) AS detail FROM `+r.views.subquery("problem_details")+`
		WHERE key = ? AND rule = ? AND detail IS NOT NULL LIMIT `+strconv.Itoa(maxDetailLines+1), p.Key, p.Rule)
	if err != nil {
		return nil, err
	}
	if len(found) > maxDetailLines {
		found[maxDetailLines].Detail = "and more, in the view problem_details"
	}
	for i, row := range found {
		if i == 0 || row.Topic != found[i-1].Topic || row.Topic == "Run" { // each command has the label
			details = append(details, Detail{Topic: row.Topic})
		}
		last := &details[len(details)-1]
		last.Lines = append(last.Lines, row.Detail)
	}
	if p.origin.movedTag != "" {
		details = append(details, Detail{Topic: "Image", Lines: []string{p.origin.movedTag}})
	}
	if p.Rule != "crash" || !r.logs {
		return details, nil
	}
	var logs []string
	err = r.query(ctx, &logs, `SELECT printf('%s', log) FROM crash_logs WHERE key = ? AND ? IN (container, '')`,
		p.Key, p.facts.Container)
	if len(logs) == 0 && p.facts.Ended == "exit" {
		details = append(details, Detail{Topic: "No log", Lines: []string{withheldLog}})
	}
	if len(logs) != 1 { // a rule without an identity does not say which container it means
		return details, err
	}
	if lines := lastLines(logs[0]); len(lines) > 0 {
		details = append(details, Detail{Topic: "Log", Lines: lines})
	}
	return details, err
}

// withheldLog is the only reason for which crash_logs has no row for a crash.
const withheldLog = "The pod uses a Secret, which its log could reveal."

func lastLines(log string) (lines []string) {
	for line := range strings.Lines(log) {
		line = strings.TrimSpace(logTime().ReplaceAllString(line, ""))
		if line != "" {
			lines = append(lines, line)
		}
	}
	return lines[max(0, len(lines)-maxLogLines):]
}
