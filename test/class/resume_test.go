//go:build linux

package class

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"kuberow/walkthrough/classroom/lesson"
)

// TestHostedLessonsResume, in package lesson, takes the same flags. It needs no containers, and so is far cheaper.
var (
	resumeLessons = flag.String("resume", "", "lessons for TestLessonsSurviveStops, as 14,16 or all; empty for a sample")
	resumeSeed    = flag.Uint64("resume-seed", 1, "seed of that sample, of its middle step and of the order of stops")
)

const pausedIdle = 4001 // the socket's close code

// stops are the ways in which the hub replaces a container. Each leaves the student connected to the lesson.
var stops = []struct {
	name string
	stop func(*student)
}{
	{"restart", func(s *student) {
		s.stop(syscall.SIGTERM)
		s.start()
		s.connect()
	}},
	{"switch", func(s *student) {
		s.open(1)
		s.open(2)
	}},
	// A timeout that is short enough to wait for would also pause the student between two commands.
	{"idle pause", func(s *student) {
		s.restartWithIdleTimeout(syscall.SIGKILL, "2s") // which leaves the container running
		s.dial("socket")
		if code := s.awaitClose(); code != pausedIdle {
			s.t.Fatalf("the socket closed with %d", code)
		}
		s.restartWithIdleTimeout(syscall.SIGTERM, "20m")
		s.connect()
	}},
}

func (h *hub) restartWithIdleTimeout(signal syscall.Signal, timeout string) {
	h.stop(signal)
	h.args = append(h.args, "--idle-timeout", timeout)
	h.start()
}

// TestLessonsSurviveStops tries each stop at a lesson's first, a middle and its last step. The sample has one lesson,
// and one stop for each step.
func TestLessonsSurviveStops(t *testing.T) {
	all, err := lesson.All()
	check(t, err)
	random := rand.New(rand.NewPCG(*resumeSeed, 0))
	numbers := strings.Split(*resumeLessons, ",")
	switch *resumeLessons {
	case "":
		numbers = []string{strconv.Itoa(all[random.IntN(len(all))].Number)}
	case "all":
		numbers = nil
		for _, l := range all {
			numbers = append(numbers, strconv.Itoa(l.Number))
		}
	}
	for _, number := range numbers {
		t.Run(number, func(t *testing.T) {
			ada := newHub(t, number).start().join("Ada")
			ada.awaitView(`"guessing":true`)
			ada.must("action", map[string]string{"action": "guess"})
			ada.awaitView(`"guessing":false`)
			ada.expect("kubectl create configmap mine -n kube-public", "created")
			steps := ada.view().Status.Steps
			order := random.Perm(len(stops))
			for i, completed := range []int{0, 1 + random.IntN(max(steps-2, 1)), steps - 1} {
				for j, way := range stops {
					if *resumeLessons != "" || j == order[i] {
						ada.advanceTo(completed)
						ada.survive(way.name, way.stop)
					}
				}
			}
		})
	}
}

// advanceTo runs a lesson's commands until so many are completed.
func (s *student) advanceTo(completed int) {
	for step := s.view().Status.Step; step < completed; step++ {
		commands := s.commands()
		out := s.runScript(commands[len(commands)-1])
		eventually(s.t, "the next step", func() (bool, any) { return s.view().Status.Step > step, out })
	}
}

func (s *student) survive(name string, stop func(*student)) {
	before := s.view().Status.Step
	file := fmt.Sprintf("before %s at step %d", name, before+1)
	s.must("file?assignment=2", map[string]string{"name": file, "text": "kept\n"})
	s.views.reset()
	stop(s)
	s.awaitView(`"pane":["`)
	s.expect("cat '"+file+"'; kuberow sql -o csv \"SELECT name FROM live WHERE name = 'mine'\"", `(?s)^kept\n.*\nmine\b`)
	eventually(s.t, "the same step, or a notice", func() (bool, any) {
		status := s.view().Status
		notice := fmt.Sprintf("repeats from step %d.", status.Step+1)
		told := strings.Contains(strings.Join(status.Pane, ""), notice)
		return status.Pane != nil && status.Step == before || told, status
	})
}

func TestSaveNamesItsAssignment(t *testing.T) {
	h := newHub(t, "./quiz")
	h.writeQuiz("quiz", "1")
	ada := h.start().join("Ada")
	save := map[string]string{"name": "notes", "text": "for the playground", "before": ""}
	ada.refused("file", save, "names no assignment")
	for route, body := range map[string]any{
		"file": save, "upload": []byte("x"), "restart": map[string]bool{"erase": true},
		"action": map[string]string{"action": "submit"}, "files": nil,
	} {
		ada.refused(route+"?name=notes&assignment=1", body, "another assignment")
	}
	ada.expect("cat notes", "No such file")
}

func TestConfirmedSavesOutliveASwitch(t *testing.T) {
	ada := newHub(t, "2").start().join("Ada")
	ada.open(1)
	save := func(n int) (confirmed bool) {
		status, _ := ada.send("api/file?assignment=1", map[string]string{"name": fmt.Sprint("file-", n), "text": "kept"})
		return status == http.StatusOK
	}
	if !save(0) {
		t.Fatal("the first save failed")
	}
	switched := make(chan error, 1)
	go func() {
		response, err := ada.http.Post(ada.url+"api/open", "application/json", strings.NewReader(`{"assignment": 2}`))
		if err == nil {
			err = response.Body.Close()
		}
		switched <- err
	}()
	last := 0
	for len(switched) == 0 && save(last+1) {
		last++
	}
	check(t, <-switched)
	ada.must("open", map[string]int{"assignment": 1})
	ada.connect().expect(fmt.Sprint("cat file-", last), "^kept$")
}
