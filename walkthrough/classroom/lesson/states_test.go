package lesson

import (
	"maps"
	"slices"
	"testing"
	"testing/fstest"
)

// position identifies a built-in check by the number of its lesson and its own, counted from 1.
type position struct{ lesson, check int }

// implications has the checks that cannot pass alone, with the check that passes too.
var implications = map[position]struct {
	check  int
	reason string
}{
	{1, 2}:  {1, "the command that creates the object also makes it exist"},
	{2, 2}:  {1, "it describes the pod of the first check"},
	{21, 3}: {1, "it describes the CronJob of the first check"},
}

// untestedStates returns what the wrong answers leave untested about a check. implied is a fact that it implies, or "".
func (l *Lesson) untestedStates(fact, implied string) (missing []string) {
	if !slices.ContainsFunc(l.Wrong, func(w wrong) bool { return slices.Contains(w.Red, fact) }) {
		missing = append(missing, "false")
	}
	var others []string
	for _, c := range l.Checks {
		if c.Fact != fact && c.Fact != implied {
			others = append(others, c.Fact)
		}
	}
	slices.Sort(others)
	failsOthers := func(w wrong) bool { return slices.Equal(slices.Sorted(slices.Values(w.Red)), others) }
	if others != nil && !slices.ContainsFunc(l.Wrong, failsOthers) { // with no others, every right answer is that state
		missing = append(missing, "true while the other checks fail")
	}
	return missing
}

// A query can test less than its fact says, or also test another check's condition. Playing these states shows both.
func TestEveryCheckIsTestedFalseAndTrueAlone(t *testing.T) {
	all, err := All()
	must(t, err)
	unused := maps.Clone(implications)
	for _, l := range all {
		if !slices.ContainsFunc(l.Wrong, func(w wrong) bool { return w.Type == "" }) {
			t.Errorf("%s needs a wrong answer without commands, for the start of its exercise", l.Name)
		}
		for i, c := range l.Checks {
			var implied string
			if exception, ok := implications[position{l.Number, i + 1}]; ok && exception.reason != "" {
				implied = l.Checks[exception.check-1].Fact
				delete(unused, position{l.Number, i + 1})
			}
			for _, state := range l.untestedStates(c.Fact, implied) {
				t.Errorf("%s needs a wrong answer after which %q is %s", l.Name, c.Fact, state)
			}
		}
	}
	for p := range unused {
		t.Errorf("the implication of check %d of lesson %d has no such check, or no reason", p.check, p.lesson)
	}
}

func TestRedIsOneFactOrAList(t *testing.T) {
	for red, want := range map[string][]string{
		"f": {"f"}, "404": {"404"}, "[404, f]": {"404", "f"},
		"[]": nil, "null": nil, "[f, other]": nil, "{f: g}": nil, "'f, 404'": nil,
	} {
		spec := `{checks: [{fact: f, hints: [h], run: ls}, {fact: 404, hints: [h], run: ls}],
  solve: [a, b], debrief: Done., wrong: [{red: ` + red + `}]}`
		l, err := read("sample", fstest.MapFS{
			"README.md": {Data: []byte(sampleReadme)}, "lesson.yaml": {Data: []byte(spec)},
		})
		var got []string
		if err == nil {
			got = l.Wrong[0].Red
		}
		if (err != nil) != (want == nil) || !slices.Equal(got, want) {
			t.Errorf("red: %s is %q with the error %v, want %q", red, got, err, want)
		}
	}
}
