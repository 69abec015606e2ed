//go:build linux

package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// fakeTimeout plays a step without running it. The step takes the seconds in TOOK_name, or eight minutes, unless its
// time is up before. It fails if FAIL names it.
const fakeTimeout = `#!/bin/bash
[ "$1" != --foreground ] || exit 0
step=${!#} allowed=$2
took=TOOK_$step
took=${!took:-480}
status=0
[ "$step" != "${FAIL:-}" ] || status=1
((took <= allowed)) || took=$allowed status=124
echo "$step $allowed $status" >>started
echo $(($(<clock) + took)) >clock
exit $status
`

const (
	minute  = 60
	forever = 1000 * minute
)

var scheduledParts = strings.Split("abcdefghijklmnop", "")

// schedule checks the promises of .ci/run after each of a series of runs. It knows only what the steps saw.
type schedule struct {
	ci
	waits    map[string]int // runs that passed without the part
	cutShort map[string]bool
}

func newSchedule(t *testing.T) *schedule {
	c := newCI(t)
	c.write("path/timeout", fakeTimeout)
	c.write(".ci/steps.sh", "required=(build)\nparts=("+strings.Join(scheduledParts, " ")+")\n")
	return &schedule{c, map[string]int{}, map[string]bool{}}
}

func (s *schedule) contents(name string) string {
	s.t.Helper()
	text, err := os.ReadFile(filepath.Join(s.dir, name))
	if err != nil {
		s.t.Fatal(err)
	}
	return string(text)
}

func (s *schedule) clock() int {
	s.t.Helper()
	seconds, err := strconv.Atoi(strings.TrimSpace(s.contents("clock")))
	if err != nil {
		s.t.Fatal(err)
	}
	return seconds
}

func took(step string, seconds int) string { return fmt.Sprintf("TOOK_%s=%d", step, seconds) }

// run returns whether the run passed, and how many seconds it took.
func (s *schedule) run(env ...string) (passed bool, seconds int) {
	s.t.Helper()
	s.write("started", "")
	began := s.clock()
	cmd := exec.CommandContext(s.t.Context(), "bash", ".ci/run")
	cmd.Dir = s.dir
	cmd.Env = append(env, "HOME="+s.dir, "PATH="+s.dir+"/path:"+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	s.t.Logf("%s\n%s", env, out)
	passed = err == nil
	seconds = s.clock() - began
	if seconds >= 85*minute {
		s.t.Fatalf("the run took %d s", seconds)
	}

	var started []string
	owed := s.cutShort
	s.cutShort = map[string]bool{}
	for line := range strings.Lines(s.contents("started")) {
		var step string
		var allowed, status int
		if _, err := fmt.Sscan(line, &step, &allowed, &status); err != nil {
			s.t.Fatal(err)
		}
		started = append(started, step)
		if owed[step] && allowed != 25*minute {
			s.t.Fatalf("%s was cut short, and then got %d s", step, allowed)
		}
		delete(owed, step)
		switch {
		case status == 124 && allowed < 25*minute:
			s.cutShort[step] = true
		case status != 0 && passed:
			s.t.Fatalf("the run passed, although %s ended with status %d", step, status)
		default:
			s.waits[step] = 0
		}
	}
	if len(owed) > 0 {
		s.t.Fatalf("these parts were cut short, and then did not run: %v", owed)
	}
	for _, part := range scheduledParts {
		if passed && !slices.Contains(started, part) {
			s.waits[part]++
		}
		if s.waits[part] > 6 {
			s.t.Fatalf("%s has waited for %d runs", part, s.waits[part])
		}
	}
	return passed, seconds
}

func (s *schedule) mustPass(runs int, env ...string) {
	s.t.Helper()
	for range runs {
		if passed, _ := s.run(env...); !passed {
			s.t.Fatal("the run failed")
		}
	}
}

func (s *schedule) mustFailWithin(runs int, env ...string) {
	s.t.Helper()
	for range runs {
		if passed, _ := s.run(env...); !passed {
			return
		}
	}
	s.t.Fatalf("%d runs passed", runs)
}

func TestCIScheduleKeepsItsBudgetIfItCan(t *testing.T) {
	t.Parallel()
	s := newSchedule(t)
	for range 8 {
		if passed, seconds := s.run(took("build", 20*minute)); !passed || seconds > 55*minute {
			t.Fatalf("passed is %t after %d s", passed, seconds)
		}
	}
}

func TestCIScheduleFailsAHang(t *testing.T) {
	t.Parallel()
	s := newSchedule(t)
	s.mustPass(1, took("build", 32*minute), took("a", forever))
	s.mustFailWithin(1, took("build", 32*minute), took("a", forever))
	s.mustPass(1, took("build", 32*minute))
}

func TestCIScheduleReturnsToAPartThatWasSlowOnce(t *testing.T) {
	t.Parallel()
	s := newSchedule(t)
	s.mustPass(2, took("build", 32*minute), took("a", 24*minute))
	s.mustPass(9, took("build", 32*minute))
}

func TestCIScheduleReturnsToAPassFromTheFuture(t *testing.T) {
	t.Parallel()
	s := newSchedule(t)
	s.write(".cache/kuberow-ci/a", "passed 99999999999 400")
	s.mustPass(8, took("build", 20*minute))
}

func TestCIScheduleFindsAFailureWithoutABudget(t *testing.T) {
	t.Parallel()
	s := newSchedule(t)
	s.mustFailWithin(7, took("build", 55*minute), "FAIL=p")
	s.mustFailWithin(1, took("build", 55*minute), "FAIL=p")
	s.mustPass(2, took("build", 55*minute))
}

func TestCIScheduleFailsIfTheRequiredStepsLeaveNoTime(t *testing.T) {
	t.Parallel()
	newSchedule(t).mustFailWithin(7, took("build", 84*minute))
}

func TestCIScheduleWithRandomDurations(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 0))
	s := newSchedule(t)
	for range 15 {
		env := []string{took("build", (15+random.IntN(25))*minute)}
		for _, part := range scheduledParts {
			minutes := 2 + random.IntN(8)
			if random.IntN(12) == 0 {
				minutes = 24
			}
			env = append(env, took(part, minutes*minute))
		}
		s.mustPass(1, env...)
	}
}
