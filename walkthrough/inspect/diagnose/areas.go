package diagnose

// object_problems is a union of areas, such as image_problems. Reading them one by one returns the same rows in far
// less time: SQLite compiles and runs small statements faster, and an area that cannot apply is not compiled at all.

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

var (
	// unionOfAreas matches the subquery in object_problems.sql.
	unionOfAreas = lazyregexp.New(`\(\s*SELECT \* FROM problem_columns(\s+UNION ALL SELECT \* FROM \w+)+\s*\)`)
	areaName     = lazyregexp.New(`UNION ALL SELECT \* FROM (\w+)`)

	// An area can limit itself with these comments. Without them, it is always read.
	appliesTo = lazyregexp.New(`(?m)^-- applies to: ([\w., ]+)$`) // the objects that can fail its rules
	canName   = lazyregexp.New(`(?m)^-- culprits: ([\w., ]+)$`)   // the culprits among its keys and suspects
	needs     = lazyregexp.New(`(?m)^-- needs: ([\w., ]+)$`)      // the resources without which it finds nothing
)

// A ruleRow is a row of an area. Its values are only passed back to SQLite, as oneRuleRow.
type ruleRow struct {
	Rule, Key, Symptom, Cause, Suspects, Command any
	area                                         string
}

const oneRuleRow = `(SELECT ? AS rule, ? AS key, ? AS symptom, ? AS cause, ? AS suspects, ? AS command)`

// estimates begins the last rules of an area, which the network model replaces wherever it has a verdict.
const estimates = "\nUNION ALL\n-- estimates:"

// runRules returns the rows of object_problems for some objects, with estimates only for the undecided ones. Given a
// culprit's resource, it skips the areas that cannot name one.
func (r *reader) runRules(ctx context.Context, objects, undecided selection, culprit string) ([]problem, error) {
	var problems []problem
	whole := r.views.subquery("object_problems")
	union := unionOfAreas().FindString(whole)
	outer := strings.Replace(whole, union, oneRuleRow, 1)
	ruleRows, err := r.readAreas(ctx, r.views.areas(union, culprit), objects, undecided)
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
		for _, p := range found {
			suspects, _ := row.Suspects.(string) // object_problems drops those of a program
			p.facts = factsOf(suspects, p.Cause)
			p.area = row.area
			problems = append(problems, p)
		}
	}
	return problems, nil
}

// areas returns the name of each area that can name a culprit, or of all if that is empty.
func (v views) areas(union, culprit string) (names []string) {
	for _, name := range areaName().FindAllStringSubmatch(union, -1) {
		named := listIn(v[name[1]], canName())
		if culprit == "" || named == nil || slices.Contains(named, culprit) {
			names = append(names, name[1])
		}
	}
	return names
}

// area returns the subquery of an area. Without a name, it has all rules.
func (v views) area(name string) string {
	if name == "" {
		return v.subquery("object_problems")
	}
	return v.subquery(name)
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
func (r *reader) readAreas(ctx context.Context, names []string, objects, undecided selection) ([]ruleRow, error) {
	var all []ruleRow
	keysByItem := map[string][]string{} // many areas list unhealthy_pods, which reads every pod
	for _, name := range names {
		area := r.views.area(name)
		applicable, err := r.applicable(ctx, area, objects, keysByItem)
		if err != nil {
			return nil, err
		}
		if !applicable.all && len(applicable.keys) == 0 {
			continue
		}
		var found, estimated []ruleRow
		if exact, rest, hasEstimates := strings.Cut(area, estimates); hasEstimates {
			area = exact + "\n)"
			query := "SELECT * FROM (SELECT * FROM problem_columns" + estimates + rest
			if err := r.queryFor(ctx, &estimated, query, undecided); err != nil {
				return nil, err
			}
		}
		if err := r.queryFor(ctx, &found, "SELECT * FROM "+area, applicable); err != nil {
			return nil, err
		}
		for _, row := range append(found, estimated...) {
			row.area = name
			all = append(all, row)
		}
	}
	return all, nil
}

// applicable selects the objects that can fail the rules of an area.
func (r *reader) applicable(
	ctx context.Context, area string, objects selection, keysByItem map[string][]string,
) (selection, error) {
	for _, resource := range listIn(area, needs()) {
		var found []string
		err := r.query(ctx, &found, `SELECT key FROM live WHERE key > ?1 AND key < ?1 || '~' LIMIT 1`,
			"/registry/"+resource+"/")
		if len(found) == 0 {
			return selection{}, err
		}
	}
	if items := listIn(area, appliesTo()); items != nil {
		return r.narrow(ctx, objects, items, keysByItem)
	}
	return objects, nil
}

var podSets = map[string]string{
	"unhealthy_pods": "unhealthy_pods",
	"probed_pods": `(SELECT live.key FROM live CROSS JOIN kv USING (id)
		WHERE live.key GLOB '/registry/pods/*' AND value GLOB '*livenessProbe*')`,
	"log_readers": `(SELECT live.key FROM live CROSS JOIN kv USING (id)
		WHERE live.key GLOB '/registry/pods/*' AND instr(value, '"path":"/var/log'))`,
}

// narrow selects the objects that match an item: a resource, an API group or one of podSets.
func (r *reader) narrow(
	ctx context.Context, objects selection, items []string, keysByItem map[string][]string,
) (matching selection, err error) {
	for _, item := range items {
		keys, isKnown := keysByItem[item]
		if !isKnown {
			source := cmp.Or(podSets[item], "(SELECT key FROM live WHERE '"+item+"' IN (resource, api_group))")
			if err := r.queryFor(ctx, &keys, "SELECT key FROM "+source, objects); err != nil {
				return selection{}, err
			}
			keysByItem[item] = keys
		}
		matching.keys = append(matching.keys, keys...)
	}
	return matching, nil
}
