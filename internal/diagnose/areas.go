package diagnose

// object_problems is a union of areas, such as image_problems. Reading them one by one returns the same rows in far
// less time: SQLite compiles and runs small statements faster, and an area that cannot apply is not compiled at all.

import (
	"context"
	"regexp"
	"slices"
	"strings"
)

var (
	// unionOfAreas matches the subquery in object_problems.sql.
	unionOfAreas = regexp.MustCompile(`\(\s*SELECT \* FROM problem_columns(\s+UNION ALL SELECT \* FROM \w+)+\s*\)`)
	areaName     = regexp.MustCompile(`UNION ALL SELECT \* FROM (\w+)`)

	// appliesTo matches the comment with which an area lists the only objects that can fail its rules.
	appliesTo = regexp.MustCompile(`(?m)^-- applies to: (.+)`)
)

// A ruleRow is a row of an area. Its values are only passed back to SQLite, as oneRuleRow.
type ruleRow struct{ Rule, Key, Symptom, Cause, Suspects, Command any }

const oneRuleRow = `(SELECT ? AS rule, ? AS key, ? AS symptom, ? AS cause, ? AS suspects, ? AS command)`

// A candidate is an object to run the rules on.
type candidate struct {
	Key, Resource  string
	Group          string `db:"api_group"`
	IsUnhealthyPod bool   `db:"is_unhealthy_pod"`
}

const allCandidates = `SELECT key, resource, api_group,
	resource = 'pods' AND EXISTS (SELECT * FROM unhealthy_pods WHERE key = live.key) AS is_unhealthy_pod FROM live`

// is reports whether an item of an area's list covers the object.
func (c candidate) is(item string) bool {
	return item == c.Resource || item == c.Group || item == "unhealthy_pods" && c.IsUnhealthyPod
}

// problemsOf returns the rows of object_problems for some objects.
func (r *reader) problemsOf(ctx context.Context, objects selection) (problems []problem, err error) {
	whole := r.views.subquery("object_problems")
	union := unionOfAreas.FindString(whole)
	outer := strings.Replace(whole, union, oneRuleRow, 1)
	if union == "" || strings.Contains(strings.ToUpper(outer), "UNION") { // someone has rewritten the view
		err := r.queryFor(ctx, &problems, selectProblems+whole, objects)
		return problems, err
	}
	ruleRows, err := r.readAreas(ctx, union, objects)
	if err != nil {
		return nil, err
	}
	// The rest of object_problems adds columns such as kind and certain to each row.
	query := selectProblems + outer
	for _, row := range ruleRows {
		var found []problem
		err := r.query(ctx, &found, query, row.Rule, row.Key, row.Symptom, row.Cause, row.Suspects, row.Command)
		if err != nil {
			return nil, err
		}
		problems = append(problems, found...)
	}
	return problems, nil
}

// readAreas returns the rows of the union.
func (r *reader) readAreas(ctx context.Context, union string, objects selection) (all []ruleRow, err error) {
	var candidates []candidate
	if err := r.queryFor(ctx, &candidates, allCandidates, objects); err != nil {
		return nil, err
	}
	for _, name := range areaName.FindAllStringSubmatch(union, -1) {
		area := r.views.subquery(name[1])
		if !strings.Contains(area, "FROM problem_columns") { // its columns may have other names
			area = "(SELECT * FROM problem_columns UNION ALL SELECT * FROM " + area + ")"
		}
		applicable := objects
		if line := appliesTo.FindStringSubmatch(area); line != nil {
			applicable = covered(candidates, strings.Split(line[1], ", "))
		}
		var found []ruleRow
		if err := r.queryFor(ctx, &found, "SELECT * FROM "+area, applicable); err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

// covered selects the candidates that an area's list covers.
func covered(candidates []candidate, list []string) (s selection) {
	for _, c := range candidates {
		if slices.ContainsFunc(list, c.is) {
			s.keys = append(s.keys, c.Key)
		}
	}
	return s
}
