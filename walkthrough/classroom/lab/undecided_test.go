package lab

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// undecidedClass has a criterion that the simulator passed for Bo, and failed for Cy, without knowing.
func undecidedClass() *Class {
	handin := func(student string, passed bool, review string) Handin {
		return Handin{Student: student, File: student + ".handin", digest: student, Results: []Result{
			{Criterion: "exists", Points: 2, Passed: true},
			{Criterion: "responds", Points: 3, Passed: passed, Review: review},
			{Criterion: "is tidy", Passed: student == "ada"},
		}}
	}
	return &Class{Lab: "shop", Handins: []Handin{
		handin("ada", true, ""), handin("bo", true, "nginx did not run"), handin("cy", false, "nginx did not run"),
	}}
}

func TestUndecidedWorkHasNoNumber(t *testing.T) {
	class := undecidedClass()
	var table, csv, one, text, log strings.Builder
	class.Table(&table)
	for _, want := range []string{
		"1 of 3 submissions graded, and 2 undecided. 1 scored the full 5 points; the median is 5.",
		" 2 responds   1 ", "     5  ● ● ●   ada\n     ?  ● ? ·   bo, cy\n",
		"no score until you decide: nginx did not run\n  \"responds\": bo, cy\n",
	} {
		expectText(t, "the summary", table.String(), want)
	}
	must(t, class.CSV(&csv))
	expectText(t, "CSV", csv.String(), "\nada,5,2,3,passed,,")
	expectText(t, "CSV", csv.String(), "\nbo,,2,undecided,failed,the teacher must decide 3 of 5 points,")
	class.Handins[1].One(&one)
	expectText(t, "the feedback", one.String(), "?    3  responds\n")
	expectText(t, "the feedback", one.String(), "bo has no score yet: the teacher must decide 3 of 5 points")

	must(t, class.JSON(&text))
	var decoded struct{ Handins []struct{ Points any } }
	must(t, json.Unmarshal([]byte(text.String()), &decoded))
	expectText(t, "JSON", decoded, "[{5} {<nil>} {<nil>}]")

	roster := filepath.Join(t.TempDir(), "class.csv")
	must(t, os.WriteFile(roster, []byte("Login,Grade\nada,\nbo,\ncy,4\n"), 0o600))
	book, err := labOf(t, "", "", "").OpenGradebook(roster, "", "", "", nil)
	must(t, err)
	must(t, book.Fill(class, &log))
	expectText(t, "the gradebook", contents(t, book.output), "\nada,5\nbo,\ncy,4\n")
	expectText(t, "the report", log.String(), `is withheld until you decide; the gradebook still has "4"`)
}

func TestUndecidedCriterionIsNoSuccess(t *testing.T) {
	bo := &undecidedClass().Handins[1]
	bo.Results = bo.Results[:2]
	if bo.Passed() {
		t.Error("the check passes")
	}
	expectText(t, "a right answer", problems(bo, nil), `"responds" is undecided`)
	if got := problems(bo, []string{"responds"}); got != nil {
		t.Errorf("a wrong answer: %q", got)
	}
}

func TestGradescopeGetsNoScoreForUndecidedWork(t *testing.T) {
	class := undecidedClass()
	class.Handins = class.Handins[1:2]
	class.Handins[0].Results[2].Review = "a secret"
	class.hidden = []string{"is tidy"}
	var out strings.Builder
	must(t, class.Gradescope(&out))
	expectText(t, "the feedback", out.String(), "nginx did not run")
	for _, absent := range []string{`score"`, `"tests"`, "is tidy", "a secret"} {
		if strings.Contains(out.String(), absent) {
			t.Errorf("got %s in %s", absent, &out)
		}
	}
}

func TestManualCriteriaNeedATeacher(t *testing.T) {
	const manual = "criteria: [{name: a, points: 1, manual: true}]\n"
	for settings, want := range map[string]string{
		manual + "practiceMinutes: 5":                             "a practice exam cannot have a manual criterion",
		strings.Replace(manual, "}", ", expect: {kind: Pod}}", 1): "is manual, so it cannot have expect",
	} {
		l := &Lab{files: map[string][]byte{"task.md": {}, "lab.yaml": []byte(settings)}}
		expectText(t, settings, l.parse(), want)
	}
}

// dc085d83 printed this digest.
func TestPackStatesHiddenPoints(t *testing.T) {
	l := labOf(t, "", `
manifests: true
check: true
criteria:
  - {name: page, points: 1, expect: {kind: ConfigMap, metadata: {name: page}}}
  - {name: login, points: 2.5, hidden: true, expect: {kind: Secret, metadata: {name: login}}}
`, "")
	students := handedOut(t, l)
	expectText(t, "the digest", students.Digest()+" "+l.Digest(), "290f1a38785c 290f1a38785c+c279c3fec6a2")
	dir := writeRepositories(t, map[string]string{"ada": pageManifest})
	for _, source := range []*Lab{l, students} {
		h, err := source.CheckFolder(t.Context(), dir)
		must(t, err)
		var out strings.Builder
		h.One(&out)
		expectText(t, "the check", out.String(), "1 of 1 point\nThe grade also has 2.5 hidden points")
	}
}
