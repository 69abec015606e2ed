package manifestgrade

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/internal/gradeviews"
)

func TestGradingKeepsTheFirstReasonForAReview(t *testing.T) {
	best := &planTrial{results: []Result{{Criterion: "responds"}}}
	best.mark(doubt{reason: "a guessed port decided it"}, isFailed)
	best.mark(doubt{reason: "a program did not run"}, isFailed)
	if reason := best.results[0].Review; reason != "a guessed port decided it" {
		t.Errorf("got the reason %q", reason)
	}
}

func TestGradingShortensLongFeedback(t *testing.T) {
	for files, want := range map[int]string{maxFindings: ".yaml", maxFindings + 2: "2 more"} {
		var findings []manifests.Finding
		for i := range files {
			findings = append(findings, manifests.Finding{Type: manifests.Rejected, Subject: fmt.Sprint(i, ".yaml")})
		}
		listed := summarize(findings)
		if last := listed[len(listed)-1].String(); !strings.Contains(last, want) {
			t.Errorf("the last finding is %s, want %q", last, want)
		}
	}
}

// Each query has the criteria a, b and c. Only a reads the step first, and only b the step second.
func TestGradingFindsTheReadersOfAStep(t *testing.T) {
	const c = ` UNION ALL SELECT 'c', 1, EXISTS (SELECT * FROM pods WHERE name = 'first')`
	const b = ` UNION ALL SELECT 'b', 1, output = 'x' FROM lab_steps WHERE name = 'second'`
	const a = `SELECT 'a' AS criterion, 1 AS points, `
	const first = `FROM lab_steps WHERE name = 'first'`
	for query, want := range map[string]string{
		a + `output = 'x' ` + first + b + c:                                                     "a",
		a + `EXISTS (SELECT * ` + first + ` AND output LIKE 'x%')` + b + c:                      "a",
		a + `count(*) FROM "LAB_STEPS" s WHERE s.name IN ('first', 'third')` + b + c:            "a",
		a + `count(*) FROM lab_steps WHERE name <> 'second'` + b + c:                            "a",
		a + `count(*) FROM lab_steps WHERE rowid = 1` + b + c:                                   "a",
		a + `count(*) FROM lab_steps x, lab_steps y WHERE x.name = 'second'` + b + c:            "a",
		`WITH s AS (SELECT * ` + first + `), t(n) AS (SELECT 1 FROM s) ` + a + `1 IN t` + b + c: "a",
		`WITH s AS (SELECT * FROM lab_steps) ` + a + `1 FROM s WHERE name = 'first'` + b + c:    "a",
		`SELECT * FROM (` + a + `1 ` + first + b + c + `) ORDER BY 1`:                           "a",
		`WITH r AS (` + a + `1 ` + first + b + c + `) SELECT * FROM r`:                          "a",
		// These cannot be told apart, so all may read it.
		`SELECT 1 AS points, 'a' AS criterion ` + first + ` UNION ALL SELECT 1, 'b' UNION ALL SELECT 1, 'c'`: "abc",
		`WITH r(t, s) AS (VALUES ('a', 'first'), ('b', 'second'), ('c', '')) SELECT t FROM r, lab_steps`:     "abc",
		`SELECT * FROM (SELECT 'a' UNION ALL SELECT 'b' UNION ALL SELECT 'c'), lab_steps`:                    "abc",
	} {
		r := &review{lab: &Lab{Query: query}, planTrial: &planTrial{
			steps:   []StepResult{{Name: "first"}, {Name: "second"}, {Name: "third"}},
			results: []Result{{Criterion: "a"}, {Criterion: "b"}, {Criterion: "c"}},
		}}
		r.markReaders(doubt{reason: "a guess"}, isFailed, 0)
		got := ""
		for _, result := range r.results {
			if result.Review != "" {
				got += result.Criterion
			}
		}
		if got != want {
			t.Errorf("marked %q, want %q in %s", got, want, query)
		}
	}
}

func TestRejectedDraftsCostNoCluster(t *testing.T) {
	var valid, drafts string
	for _, name := range []string{"cart", "menu", "till"} {
		object := "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: " + name + "}, immutable: %s}\n"
		valid += fmt.Sprintf(object, "true")
		drafts += fmt.Sprintf(object, "<YES OR NO>")
	}
	query := gradeviews.Prepend(`SELECT 'three' AS criterion, 1 AS points, count(*) = 3 AS passed
		FROM lab_objects WHERE json ->> 'immutable' AND was IS NULL`)
	l := &Lab{
		Name:      "shop",
		WithFiles: func(_ *play.Desk, do func() error) error { return do() },
		RunQuery: func(ctx context.Context, db *sqlx.DB) (rows []Result, err error) {
			err = db.SelectContext(ctx, &rows, query)
			return rows, err
		},
	}
	job := Task{Dir: t.TempDir(), Answer: map[string][]byte{"a.yaml": []byte(valid), "b.yaml": []byte(drafts)}}
	parts, err := job.read(t.Context(), l)
	if err != nil {
		t.Fatal(err)
	}
	best, trials, err := job.tryPlans(t.Context(), l, parts[0].set)
	if err != nil {
		t.Fatal(err)
	}
	if want := []Result{{Criterion: "three", Points: 1, Passed: true}}; !slices.Equal(best.results, want) {
		t.Errorf("got %+v, want %+v", best.results, want)
	}
	if len(trials) != 1 {
		t.Errorf("it took %d clusters, want one", len(trials))
	}
}
