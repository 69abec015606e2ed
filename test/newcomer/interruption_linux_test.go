package newcomer

import (
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"kuberow/sqlstore"
	"kuberow/test/e2e"
	"kuberow/walkthrough/classroom/play/typist"
)

var (
	firstSeed = flag.Int("first-seed", 0, "the first seed of TestInterruptions")
	seeds     = flag.Int("seeds", 4, "the number of its seeds; the first four cover each kind of exercise")
)

// TestInterruptions types the same commands in two runs of an exercise, and interrupts one of them at random steps.
// The student must see the same score and the same pods in both.
func TestInterruptions(t *testing.T) {
	e2e.Kuberow(t)
	undisturbed := make([]struct {
		sync.Once
		seen []string
	}, len(exercises))
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		e := exercises[seed%len(exercises)]
		want := &undisturbed[seed%len(exercises)]
		t.Run(fmt.Sprint(seed, "-", e.name), func(t *testing.T) {
			t.Parallel()
			want.Do(func() { want.seen = e.take(t, nil) })
			got := e.take(t, rand.New(rand.NewPCG(uint64(seed), 0)))
			if diff := cmp.Diff(want.seen, got); diff != "" {
				t.Errorf("-undisturbed +interrupted:\n%s", diff)
			}
		})
	}
}

// A sitting is a student's terminal, across interruptions.
type sitting struct {
	user
	exercise
	process  *exec.Cmd
	terminal *typist.Typist
}

// take returns the output of the exercise's observations. Without random, nothing interrupts it.
func (e exercise) take(t *testing.T, random *rand.Rand) (seen []string) {
	s := &sitting{user: newUser(t), exercise: e}
	steps := e.prepare(s.user)
	after := map[int][]string{}
	if random != nil {
		for _, kind := range []string{"freeze", "kill", []string{"exit", "hang up"}[random.IntN(2)]} {
			step := random.IntN(len(steps))
			after[step] = append(after[step], kind)
		}
	}
	s.open(e.question)
	for i, step := range steps {
		s.enter(step + " && kuberow clock +2s") // which also waits for the controllers
		for _, kind := range after[i] {
			t.Logf("%s after %.80s", kind, step)
			s.interrupt(kind, random.IntN(2) == 0)
		}
	}
	s.enter("kuberow clock +30s")
	for _, line := range e.observations {
		seen = append(seen, strings.ReplaceAll(s.enter(line), s.home, "~"))
	}
	if score := seen[len(seen)-1]; !strings.Contains(score, e.score) {
		t.Errorf("want %q in the result:\n%s", e.score, score)
	}
	s.terminal.Type("exit")
	s.terminal.End()
	return seen
}

// open starts or resumes the exercise, and answers a question with Enter.
func (s *sitting) open(question string) {
	s.process = s.command("SHELL=/bin/bash ./kuberow " + s.arguments)
	s.terminal = typist.Sit(s.t, s.process)
	if question != "" {
		s.terminal.Until(question)
		s.terminal.Type("")
	}
	s.terminal.Until(s.prompt)
}

// enter returns the output of a command line, which must succeed.
func (s *sitting) enter(line string) string {
	s.t.Helper()
	s.terminal.Type(`out=$({ ` + line + `; } 2>&1); echo "<"status $? "$out<"end`)
	s.terminal.Until("<status ")
	status, output, _ := strings.Cut(strings.TrimSuffix(s.terminal.Until("<end"), "<end"), " ")
	if status != "0" {
		s.t.Fatalf("%s exited with %s:\n%s", line, status, output)
	}
	s.terminal.Until(s.prompt)
	return output
}

func (s *sitting) interrupt(kind string, overnight bool) {
	signal := func(signal syscall.Signal) { e2e.Must(s.t, s.process.Process.Signal(signal)) }
	switch kind {
	case "freeze":
		signal(syscall.SIGSTOP)
		<-time.After(12 * time.Second) // the fault itself: it outlasts the timeout of the pod "caller"
		signal(syscall.SIGCONT)
		return
	case "exit":
		s.terminal.Type("exit")
	case "hang up":
		signal(syscall.SIGHUP)
	case "kill":
		signal(syscall.SIGKILL)
	}
	s.terminal.End()
	_ = s.process.Wait() // a signal is not a clean exit
	if overnight {
		s.t.Log("a night passes")
		s.passNight()
	}
	s.open(s.resumeQuestion)
}

// passNight sets the clock of the stopped cluster ahead, which it cannot tell from a change of the machine's.
func (s *sitting) passNight() {
	ctx := s.t.Context()
	var file string
	e2e.Must(s.t, filepath.WalkDir(s.home, func(path string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(path, "/.kuberow/cluster.db") {
			file = path
		}
		return err
	}))
	if file == "" {
		s.t.Fatal("the cluster is gone")
	}
	store, err := sqlstore.Open(ctx, sqlstore.Options{Path: file})
	e2e.Must(s.t, err)
	defer store.Close()
	step := sqlstore.ClockStep{Began: time.Now().Unix()}
	e2e.Must(s.t, store.TableReader().Get(&step.Ahead, `SELECT max(ahead) + 14 * 3600 FROM clock_step`))
	e2e.Must(s.t, store.PutClockStep(ctx, step))
}
