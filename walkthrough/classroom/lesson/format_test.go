package lesson

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

func TestALessonFitsItsFormat(t *testing.T) {
	all, err := All()
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range all {
		readme, err := os.ReadFile(filepath.Join("..", "..", "lessons", l.Name, "README.md"))
		if err != nil {
			t.Fatal(err)
		}
		if n := len(strings.Fields(string(readme))); n >= 900 {
			t.Errorf("%s has %d words", l.Name, n)
		}
		if week, _ := weekOf(l.Number); week == unscheduled {
			t.Errorf("%s is in no week", l.Name)
		}
		if !strings.Contains(string(readme), "](https://kubernetes.io/docs/") {
			t.Errorf("%s does not link to the Kubernetes documentation", l.Name)
		}
		if want := fmt.Sprintf("%02d-", l.Number); !strings.HasPrefix(l.Name, want) {
			t.Errorf("the folder of lesson %d is %s", l.Number, l.Name)
		}
		for _, s := range l.steps {
			for _, command := range s.commands {
				for line := range strings.Lines(command.line) {
					if n := len([]rune(strings.TrimRight(line, "\n"))); n > 80 {
						t.Errorf("%s: a line of %d columns: %s", l.Name, n, line)
					}
				}
			}
		}
	}
}

// The guess is recalled at the start of a step, so that step must start with the answer, and not with another section.
func TestGuessIsRecalledWithItsAnswer(t *testing.T) {
	all, err := All()
	must(t, err)
	for _, l := range all {
		a := &Attempt{Lesson: l}
		for a.step < len(l.steps)-1 && !a.answersGuess() {
			a.step++
		}
		if next, _, _ := strings.Cut(strings.TrimSpace(l.steps[a.step].text), "\n"); strings.HasPrefix(next, "#") {
			t.Errorf("%s recalls the guess above %q; put <!-- answer --> before its answer", l.Name, next)
		}
	}
}

// word is one line of words.yaml.
type word struct {
	Word   string `json:"word"`
	Lesson int    `json:"lesson"`
	Means  string `json:"means"`
}

// stem ignores capitals, line breaks and a plural s.
func stem(term string) string {
	return strings.TrimSuffix(strings.ToLower(strings.Join(strings.Fields(term), " ")), "s")
}

func TestAWordIsIntroducedBeforeItIsUsed(t *testing.T) {
	text, err := os.ReadFile("../../lessons/words.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var words []word
	if err := yaml.UnmarshalStrict(text, &words); err != nil {
		t.Fatal(err)
	}
	all, err := All()
	if err != nil {
		t.Fatal(err)
	}
	introduced := map[word]bool{}
	for _, l := range all {
		prose := l.opening
		for _, s := range l.steps {
			prose += s.text
			for _, c := range s.commands {
				prose += c.text
			}
		}
		prose = regexp.MustCompile("(?ms)^```.*?^```$|<!--.*?-->").ReplaceAllString(prose, "")
		for _, found := range regexp.MustCompile(`\*\*([^*]+)\*\*`).FindAllStringSubmatch(prose, -1) {
			introduced[word{Word: stem(found[1]), Lesson: l.Number}] = true
		}
		prose = regexp.MustCompile("`[^`]+`").ReplaceAllString(prose, "")
		prose = regexp.MustCompile(`\[[^]]*]\([^)]*\)`).ReplaceAllString(prose, "")
		for _, w := range words {
			use := regexp.MustCompile(`\b` + w.Word + `s?\b`)
			if comparePositions(l, &Lesson{Number: w.Lesson}) < 0 && use.MatchString(prose) {
				t.Errorf("%s uses the word %q, which lesson %d introduces", l.Name, w.Word, w.Lesson)
			}
		}
	}
	for _, w := range words {
		if w.Means == "" {
			t.Errorf("words.yaml does not say what %s means", w.Word)
		}
		w.Word, w.Means = stem(w.Word), ""
		if !introduced[w] {
			t.Errorf("lesson %d does not have %s in bold, as words.yaml says", w.Lesson, w.Word)
		}
		delete(introduced, w)
	}
	for w := range introduced {
		t.Errorf("lesson %d has %s in bold: add it to walkthrough/lessons/words.yaml, or take the stars away when it is there already", w.Lesson, w.Word)
	}
}
