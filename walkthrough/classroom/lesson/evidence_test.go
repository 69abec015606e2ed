package lesson

import (
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/lab"
)

// atExercise starts a built-in lesson whose exercise does not need the guided steps.
func atExercise(t *testing.T, number string) *Attempt {
	t.Helper()
	l, err := BuiltIn(number)
	must(t, err)
	a, err := l.Start(t.Context(), "", screen.Screen{})
	must(t, err)
	t.Cleanup(func() { must(t, a.leave(io.Discard)) })
	a.step = len(a.steps) - 1
	must(t, a.exercise(t.Context()))
	return a
}

func TestEveryCheckCanShowWhatItSaw(t *testing.T) {
	all, err := All()
	must(t, err)
	a := atExercise(t, "1")
	for _, l := range all {
		for _, c := range l.Checks {
			if c.SQL != "" && c.Sees == "" {
				t.Errorf("%s: %q has no sees", l.Name, c.Fact)
			}
			if _, _, err := a.cell(t.Context(), c.Sees); err != nil {
				t.Errorf("%s: sees of %q: %v", l.Name, c.Fact, err)
			}
		}
	}
}

func TestOutputsThatDifferLookDifferent(t *testing.T) {
	spaces := []string{"", " ", "  ", "\n", " \n", "\r\n", "\t", "\u00a0", "\u200b", `\n`}
	shown := map[string]string{}
	for _, word := range []string{"maple", strings.Repeat("x", 200)} {
		for _, before := range spaces {
			for _, after := range spaces {
				output := before + word + after
				described := describeOutput(output, regexp.MustCompile(word))
				text := strings.Join(strings.Fields(wrapWhole(described, 9, 40)), "")
				if other, found := shown[text]; found {
					t.Errorf("both %q and %q appear as %s", other, output, text)
				}
				shown[text] = output
			}
		}
	}
}

func TestWrongOutputIsQuotedByLine(t *testing.T) {
	long := strings.Repeat("x", 80)
	for output, want := range map[string]string{
		"":                            "the check got no output",
		"oak\n":                       `the check got "oak"`,
		"HTTP/1.1 200 OK\r\nA: b\r\n": `the check got "HTTP/1.1 200 OK", "A: b"`,
		long + "\nb\nc\n":             `the check got "` + long + `" and more`,
		"maple \n":                    `the check got "maple·↵", which has the wrong spaces or line breaks`,
	} {
		if got := describeOutput(output, regexp.MustCompile("^maple$")); got != want {
			t.Errorf("%q: got %s, want %s", output, got, want)
		}
	}
}

func TestCheckShowsATrailingNewline(t *testing.T) {
	a := atExercise(t, "41")
	typeLine(t, a, "kubectl create secret generic rotated --from-literal='token=maple\n'")
	typeLine(t, a, "edit heron.yaml 'secretName: heron' 'secretName: rotated'")
	expect(t, typeLine(t, a, "kubectl apply -f heron.yaml"), `"maple↵"`)
}

func TestProbesAreCheckedByWhatTheyDo(t *testing.T) {
	a := atExercise(t, "42")
	typeLine(t, a, `kubectl patch deployment heron -p 'spec: {template: {spec: {containers: [{name: redis,
		ports: [{name: db, containerPort: 6379}], livenessProbe: {httpGet: null, tcpSocket: {port: db}},
		readinessProbe: {httpGet: null, exec: {command: [redis-cli ping]}}}]}}}'`)
	typeLine(t, a, "kuberow clock +30s")
	expect(t, a.checklist(), "done: the liveness probe")
	expect(t, a.checklist(), "not yet: the readiness probe")
	expect(t, a.checklist(), `the program "redis-cli ping" with no arguments`)
}

// The 768a19b binary wrote this submission, after it had accepted relabeled pods as a solution.
func TestReleasedGradeSurvivesAStricterCheck(t *testing.T) {
	l, err := BuiltIn("6")
	must(t, err)
	expect(t, gradedFile(t, lab.FromRubric(l.Rubric()), "testdata/ada-768a19b.handin"), "Ada: 1 of 1 point")
}

// testdata/identities has what 768a19b stored in attempts and submissions, and what 6c5e8b3 stored for lesson 55.
func TestReleasedIdentitiesOfLessonsStay(t *testing.T) {
	released, err := os.ReadFile("testdata/identities")
	must(t, err)
	for line := range strings.Lines(string(released)) {
		name, identity, _ := strings.Cut(strings.TrimSpace(line), " ")
		l, err := readBuiltIn(name)
		must(t, err)
		if l.changedSince(savedAttempt{Identity: identity}) {
			t.Errorf("saved attempts of %s start over; if they stay valid, add %q: %q to corrections",
				name, l.identity, identity)
		}
	}
}
