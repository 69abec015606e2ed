package manifestgrade_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing/object"
)

// A teacher runs lab grade in a folder that has the lab and a class.
type teacher struct {
	testing.TB
	dir string
}

func configMaps(names ...string) string {
	for i, name := range names {
		names[i] = "{apiVersion: v1, kind: ConfigMap, metadata: {name: " + name + "}}"
	}
	return oneFile(names...)
}

func newTeacher(t testing.TB, files tree) teacher {
	dir := t.TempDir()
	writeTree(t, dir, tree{"shop/task.md": "# Shop", "shop/lab.yaml": `
manifests: true
nodes: 1
criteria:
  - {name: a <b>menu</b>, points: 6, expect: {kind: ConfigMap, metadata: {name: menu}}}
  - {name: a surprise, points: 4, hidden: true, expect: {kind: ConfigMap, metadata: {name: extra}}}`})
	writeTree(t, dir, files)
	return teacher{t, dir}
}

// grade returns the output, and the CPU time of the command and its workers.
func (t teacher) grade(args ...string) (string, time.Duration) {
	self, err := os.Executable()
	must(t, err)
	cmd := exec.CommandContext(t.Context(), self, append([]string{"lab", "grade", "./shop", "class"}, args...)...)
	cmd.Dir = t.dir
	cmd.Env = append(os.Environ(), "HOME="+t.dir, "XDG_CACHE_HOME="+t.dir+"/cache")
	output, _ := cmd.CombinedOutput()
	return string(output), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

func (t teacher) expect(text string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if absent, negated := strings.CutPrefix(want, "!"); strings.Contains(text, absent) == negated {
			t.Errorf("want %q in:\n%s", want, text)
		}
	}
}

func (t teacher) run(args string, wanted ...string) {
	t.Helper()
	output, _ := t.grade(strings.Fields(args)...)
	t.expect(output, wanted...)
}

func (t teacher) read(name string) string { return string(readAll(t, filepath.Join(t.dir, name))) }

func (t teacher) commit(student string, day int, manifest string) {
	dir := filepath.Join(t.dir, "class", student)
	writeTree(t, dir, tree{"a.yaml": manifest})
	_, _ = git.PlainInit(dir, false) // it may exist
	repository, err := git.PlainOpen(dir)
	must(t, err)
	work, err := repository.Worktree()
	must(t, err)
	must(t, work.AddGlob("a.yaml"))
	_, err = work.Commit("Work", &git.CommitOptions{
		Author:    &object.Signature{Name: student, When: time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)},
		Committer: &object.Signature{Name: student, When: time.Date(2027, 3, day, 12, 0, 0, 0, time.UTC)},
	})
	must(t, err)
}

func TestFeedbackAndTheGradebook(tt *testing.T) {
	t := newTeacher(tt, tree{
		"class/ada/a.yaml": configMaps("menu"), "class/bo/a.yaml": configMaps("extra"),
		"class.csv": "Identifier,Full name,Grade,Feedback comments\nParticipant 1,ada,,\nParticipant 2,bo,,Well done\n",
	})
	t.run("", "--students=one or --students=many", "!points")
	t.run("--students=one", "10 of 10 points")
	const args = "--roster class.csv --feedback out"
	t.run(args, "Wrote class-graded.csv", "kept the comment")
	t.expect(t.read("class-graded.csv"), "ada,6,", "a &lt;b&gt;menu", "bo,4,Well done", "!surprise", "!extra")
	t.expect(t.read("out/ada-feedback.txt"), "a <b>menu</b>", "6 of 10 points", "1 hidden check", "!surprise", "!extra")

	writeTree(t, t.dir, tree{"class/ada/b.yaml": configMaps("extra"), "out/bo-feedback.txt": "Mine"})
	t.run(args+" --release-hidden", "Wrote class-graded.csv", "feedback that was edited")
	t.expect(t.read("class-graded.csv"), "ada,10,", "a surprise")
	t.expect(t.read("out/ada-feedback.txt")+t.read("out/bo-feedback.txt"), "10 of 10 points", "a surprise", "Mine")

	writeTree(t, t.dir, tree{"class-graded.csv": "Mine"})
	t.run(args, "Wrote class-graded-2.csv")
	t.run(args+" -o class-graded.csv", "already exists")
	t.expect(t.read("class-graded.csv"), "Mine")

	writeTree(t, t.dir, tree{"shop/lab.yaml": strings.Replace(t.read("shop/lab.yaml"), "points: 6", "points: 5", 1)})
	t.run("--csv", "ada,9,")
}

func TestDeadlinesAndLateWork(tt *testing.T) {
	t := newTeacher(tt, tree{"class/cy/a.yaml": configMaps("menu")})
	t.commit("ada", 1, configMaps("menu"))
	t.commit("ada", 3, configMaps("menu", "extra"))
	t.commit("bo", 3, configMaps("menu"))
	const args = "--csv --deadline 2027-03-01T12:00Z --decisions d.csv --late-penalty 10"
	t.run(args, "ada,6,", "bo,,,,it has no commit before the deadline", "cy,,,,\"a deadline needs a clone")
	t.run("--json --deadline 2027-03-01T11:59Z", `"points": null`, `!"points": 0`)

	edit := func(old, replacement string) {
		writeTree(t, t.dir, tree{"d.csv": strings.Replace(t.read("d.csv"), old, replacement, 1)})
	}
	edit("ada,(days late),,", "ada,(days late),2,")
	t.run(args, "ada,8,", "2 days late", "bo,,")
	t.commit("ada", 3, configMaps("extra"))
	t.run(args, "ada,3.2,")
	t.run("--decisions d.csv", "need --late-penalty")
	edit("ada,(days late)", "adda,(days late)")
	t.run(args, `not that of "adda"`)
	edit("adda,", "ada,")

	// With this setup, any grading would end with another error.
	writeTree(t, t.dir, tree{"shop/setup.txt": "kubectl get nothing"})
	edit("ada,(days late),2,", "ada,(days late),,")
	edit("ada,(total),,", "ada,a menu,1,")
	t.run(args, `no criterion "a menu"`, "!set up lab")
}

func TestAnAnonymousDownloadOfCanvasIsAClass(tt *testing.T) {
	t := newTeacher(tt, tree{
		"class/anon_x7Kp2_11_a.yaml": configMaps("menu"), "class/LATE_anon_9bQ4z_12_a.yaml": configMaps("extra"),
	})
	t.run("--csv", "anon_x7Kp2,6,", "anon_9bQ4z,4,", "marked late")
}

// BenchmarkSecondPass reports the CPU time for 30 unchanged submissions, as a share of the first pass.
func BenchmarkSecondPass(b *testing.B) {
	for b.Loop() {
		t := teacher{b, b.TempDir()}
		must(b, os.CopyFS(filepath.Join(t.dir, "shop"), os.DirFS(manifestLab)))
		for i := range 30 {
			answer := shopAnswer(b, "replicas: 2", fmt.Sprint("replicas: ", 1+i%3))
			writeTree(b, t.dir, tree{fmt.Sprint("class/student", i, "/app.yaml"): answer})
		}
		output, first := t.grade()
		again, second := t.grade()
		t.expect(again, output, "30 of 30 submissions graded")
		b.ReportMetric(first.Seconds(), "first-cpu-s")
		b.ReportMetric(second.Seconds()/first.Seconds(), "second/first")
	}
}
