package lab

import (
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"kuberow/walkthrough/classroom/play/typist"
)

// childSeconds returns the CPU time of the child processes that have exited.
func childSeconds(b *testing.B) float64 {
	var usage unix.Rusage
	must(b, unix.Getrusage(unix.RUSAGE_CHILDREN, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano()).Seconds()
}

// startCommand opens a lab's shell in dir.
func startCommand(dir, name string) *exec.Cmd {
	start := exec.Command("/proc/self/exe", "lab", "start", name, "--student", "ada")
	start.Dir = dir
	start.Env = append(os.Environ(), "SHELL=/bin/sh")
	return start
}

// The shell has no input, so this measures the time to its prompt, and the shutdown.
func BenchmarkExamStart(b *testing.B) {
	for _, name := range examNames {
		b.Run(name, func(b *testing.B) {
			before := childSeconds(b)
			for b.Loop() {
				must(b, startCommand(b.TempDir(), name).Run())
			}
			b.ReportMetric((childSeconds(b)-before)/float64(b.N), "cpu-s/op")
		})
	}
}

// This grades 100 copies of a full solution, from a cluster whose clock has advanced by two hours.
func BenchmarkExamGrading(b *testing.B) {
	for _, name := range examNames {
		b.Run(name, func(b *testing.B) {
			l, err := OpenBuiltIn(name)
			must(b, err)
			s := sitExam(b, l, "ada")
			for _, task := range taskAnswers(l.answers()[0]) {
				must(b, typeLine(b.Context(), s.desk, "kuberow clock +7m30s"))
				s.answer(task)
			}
			submission := []byte(contents(b, s.submit()))
			before := childSeconds(b)
			for b.Loop() {
				graded, err := l.GradeEach(b.Context(), slices.Repeat([][]byte{submission}, 100), time.Minute)
				must(b, err)
				if i := slices.IndexFunc(graded, func(h Handin) bool { return h.Score() != 100 }); i >= 0 {
					b.Fatalf("a submission lost points: %s %v", graded[i].Refused, graded[i].Results)
				}
			}
			b.ReportMetric((childSeconds(b)-before)/float64(b.N), "cpu-s/op")
			b.ReportMetric(float64(len(submission)>>10), "KB/submission")
		})
	}
}

func TestPracticeExamAtATerminal(t *testing.T) {
	p := typist.Sit(t, startCommand(t.TempDir(), writeQuiz(t, "quiz")))
	p.Until("You have 90 minutes left.")
	for _, step := range [][2]string{
		{"kuberow lab check", "minutes left. To finish"},
		{"kubectl create configmap first", "created"},
		{"kuberow lab submit", "Your score: 1 of 7"},
		{"kuberow lab reset", "was reset"},
		{"kuberow lab check", "minutes left. To finish"},
	} {
		p.Until("quiz $ ")
		p.Type(step[0])
		p.Until(step[1])
	}
	p.Until("quiz $ ")
	p.Type("exit")
	p.End()
}
