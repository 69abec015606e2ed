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

	// An area can limit itself with two comments. Without them, it is always read.
	appliesTo = regexp.MustCompile(`(?m)^-- applies to: ([\w., ]+)$`) // the objects that can fail its rules
	canName   = regexp.MustCompile(`(?m)^-- culprits: ([\w., ]+)$`)   // the culprits among its keys and suspects
)

// A ruleRow is a row of an area. Its values are only passed back to SQLite, as oneRuleRow.
type ruleRow struct{ Rule, Key, Symptom, Cause, Suspects, Command any }

const oneRuleRow = `(SELECT ? AS rule, ? AS key, ? AS symptom, ? AS cause, ? AS suspects, ? AS command)`

// problemsOf returns the rows of object_problems for some objects.
func (r *reader) problemsOf(ctx context.Context, objects selection) ([]problem, error) {
	return r.problemsNaming(ctx, objects, "")
}

// problemsNaming is like problemsOf, but given a culprit's resource, it skips the areas that cannot name one.
func (r *reader) problemsNaming(ctx context.Context, objects selection, culprit string) ([]problem, error) {
	var problems []problem
	whole := r.views.subquery("object_problems")
	union := unionOfAreas.FindString(whole)
	outer := strings.Replace(whole, union, oneRuleRow, 1)
	if union == "" || strings.Contains(strings.ToUpper(outer), "UNION") { // someone has rewritten the view
		err := r.queryFor(ctx, &problems, selectProblems+whole, objects)
		return problems, err
	}
	ruleRows, err := r.readAreas(ctx, r.views.areas(union, culprit), objects)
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

// areas returns a subquery for each area that can name a culprit, or for all if that is empty.
func (v views) areas(union, culprit string) (areas []string) {
	for _, name := range areaName.FindAllStringSubmatch(union, -1) {
		area := v.subquery(name[1])
		if !strings.Contains(area, "FROM problem_columns") { // its columns may have other names
			area = "(SELECT * FROM problem_columns UNION ALL SELECT * FROM " + area + ")"
		}
		named := listIn(area, canName)
		if culprit == "" || named == nil || slices.Contains(named, culprit) {
			areas = append(areas, area)
		}
	}
	return areas
}

// listIn returns the items in a comment of an area, or nil if it has no such comment.
func listIn(area string, comment *regexp.Regexp) []string {
	match := comment.FindStringSubmatch(area)
	if match == nil {
		return nil
	}
	return strings.Fields(strings.ReplaceAll(match[1], ",", " "))
}

// readAreas runs each area on those of the objects that it applies to.
func (r *reader) readAreas(ctx context.Context, areas []string, objects selection) (all []ruleRow, err error) {
	keysByItem := map[string][]string{} // many areas list unhealthy_pods, which reads every pod
	for _, area := range areas {
		applicable := objects
		if items := listIn(area, appliesTo); items != nil {
			if applicable, err = r.narrow(ctx, objects, items, keysByItem); err != nil {
				return nil, err
			}
		}
		var found []ruleRow
		if err := r.queryFor(ctx, &found, "SELECT * FROM "+area, applicable); err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

// narrow selects the objects that match an item: a resource, an API group or unhealthy_pods.
func (r *reader) narrow(
	ctx context.Context, objects selection, items []string, keysByItem map[string][]string,
) (matching selection, err error) {
	for _, item := range items {
		keys, isKnown := keysByItem[item]
		if !isKnown {
			source := item
			if item != "unhealthy_pods" {
				source = "(SELECT key FROM live WHERE '" + item + "' IN (resource, api_group))"
			}
			if err := r.queryFor(ctx, &keys, "SELECT key FROM "+source, objects); err != nil {
				return selection{}, err
			}
			keysByItem[item] = keys
		}
		matching.keys = append(matching.keys, keys...)
	}
	return matching, nil
}
