package lab

// make test runs the tests whose names start with TestGrading, so they must be quick. Their expected results come
// from docs/grading.md and docs/writing-labs.md.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"
	"sigs.k8s.io/yaml"

	"kuberow/walkthrough/classroom/submission"
)

func memoryDatabase(t *testing.T) *sqlx.DB {
	db := sqlx.MustOpen("sqlite", ":memory:")
	db.SetMaxOpenConns(1)
	db.MustExec("CREATE TABLE clock_pin (now)")
	t.Cleanup(func() { must(t, db.Close()) })
	return db
}

// decodeFields applies YAML fields to a value.
func decodeFields[T any](t *testing.T, into *T, fields string) *T {
	t.Helper()
	must(t, yaml.UnmarshalStrict([]byte("{"+fields+"}"), into))
	return into
}

func expectText(t *testing.T, name string, got any, want string) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(got), want) {
		t.Errorf("%s: got %v, want %q", name, got, want)
	}
}

func TestGradingOfLessons(t *testing.T) {
	const (
		solved = "results: {a: {passed: true}, b: {passed: true}}, "
		onlyA  = "results: {a: {passed: true}}, "
		cat    = `names: {pet: [my cat]}, checks: [{fact: a, sql: "SELECT 1 WHERE 'pet' LIKE '%cat'"}]`
	)
	db := memoryDatabase(t)
	for _, c := range []struct{ name, rubric, receipt, want string }{
		{"solved", "", solved, "1 true []"},
		{"first check fails", "", "results: {a: {}, b: {passed: true}}", "0 false []"},
		{"not reached", "", "", "0 false []"},
		{"partly reached", "", onlyA + "facts: [a, b]", "0 false []"},
		{"solution", "", solved + "solution: true", "1 true [viewed the solution]"},
		{"node's file", "", solved + "nodeFiles: [f]", "1 true [changed f]"},
		{"unconfirmed", "checks: [{fact: a, sql: SELECT 1 WHERE 0}]", solved, "0 false []"},
		{"own lesson", "strict: false, checks: [{fact: a, sql: SELECT x}]", solved, "1 true [the history does not"},
		{"broken check", "", "results: {a: {passed: true}, b: {broken: true}}", "grade is unknown"},
		{"broken and failed", "", "results: {a: {}, b: {broken: true}}", "0 false []"},
		{"renamed lesson", "", solved + "exercise: copy", "1 true []"},
		{"other lesson", "", solved + "exercise: other, identity: v2", `submitted for "other"`},
		{"other drill", "version: ''", solved + "exercise: other, identity: ''", `submitted for "other"`},
		{"other version", "", solved + "identity: v2", "1 true [done with another version"},
		{"other checks", "", onlyA + "identity: v2", "cannot be matched"},
		{"other checks, failed", "", "results: {c: {}}, identity: v2", "0 false"},
		{"other version, unconfirmed", cat, solved + "identity: v2", "0 false"},
		{"plain name", cat, solved + "names: {pet: tomcat}", "1 true"},
		{"listed name", cat, solved + "names: {pet: my cat}", "1 true"},
		{"name with a quote", cat, solved + `names: {pet: "x' OR 'cat"}`, "0 false"},
		{"query that fails midway", "checks: [{fact: a, sql: SELECT 1; SELECT x}]", solved, "0 false"},
	} {
		rubric := decodeFields(t, &submission.Rubric{Name: "lesson", Version: "v1", Strict: true,
			Checks: []submission.Check{{Fact: "a", SQL: "SELECT 1"}, {Fact: "b"}}}, c.rubric)
		r := decodeFields(t, &submission.Receipt{Exercise: "lesson", Version: "v1"}, c.receipt)
		var h Handin
		if err := gradeReceipt(t.Context(), db, rubric, &start{Lab: r.Exercise, receipt: r}, &h); err != nil {
			expectText(t, c.name, err, c.want)
			expectText(t, c.name, h.Passed(), "false")
			continue
		}
		expectText(t, c.name, fmt.Sprint(h.Score(), h.Passed(), h.Notes), c.want)
	}
}
