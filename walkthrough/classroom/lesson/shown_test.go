package lesson

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/internal/cmdline"
)

// commandSkills returns the commands and flags of a script, without its fields. Unlike a lab's, they include kuberow's.
func (l *Lesson) commandSkills(t *testing.T, commands []string) skills {
	found := readScript(t, l.files, commands).typed
	maps.DeleteFunc(found, func(skill string, _ bool) bool { return !strings.HasPrefix(skill, "kubectl ") })
	for _, line := range commands {
		if words := strings.Fields(line); words[0] == "kuberow" {
			found["kuberow "+words[1]] = true
		}
	}
	return found
}

// shownSkills returns the commands and flags of the steps and of the code in the text. Hints do not count, because a
// student has to ask for them.
func (l *Lesson) shownSkills(t *testing.T) skills {
	text, commands := l.readme()
	shown := l.commandSkills(t, commands)
	for _, line := range commandsIn(text) {
		words, err := play.Words(strings.ReplaceAll(line, "\n", " "))
		if err != nil {
			continue
		}
		c, _ := cmdline.Parse(words) // the text often ends with a flag that has no value
		if c.Verb != "" {
			shown.addCommand(c)
		}
	}
	return shown
}

// unshown returns the commands and flags of the solution that neither the lesson nor the earlier ones show.
func (l *Lesson) unshown(t *testing.T, earlier skills) []string {
	text, _ := l.readme()
	code := strings.Join(markdownCode.FindAllString(text, -1), "")
	shown := l.shownSkills(t)
	needs := slices.Sorted(maps.Keys(l.commandSkills(t, lines(l.Solve[0]))))
	return slices.DeleteFunc(needs, func(skill string) bool {
		words := strings.Fields(skill)
		_, flag, isFlag := strings.Cut(skill, " --")
		pointsToHelp := shown[words[0]+" "+words[1]+" --help"]
		return earlier[skill] || shown[skill] || pointsToHelp || isFlag && strings.Contains(code, "--"+flag)
	})
}

func TestExercisesNeedOnlyCommandsThatWereShown(t *testing.T) {
	all, err := All()
	must(t, err)
	earlier := skills{}
	for _, l := range inSuggestedOrder(all) {
		for _, skill := range l.unshown(t, earlier) {
			t.Errorf("the solution of %s needs %s, which neither it nor an earlier lesson shows", l.Name, skill)
		}
		maps.Copy(earlier, l.shownSkills(t))
		maps.Copy(earlier, l.commandSkills(t, lines(l.Solve[0])))
	}
}

func TestTextCanShowACommand(t *testing.T) {
	const solve = `solve: ["kubectl set env deployment/web A=b --overwrite=false\nkuberow clock +1m", b]`
	for text, want := range map[string]string{
		"Use kubectl set env.":                      "kubectl set env, kubectl set env --overwrite, kuberow clock",
		"Use `kubectl set env` and `kuberow clock`": "kubectl set env --overwrite",
		"Use `kubectl set env`, with `--overwrite`": "kuberow clock",
		"See `kubectl set --help`.":                 "kuberow clock",
	} {
		l := sampleLesson(t, "Well?", text, "solve: [a, b]", solve)
		if got := strings.Join(l.unshown(t, nil), ", "); got != want {
			t.Errorf("with the text %q, %q is not shown, want %q", text, got, want)
		}
	}
}
