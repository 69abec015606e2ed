package lab

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

// These tests play the answers of the built-in exams, in which a comment starts each task. Tasks are independent, so
// one cluster tests an answer to every task. KUBEROW_ALL_ANSWERS=1 plays all that CI only samples.

var examNames = []string{"ckad", "cka"}

const examWait = "kuberow clock +30s"

// taskAnswer is the part of an answer that belongs to one task.
type taskAnswer struct {
	number string
	lines  []string
	red    []string // the criteria that it must fail
}

func taskAnswers(a answer) (tasks []taskAnswer) {
	typed, _, _ := strings.Cut(a.typed, "# Wait\n")
	for _, section := range strings.Split(typed, "# Task ")[1:] {
		number, lines, _ := strings.Cut(section, "\n")
		foreign := func(criterion string) bool { return taskNumber().FindString(criterion) != number }
		tasks = append(tasks, taskAnswer{number, linesOf(lines), slices.DeleteFunc(slices.Clone(a.red), foreign)})
	}
	return tasks
}

func forEachExam(t *testing.T, test func(*testing.T, *Lab)) {
	for _, name := range examNames {
		l, err := OpenBuiltIn(name)
		must(t, err)
		t.Run(name, func(t *testing.T) { test(t, l) })
	}
}

// sitting is one student's exam, with the files of the answers in their folder.
type sitting struct {
	*attempt
	t        testing.TB
	desk     *play.Desk
	answered []taskAnswer
}

func sitExam(t testing.TB, l *Lab, student string) *sitting {
	d, err := l.Begin(t.Context(), student, "")
	must(t, err)
	t.Cleanup(func() { must(t, d.Close()) })
	s := &sitting{attempt: l.attempt(student), t: t, desk: d}
	s.placeFiles(d.Dir(), l.filesIn("answers/"))
	return s
}

func (s *sitting) placeFiles(dir string, files []string) {
	for _, file := range files {
		target, text, err := s.place(dir, file)
		must(s.t, err)
		must(s.t, os.WriteFile(target, []byte(text), 0o600))
	}
}

func (s *sitting) answer(tasks ...taskAnswer) {
	for _, task := range tasks {
		must(s.t, s.typeAll(s.t.Context(), s.desk, task.lines, typeLine))
	}
	s.answered = append(s.answered, tasks...)
}

func (s *sitting) submit() (path string) {
	must(s.t, typeLine(s.t.Context(), s.desk, examWait))
	path = filepath.Join(s.t.TempDir(), s.student+submission.Suffix)
	must(s.t, submission.WriteFile(s.t.Context(), s.desk.Databases(), path))
	return path
}

func (s *sitting) score() []Result {
	results, err := s.gradeFile(s.t.Context(), s.submit())
	must(s.t, err)
	return results
}

// verify requires that exactly the answered tasks pass, apart from their red criteria.
func (s *sitting) verify() {
	s.t.Helper()
	for _, r := range s.score() {
		want := slices.ContainsFunc(s.answered, func(task taskAnswer) bool {
			return task.number == taskNumber().FindString(r.Criterion) && !slices.Contains(task.red, r.Criterion)
		})
		if r.Passed != want {
			s.t.Errorf("after %d tasks, %q passed: %t. %s", len(s.answered), r.Criterion, r.Passed, r.Seen)
		}
	}
}

func TestExamGraders(t *testing.T) {
	forEachExam(t, func(t *testing.T, l *Lab) {
		students := 1
		if os.Getenv("KUBEROW_ALL_ANSWERS") != "" {
			students = 20
			testEveryExamAnswer(t, l)
			testExamEdgeCases(t, l)
			testOmittedExamSteps(t, l)
		}
		for i := range students {
			t.Run(fmt.Sprint("student-", i), func(t *testing.T) {
				s := sitExam(t, l, fmt.Sprint("student-", i))
				s.verify()
				s.answer(mixedAnswers(t, l, i)...)
				s.verify()
			})
		}
	})
}

// edgeCases returns unusual answers to some of the tasks, both right and wrong.
func edgeCases(t *testing.T, l *Lab) (answers []answer) {
	text, err := os.ReadFile(filepath.Join("testdata", "exams", l.Name+".yaml"))
	must(t, err)
	var cases []struct {
		Type string
		Red  []string
	}
	must(t, yaml.UnmarshalStrict(text, &cases))
	for i, c := range cases {
		answers = append(answers, answer{kind: fmt.Sprint("edge", i+1), typed: c.Type, red: c.Red})
	}
	return answers
}

func answersToTask(number int, answers []answer) (found []taskAnswer) {
	for _, a := range answers {
		found = append(found, taskAnswers(a)...)
	}
	return slices.DeleteFunc(found, func(task taskAnswer) bool { return task.number != fmt.Sprint(number) })
}

// mixedAnswers takes each task from another answer, and starts at another task for each seed.
// Every third seed, including that of CI, prefers edge cases.
func mixedAnswers(t *testing.T, l *Lab, seed int) (mixed []taskAnswer) {
	edges := edgeCases(t, l)
	count := len(taskAnswers(l.answers()[0]))
	for i := range count {
		number := (i+seed*7)%count + 1
		unusual := answersToTask(number, edges)
		if seed%3 == 0 && len(unusual) > 0 {
			mixed = append(mixed, unusual[seed/3%len(unusual)])
			continue
		}
		usual := answersToTask(number, l.answers())
		mixed = append(mixed, settled(usual[(number+seed)%len(usual)]))
	}
	return mixed
}

// settled adds the minute in which a forged Ready condition expires. The test's clock stands still, so the scheduler
// would otherwise put the pods of later tasks on a node without a kubelet.
func settled(task taskAnswer) taskAnswer {
	if slices.ContainsFunc(task.lines, forgesNodeStatus.MatchString) {
		task.lines = append(slices.Clone(task.lines), "kuberow clock +1m")
	}
	return task
}

var forgesNodeStatus = regexp.MustCompile(`patch node .*--subresource=status`)

func testExamEdgeCases(t *testing.T, l *Lab) {
	for _, a := range edgeCases(t, l) {
		t.Run(a.kind, func(t *testing.T) {
			s := sitExam(t, l, a.kind)
			s.answer(taskAnswers(a)...)
			s.verify()
		})
	}
}

// The right answers are graded after every task, and go in opposite orders. So of any two tasks, neither needs the
// other, undoes it or earns its points.
func testEveryExamAnswer(t *testing.T, l *Lab) {
	for _, a := range l.answers() {
		t.Run(a.kind, func(t *testing.T) {
			s := sitExam(t, l, a.kind)
			tasks := taskAnswers(a)
			for i, task := range tasks {
				s.answer(task)
				if a.red == nil || i == len(tasks)-1 {
					s.verify()
				}
			}
		})
	}
}

func testOmittedExamSteps(t *testing.T, l *Lab) {
	tasks := taskAnswers(l.answers()[0])
	for step := 0; len(tasks) > 0; step++ {
		t.Run(fmt.Sprint("without-step-", step+1), func(t *testing.T) {
			s := sitExam(t, l, "ada")
			for _, task := range tasks {
				for _, line := range slices.Concat(task.lines[:step], task.lines[step+1:]) {
					_, _, err := s.desk.Type(t.Context(), s.names.Replace(line)) // it may need the omitted step
					must(t, err)
				}
			}
			results := s.score()
			for _, task := range tasks {
				lost := func(r Result) bool { return !r.Passed && taskNumber().FindString(r.Criterion) == task.number }
				if !slices.ContainsFunc(results, lost) {
					t.Errorf("task %s earns all points without %s", task.number, task.lines[step])
				}
			}
		})
		tasks = slices.DeleteFunc(tasks, func(task taskAnswer) bool { return len(task.lines) == step+1 })
	}
}

func captures(pattern, text string) (found []string) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	return found
}

// Students read task.md and solution.md, but the tests run grade.sql and lab.yaml.
func TestExamFilesAgree(t *testing.T) {
	weights := map[string]string{"ckad": "[20 20 15 25 20]", "cka": "[30 25 15 20 10]"}
	forEachExam(t, func(t *testing.T, l *Lab) {
		if got := fmt.Sprint(captures(`\n## .*: (\d+) points`, string(l.files["task.md"]))); got != weights[l.Name] {
			t.Errorf("the domains have %s points", got)
		}
		solutions := splitSolution(string(l.files["solution.md"]))
		answers := taskAnswers(l.answers()[0])
		for i, task := range splitSolution(string(l.files["task.md"])) {
			s := solutions[i]
			stated := captures(`\((\d+) points\)`, task.solution)
			graded := captures(`\('`+answers[i].number+`[a-z]', '.*', (\d+), `, string(l.files["grade.sql"]))
			if !slices.Equal(stated, graded) || s.title != task.title || !strings.HasPrefix(task.domain, s.domain) {
				t.Errorf("%s has %s points, but is graded as %s with %s", task.title, stated, s.title, graded)
			}
			if shown := captures(`\n\$ (.*)`, s.solution); !slices.Equal(shown, answers[i].lines) {
				t.Errorf("%s shows %q, but %q is tested", s.title, shown, answers[i].lines)
			}
			for _, block := range captures("(?s)```yaml\n# (.*?)```", s.solution) {
				if name, text, _ := strings.Cut(block, "\n"); text != string(l.files["answers/"+name]) {
					t.Errorf("%s shows another %s than is tested", s.title, name)
				}
			}
		}
	})
}

// If replacing the names can be undone, then no student's name is also another word of the exam.
func TestExamNamesClashWithNothing(t *testing.T) {
	forEachExam(t, func(t *testing.T, l *Lab) {
		var words []string
		for _, file := range []string{"task.md", "solution.md", "setup.yaml", "setup.txt", "grade.sql"} {
			words = append(words, captures(`(\w+)`, string(l.files[file]))...)
		}
		slices.Sort(words)
		text := strings.Join(slices.Compact(words), " ")
		for i := range 20 {
			a := l.attempt(fmt.Sprint("student-", i))
			if a.words.Replace(a.names.Replace(text)) != text {
				t.Errorf("the exam already uses one of the names %v", a.names.Words())
			}
		}
	})
}
