// Package diagnose explains what is failing in a cluster. The rules are the SQL views behind object_problems, in
// package tables. This package reads their rows (rows.go), adds the verdicts of the network model (connections.go),
// finds the write that introduced each problem (origin.go), groups them by cause (group.go) and prints them (print.go).
package diagnose

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"
)

// Report is the result of a diagnosis.
type Report struct {
	Revision  int64     `json:"revision"`
	Findings  []Finding `json:"findings"`
	Guesses   []Finding `json:"guesses,omitempty"` // settings that look wrong, with no sign of a failure
	Stalls    []Finding `json:"stalls,omitempty"`  // what a controller has paused, is skipping or cannot do
	Waiting   []Symptom `json:"waiting"`           // objects that are starting or being deleted, with no known problem
	Unchecked []string  `json:"unchecked"`         // what the database cannot tell
}

// Finding is one cause with everything that it breaks.
type Finding struct {
	Symptom           // the failing object; for a pod, its workload
	Rule    string    `json:"rule"`
	Cause   string    `json:"cause"`
	Certain bool      `json:"certain"`
	Details []Detail  `json:"details,omitempty"`
	Since   *Write    `json:"since,omitempty"`        // nil if the history does not show it
	NoSince string    `json:"sinceUnknown,omitempty"` // why it does not
	Command string    `json:"command"`
	Affects []Symptom `json:"affects,omitempty"`
}

// Symptom is an object and what is wrong with it.
type Symptom struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
	Symptom   string `json:"symptom"`
	Key       string `json:"-"`
}

// Object returns the name that kubectl takes, such as deployment/web.
func (s Symptom) Object() string { return strings.ToLower(s.Kind) + "/" + s.Name }

// Detail is evidence for a cause, such as why each node was ruled out.
type Detail struct {
	Topic string   `json:"topic"`
	Lines []string `json:"lines"`
}

// Options select what to diagnose. The zero value is the whole cluster.
type Options struct {
	Key       string // one object, and what it depends on
	Namespace string // only the findings that affect this namespace; ignored with Key
	Logs      bool   // quote the logs of containers that crash

	onlyDependencies bool // do not search the cluster for what the object breaks
	wholeCluster     bool // search all of it, for any culprit; only tests set it
}

// Run diagnoses the state of a database at one instant.
func Run(ctx context.Context, db *sqlx.DB, o Options) (*Report, error) {
	tx, err := db.BeginTxx(ctx, &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return nil, err
	}
	defer func() { _ = tx.Rollback() }() // which drops the temporary views
	r, err := newReader(ctx, tx, o.Logs)
	if err != nil {
		return nil, fmt.Errorf("diagnose: %w", err)
	}
	report, err := r.report(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("diagnose: %w", err)
	}
	return report, nil
}

// IsFailing reports whether an object has a problem, or depends on an object that has one.
func IsFailing(ctx context.Context, db *sqlx.DB, key string) (bool, error) {
	report, err := Run(ctx, db, Options{Key: key, onlyDependencies: true})
	return err == nil && len(report.Findings) > 0, err
}

func (r *reader) report(ctx context.Context, o Options) (*Report, error) {
	defer r.closePast()
	report := &Report{Findings: []Finding{}}
	if err := r.tx.GetContext(ctx, &report.Revision, `SELECT current_revision FROM store`); err != nil {
		return nil, err
	}
	rows, err := r.read(ctx, o)
	if err != nil {
		return nil, err
	}
	groups, waiting, err := r.group(ctx, rows)
	if err != nil {
		return nil, err
	}
	inScope := func(s Symptom) bool { return o.Namespace == "" || s.Namespace == o.Namespace }
	if o.Key != "" {
		inScope = func(s Symptom) bool { return rows.relevant[s.Key] }
	}
	for _, g := range groups {
		isCulprit := o.Key != "" && g.first.suspects(o.Key)
		if !isCulprit && !slices.ContainsFunc(g.symptoms, inScope) {
			continue
		}
		if err := r.nameStoppedController(ctx, &g.first); err != nil {
			return nil, err
		}
		finding, err := r.finding(ctx, g)
		if err != nil {
			return nil, err
		}
		if g.first.isGuess() && !slices.ContainsFunc(g.symptoms, rows.hasFailingPod) {
			finding.Symptom.Symptom = "possibly misconfigured"
			finding.Affects = nil
			report.Guesses = append(report.Guesses, finding)
		} else {
			report.Findings = append(report.Findings, finding)
		}
	}
	notes, err := r.notes(ctx, o, groups)
	if err != nil {
		return nil, err
	}
	report.Guesses = append(report.Guesses, notes...)
	if err := r.addStalls(ctx, report, o, rows); err != nil {
		return nil, err
	}
	report.Waiting = slices.DeleteFunc(waiting, func(s Symptom) bool { return !inScope(s) })
	if report.Unchecked, err = r.unchecked(ctx, o, rows.asked); err != nil {
		return nil, err
	}
	return report, r.noteForbidden(ctx, report)
}

func (r *reader) finding(ctx context.Context, g *group) (f Finding, err error) {
	p := g.first
	f = Finding{Symptom: g.symptoms[0], Rule: p.Rule, Certain: p.Certain, Command: p.Command}
	f.NoSince = p.origin.whyNone
	f.Affects = g.symptoms[1:]
	if f.Since, err = r.since(ctx, p.origin); err != nil {
		return f, err
	}
	if f.Details, err = r.details(ctx, p); err != nil {
		return f, err
	}
	p.Cause = p.causeWithHistory()
	if f.Cause, err = r.causeWithLog(ctx, p, f.Details); err != nil {
		return f, err
	}
	for _, c := range g.consequences[:min(len(g.consequences), maxConsequences)] {
		details, err := r.details(ctx, c.first)
		if err != nil {
			return f, err
		}
		line := c.symptoms[0].name(f.Namespace) + " likely fails as a result. " + c.first.causeWithHistory()
		f.Details = append(f.Details, Detail{Topic: "Effect", Lines: []string{line}})
		f.Details = append(f.Details, details...)
	}
	if err := r.conceal(ctx, &f); err != nil {
		return f, err
	}
	misplaced, err := r.elsewhere(ctx, p)
	f.Cause = strings.Join(append([]string{f.Cause}, misplaced...), " ")
	return f, err
}
