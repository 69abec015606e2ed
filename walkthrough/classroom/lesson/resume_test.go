package lesson

import (
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
)

var (
	resumeLessons = flag.String("resume", "", "lessons for TestHostedLessonsResume, as 14,16 or all; empty for a sample")
	resumeSeed    = flag.Uint64("resume-seed", 1, "seed of that sample, and of each lesson's middle step")
)

// hostedStudent opens and leaves one lesson as the container of a class does.
type hostedStudent struct {
	*Attempt
	t   *testing.T
	ctx context.Context
}

func newHostedStudent(t *testing.T, l *Lesson) *hostedStudent {
	for _, variable := range []string{"XDG_CONFIG_HOME", "HOME", "AppData"} {
		t.Setenv(variable, t.TempDir())
	}
	s := &hostedStudent{t: t, ctx: play.WithHost(t.Context(), &play.Host{Opened: func(*play.Desk) {}})}
	var err error
	s.Attempt, err = open(s.ctx, transition{lesson: l})
	must(t, err)
	t.Cleanup(func() { must(t, s.leave(io.Discard)) })
	return s
}

func (s *hostedStudent) request(r play.Request) play.Reply {
	return Session{}.actions(s.Attempt, nil)[r.Action](s.ctx, r)
}

// objects returns the keys of what clients have created.
func (s *hostedStudent) objects() (keys []string) {
	must(s.t, s.Desk.Database().SelectContext(s.ctx, &keys, `
		SELECT DISTINCT live.key FROM live JOIN kv ON kv.key = live.key JOIN request ON request.id = kv.request_id
		WHERE mod_revision = create_revision AND step = 0 AND user NOT LIKE 'system:%'`))
	return keys
}

// interrupt edits a file, stops the lesson and opens it again.
func (s *hostedStudent) interrupt() {
	s.t.Helper()
	before := s.Attempt
	note := fmt.Sprint("written after ", s.completed(), " commands")
	must(s.t, s.Desk.WriteFile("my-notes", note))
	objects := s.objects()
	// An exercise may have the student restore an older backup.
	if !s.solved && !slices.Contains(objects, "/registry/configmaps/kube-public/mine") {
		s.t.Fatalf("%s: the student's object is not among %q", note, objects)
	}
	must(s.t, s.close(s.ctx, transition{}))
	after, err := open(s.ctx, transition{lesson: s.Lesson})
	must(s.t, err)
	s.Attempt = after
	s.on = screen.Screen{}
	if text, err := os.ReadFile(filepath.Join(s.Desk.Dir(), "my-notes")); string(text) != note {
		s.t.Fatalf("the file %s has %q, %v", note, text, err)
	}
	kept := s.objects()
	if lost := slices.DeleteFunc(objects, func(key string) bool { return slices.Contains(kept, key) }); len(lost) > 0 {
		s.t.Errorf("%s: lost %q", note, lost)
	}
	if s.solved != before.solved || s.Members < 2 && s.completed() != before.completed() {
		s.t.Errorf("%s: resumed after %d, solved: %t", note, s.completed(), s.solved)
	}
	if s.completed() != before.completed() {
		expect(s.t, s.task(), fmt.Sprint("repeats from step ", s.completed()+1))
	}
}

// advanceTo types guided commands until so many are completed, and returns their output.
func (s *hostedStudent) advanceTo(completed int) (shown string) {
	s.t.Helper()
	for at := s.completed(); at < completed; at++ {
		shown += typeLine(s.t, s.Attempt, s.awaited())
		if s.completed() != at+1 {
			s.t.Fatalf("the lesson did not advance:\n%s", shown)
		}
	}
	return shown
}

func lessonsToResume(t *testing.T) []*Lesson {
	all, err := All()
	must(t, err)
	switch *resumeLessons {
	case "all":
		return all
	case "":
		rand.New(rand.NewPCG(*resumeSeed, 0)).Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		if testing.Short() {
			return all[:1]
		}
		return all[:4]
	}
	numbers := strings.Split(*resumeLessons, ",")
	return slices.DeleteFunc(all, func(l *Lesson) bool { return !slices.Contains(numbers, strconv.Itoa(l.Number)) })
}

// The lesson must also remain solvable, which shows that no step depends on a process that was stopped.
func TestHostedLessonsResume(t *testing.T) {
	for _, l := range lessonsToResume(t) {
		t.Run(l.Name, func(t *testing.T) {
			s := newHostedStudent(t, l)
			_, _, err := s.Desk.Type(s.ctx, "kubectl create configmap mine -n kube-public")
			must(t, err)
			s.interrupt()
			s.request(play.Request{Action: play.Guess, Guess: "my guess"})
			if s.guess != "my guess" {
				t.Error("the resumed lesson ignores the guess")
			}
			steps := l.commandsBefore(len(l.steps))
			middle := 1 + rand.New(rand.NewPCG(*resumeSeed, uint64(l.Number))).IntN(max(steps-2, 1))
			for _, completed := range []int{middle, steps - 1, steps} {
				s.advanceTo(completed)
				s.interrupt()
			}
			must(t, s.way(s.ctx, l.Entries()[0], s.types(s.ctx, io.Discard)))
			s.interrupt()
		})
	}
}

func TestPartitionIsRepeatedAfterARestart(t *testing.T) {
	l, err := BuiltIn("16")
	must(t, err)
	s := newHostedStudent(t, l)
	typeLine(t, s.Attempt, "kubectl create configmap mine -n kube-public")
	s.advanceTo(4) // both ConfigMaps were sent
	s.interrupt()
	expect(t, s.request(play.Request{Action: play.Task}).Text, "repeats from step 1.")
	s.interrupt()
	expect(t, s.advanceTo(4), "already exists")
	if strings.Contains(s.task(), "repeats") {
		t.Errorf("the notice outlasts the repeated steps:\n%s", s.task())
	}
	expect(t, s.advanceTo(5), "/registry/configmaps/default/left")
	s.advanceTo(7) // the network is repaired
	s.interrupt()
	if s.completed() != 7 {
		t.Errorf("without a fault, the lesson resumes after %d commands", s.completed())
	}
	expect(t, s.advanceTo(9), "/registry/configmaps/default/left")
}

func TestPageKnowsWhenThereIsASolution(t *testing.T) {
	s := newHostedStudent(t, load(t, writeLesson(t, "$ kubectl get pods", "")))
	s.advanceTo(1)
	for i, available := range []bool{false, true} {
		if reason := s.request(play.Request{Action: play.Hint}).Progress.NoSolution; (reason == "") != available {
			t.Errorf("after hint %d, the reason for no solution is %q", i+1, reason)
		}
	}
	s.on = screen.Screen{Browser: true, Color: true}
	if text := s.instruction("write a.yaml 'a: 1'"); strings.Contains(text, screen.Typed) {
		t.Errorf("a click would paste a file's text into the terminal: %q", text)
	}
}

func TestFirstStepResumesInATerminal(t *testing.T) {
	for _, variable := range []string{"XDG_CONFIG_HOME", "HOME", "AppData"} {
		t.Setenv(variable, t.TempDir())
	}
	l := load(t, writeLesson(t, "$ kubectl get pods\n$ kubectl get nodes", ""))
	s := &hostedStudent{t: t, ctx: t.Context()} // without a host
	var err error
	s.Attempt, err = open(s.ctx, transition{lesson: l})
	must(t, err)
	t.Cleanup(func() { must(t, s.leave(io.Discard)) })
	typeLine(t, s.Attempt, "kubectl create configmap mine -n kube-public")
	s.interrupt()
	s.advanceTo(1)
	s.interrupt()
}
