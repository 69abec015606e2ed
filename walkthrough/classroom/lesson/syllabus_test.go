package lesson

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/syllabus"
)

var (
	examWeek     = regexp.MustCompile("`(\\w+)`\\s+(?:fits\\s+)?after\\s+week\\s+(\\d+)")
	reviewLesson = regexp.MustCompile("`kuberow lesson (\\d+)`")
	markdownCode = regexp.MustCompile("(?s)```.*?```|`[^`]+`")
)

// course has the skills that each lesson practices, by the lesson's number.
type course map[string]skills

func readCourse(t *testing.T) course {
	folders, err := filepath.Glob("../../lessons/[0-9]*")
	must(t, err)
	all := course{}
	for _, folder := range folders {
		l, err := Open(folder)
		must(t, err)
		all[fmt.Sprint(l.Number)] = l.practicedSkills(t)
	}
	return all
}

// readme returns the text that a student reads, and the commands of the steps.
func (l *Lesson) readme() (text string, commands []string) {
	text = l.opening
	for _, s := range l.steps {
		text += s.text
		for _, c := range s.commands {
			text += c.text
			commands = append(commands, c.line)
		}
	}
	return text, commands
}

// practicedSkills returns what a student sends in the steps and in the solution. A mention alone does not count.
// Nor does a field in a prepared file, unless the student edits that file or the text shows the field.
func (l *Lesson) practicedSkills(t *testing.T) skills {
	text, commands := l.readme()
	s := readScript(t, l.files, append(commands, lines(l.Solve[0])...))
	for name, fields := range s.sent {
		for field := range fields {
			_, key, _ := strings.Cut(field, ".")
			shown := regexp.MustCompile("[`.]" + key + "`|\\b" + key + ":")
			if s.edited[name] || shown.MatchString(text) {
				s.typed[field] = true
			}
		}
	}
	return s.typed
}

// teachers returns the lessons that practice a skill.
func (c course) teachers(skill string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c)), func(number string) bool { return !c[number][skill] })
}

func (c course) teaches(lessons []string, skill string) bool {
	return slices.ContainsFunc(lessons, func(number string) bool { return c[number][skill] })
}

// labSource is a built-in lab, with its first right answer.
type labSource struct {
	task, answer, solution, grader string
	starters, files                map[string]string // files has those of the answers too
}

func readLab(t *testing.T, name string) labSource {
	folder, err := archive.ReadDir("../../labs/" + name)
	must(t, err)
	var spec struct{ Right []string }
	must(t, yaml.Unmarshal(folder.Files["lab.yaml"], &spec))
	below := func(prefix string) map[string]string {
		files := map[string]string{}
		for file, text := range folder.Files {
			if relative, ok := strings.CutPrefix(file, prefix); ok {
				files[relative] = string(text)
			}
		}
		return files
	}
	source := labSource{
		task: string(folder.Files["task.md"]), answer: spec.Right[0], solution: string(folder.Files["solution.md"]),
		grader: string(folder.Files["grade.sql"]), starters: below("files/"), files: below("files/"),
	}
	maps.Copy(source.files, below("answers/"))
	return source
}

// needs returns the skills of an answer, without the fields of the files that are handed out and sent unchanged.
func (l labSource) needs(t *testing.T, answer string) []string {
	s := readScript(t, l.files, lines(answer))
	for name, fields := range s.sent {
		if s.files[name] != l.starters[name] {
			maps.Copy(s.typed, fields)
		}
	}
	return slices.Sorted(maps.Keys(s.typed))
}

// explains reports whether a skill is a field that the task shows as code: alone, at the end of a path, or as YAML.
func (l labSource) explains(skill string) bool {
	_, key, isField := strings.Cut(skill, ".")
	shown := regexp.MustCompile("[`.]" + regexp.QuoteMeta(key) + "`|\\b" + regexp.QuoteMeta(key) + ":")
	return isField && slices.ContainsFunc(markdownCode.FindAllString(l.task, -1), shown.MatchString)
}

// untaught returns the skills of a lab's answer that neither the earlier lessons nor its own task teach.
func (c course) untaught(t *testing.T, l labSource, earlier []string) []string {
	return slices.DeleteFunc(l.needs(t, l.answer), func(skill string) bool {
		return c.teaches(earlier, skill) || l.explains(skill)
	})
}

// lessonsBefore returns, for each lab and exam, the lessons that the syllabus assigns before it.
func lessonsBefore(t *testing.T) map[string][]string {
	page, err := os.ReadFile("../../../docs/curriculum.md")
	must(t, err)
	before := map[string][]string{}
	byWeek := map[string][]string{}
	var taken []string
	for i, week := range syllabus.Semester() {
		for _, e := range week.Exercises {
			before[e.Name] = taken
			taken = append(taken, e.Name)
		}
		byWeek[fmt.Sprint(i+1)] = taken
	}
	for _, exam := range examWeek.FindAllStringSubmatch(string(page), -1) {
		before[exam[1]] = byWeek[exam[2]]
	}
	return before
}

// ungraded has the steps of an answer that earn no points. Those of rollout run its optional client, for which the
// task gives the commands.
var ungraded = map[string][]string{
	"rollout": {"kubectl apply", "kubectl logs", "kubectl logs --tail", "kubectl delete --force"},
}

func TestLessonsTeachWhatIsGraded(t *testing.T) {
	all := readCourse(t)
	before := lessonsBefore(t)
	for _, name := range lab.Names() {
		t.Run(name, func(t *testing.T) {
			source := readLab(t, name)
			needs := source.needs(t, source.answer)
			t.Logf("its answer has %d commands, flags and fields", len(needs))
			if len(needs) == 0 {
				t.Error("found nothing in the answer")
			}
			for _, skill := range all.untaught(t, source, before[name]) {
				if !slices.Contains(ungraded[name], skill) {
					t.Errorf("neither the task nor an earlier lesson teaches %s; later lessons: %v",
						skill, all.teachers(skill))
				}
			}
			for _, task := range strings.Split(source.answer, "# Task ")[1:] {
				all.checkReview(t, source, task, before[name])
			}
		})
	}
}

func TestTaskCanExplainAField(t *testing.T) {
	const field = "ServiceSpec.sessionAffinity"
	all := course{"1": {"kubectl patch": true}, "2": {field: true}}
	for task, want := range map[string]string{
		"Set `sessionAffinity` to keep a client on one pod.":        "",
		"`spec.sessionAffinity` keeps a client on one pod.":         "",
		"Add this:\n\n```yaml\nsessionAffinity: ClientIP\n```\n":    "",
		"Keep each client on one pod.":                              field,
		"`sessionAffinityConfig` sets the timeout.":                 field,
		"In `web`, mind sessionAffinity: it matters to the `cart`.": field,
	} {
		source := labSource{task: task, answer: "kubectl patch service web -p 'spec: {sessionAffinity: ClientIP}'"}
		if got := strings.Join(all.untaught(t, source, []string{"1"}), ", "); got != want {
			t.Errorf("with the task %q, the untaught skills are %q, want %q", task, got, want)
		}
	}
	source := labSource{task: "Run `kubectl drain`.", answer: "kubectl drain node-1"}
	if got := all.untaught(t, source, []string{"1", "2"}); !slices.Equal(got, []string{"kubectl drain"}) {
		t.Errorf("the untaught skills are %q, but a command needs a lesson even if the task names it", got)
	}
}

// checkReview requires that the lessons named in an exam task's review practice what is particular to that task.
func (c course) checkReview(t *testing.T, exam labSource, task string, earlier []string) {
	const common = 3 // a skill that this many lessons practice needs no pointer
	number, answer, _ := strings.Cut(task, "\n")
	answer, _, _ = strings.Cut(answer, "# Wait\n")
	_, review, _ := strings.Cut(exam.solution, "\n### "+number+". ")
	review, _, _ = strings.Cut(review, "\n### ")
	var named []string
	for _, found := range reviewLesson.FindAllStringSubmatch(review, -1) {
		named = append(named, found[1])
		if !slices.Contains(earlier, found[1]) {
			t.Errorf("task %s names lesson %s, which does not precede the exam", number, found[1])
		}
	}
	if len(named) == 0 {
		t.Errorf("task %s names no lesson", number)
	}
	hint := regexp.MustCompile(`\('` + number + `[a-z]?',.*'` + strings.Join(named, ", ") + `'\)`)
	if !hint.MatchString(exam.grader) {
		t.Errorf("the grader's hint for task %s does not name the lessons %v", number, named)
	}
	for _, skill := range exam.needs(t, answer) {
		teachers := c.teachers(skill)
		if len(teachers) == 0 && exam.explains(skill) {
			continue
		}
		if len(teachers) < common && !c.teaches(named, skill) {
			t.Errorf("task %s names the lessons %v, but %s is in %v", number, named, skill, teachers)
		}
	}
}
