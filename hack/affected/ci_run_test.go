//go:build linux

package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// fakeSteps take eight minutes each on the clock that the fake date reads. The variables FAIL, HANG and KILL name a
// step that misbehaves, and TOOK_name changes a step's seconds.
const fakeSteps = `
required=(build)
parts=(a b c d)
work() {
  echo -n "$1 " >>started
  local took=TOOK_$1
  echo $(($(cat clock) + ${!took:-480})) >clock
  [ "$1" != "${FAIL:-}" ] || (exit "${STATUS:-2}")
  [ "$1" != "${KILL:-}" ] || { kill -KILL "$(cat runner)"; exit 1; }
  [ "$1" != "${HANG:-}" ] || hang
}
# Starts a process that holds a lock and ignores SIGTERM. The alarm tells timeout that the time is up.
hang() {
  exec 9>held
  flock 9
  trap '' TERM
  tail -f /dev/null &>/dev/null &
  trap - TERM
  echo "seconds allowed: $(cut -d '' -f3 /proc/$PPID/cmdline)"
  kill -ALRM $PPID
  wait
}
for name in build a b c d; do eval "step_$name() { work $name; true; }"; done
`

// ci is a checkout with the real .ci/run, and steps that only record that they ran.
type ci struct {
	t   *testing.T
	dir string
}

func newCI(t *testing.T) ci {
	c := ci{t, t.TempDir()}
	for name, text := range map[string]string{
		".ci/run":      read(t, ".ci/run"),
		".ci/steps.sh": fakeSteps,
		".ci/install":  "#!/bin/sh\ncut -d' ' -f4 /proc/$PPID/stat >runner\n", // the parent of timeout
		"path/date":    "#!/bin/sh\ncat clock\n",
		"clock":        "1000000\n",
	} {
		c.write(name, text)
	}
	return c
}

func (c ci) write(name, text string) {
	c.t.Helper()
	name = filepath.Join(c.dir, name)
	// A process that another test starts would inherit the open file and make it busy.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(text), 0o755))
	if err != nil {
		c.t.Fatal(err)
	}
}

// expect runs a shell command, and checks its exit status, the steps that it started, and lines of its output.
func (c ci) expect(command string, status int, started string, lines ...string) {
	c.t.Helper()
	c.write("started", "")
	cmd := exec.CommandContext(c.t.Context(), "bash", "-c", command+"; exit")
	cmd.Dir = c.dir
	cmd.Env = []string{"HOME=" + c.dir, "PATH=" + c.dir + "/path:" + os.Getenv("PATH")}
	out, _ := cmd.CombinedOutput()
	got, err := os.ReadFile(filepath.Join(c.dir, "started"))
	if err != nil {
		c.t.Fatal(err)
	}
	if cmd.ProcessState.ExitCode() != status || strings.TrimSpace(string(got)) != started {
		c.t.Fatalf("%s started %q with %v, want %q with status %d\n%s",
			command, got, cmd.ProcessState, started, status, out)
	}
	for _, line := range lines {
		if !strings.Contains(string(out), line+"\n") {
			c.t.Errorf("%s did not print %q:\n%s", command, line, out)
		}
	}
}

func TestCITakesTurnsWithTheParts(t *testing.T) {
	c := newCI(t)
	c.expect("BUDGET_MINUTES=35 .ci/run", 0, "build a b c", "Parts that passed: a b c", "Parts that did not run: d")
	c.expect("BUDGET_MINUTES=35 .ci/run", 0, "build d a b", "Parts that did not run: c")
	c.expect("BUDGET_MINUTES=0 .ci/run", 0, "build", "Parts that did not run: a b c d")
	c.expect(".ci/run", 0, "build c d a b", "Parts that did not run: none")
}

func TestCIFillsItsBudgetWithShorterParts(t *testing.T) {
	c := newCI(t)
	c.expect("TOOK_d=30 .ci/run", 0, "build a b c d")
	c.expect("BUDGET_MINUTES=10 .ci/run", 0, "build d", "Parts that did not run: a b c")
}

func TestCIRepeatsAFailedPartFirst(t *testing.T) {
	// timeout uses the status 124 too.
	for _, status := range []string{"2", "124"} {
		c := newCI(t)
		c.expect("FAIL=c STATUS="+status+" .ci/run", 1, "build a b c", "Parts that failed: c")
		c.expect("FAIL=c BUDGET_MINUTES=0 .ci/run", 1, "build c", "Parts that did not run: a b d")
		c.expect("FAIL=build .ci/run", 1, "build")
		c.expect("KILL=c .ci/run", 137, "build c")
		c.expect("BUDGET_MINUTES=0 .ci/run", 0, "build c")
		c.expect(".ci/run", 0, "build d a b c")
	}
}

func TestCINeverPassesAnUnfinishedPart(t *testing.T) {
	c := newCI(t)
	c.expect("TOOK_c=0 .ci/run", 0, "build a b c d")
	c.expect("HANG=c BUDGET_MINUTES=10 .ci/run", 0, "build c", "seconds allowed: 120", "Parts that did not finish: c")
	c.expect("flock --wait 60 held true", 0, "") // the part left no process
	c.expect(".ci/run", 0, "build c a b d")
	c.expect("KILL=b .ci/run", 137, "build c a b")
	c.expect(".ci/run", 0, "build b d c a")
}

func TestCIFailsAPartThatHangs(t *testing.T) {
	c := newCI(t)
	c.expect("HANG=a .ci/run", 1, "build a", "seconds allowed: 1500", "a did not finish in 25 minutes")
	c.expect("HANG=a BUDGET_MINUTES=10 .ci/run", 1, "build a", "seconds allowed: 1500", "Parts that failed: a")
}

func TestCIFailsAPartThatIsCutShortTwice(t *testing.T) {
	c := newCI(t)
	c.expect("HANG=a TOOK_build=1920 TOOK_a=1380 .ci/run", 0, "build a", "seconds allowed: 1380", "Parts that did not finish: a")
	c.expect("HANG=a TOOK_build=3600 .ci/run", 1, "build a", "seconds allowed: 1440", "a did not finish in 24 minutes")
}

func TestCIFailsARequiredStepThatHangs(t *testing.T) {
	newCI(t).expect("HANG=build .ci/run", 1, "build", "build did not finish in 84 minutes")
}

func TestCIRunsNamedSteps(t *testing.T) {
	c := newCI(t)
	c.expect("BUDGET_MINUTES=0 .ci/run c a", 0, "c a")
	c.expect("FAIL=d .ci/run d", 1, "d")
	c.expect(".ci/run", 0, "build d b c a")
}

func TestCIRejectsBadInput(t *testing.T) {
	c := newCI(t)
	c.expect("BUDGET_MINUTES=1h .ci/run", 2, "", `must be a whole number of minutes, not "1h"`)
	c.expect(".ci/run a e", 2, "", "unknown step e; choose from: build a b c d platforms")
	c.expect(".ci/run", 0, "build a b c d")
	for _, damaged := range []string{"passed 10", "failed "} {
		c.write(".cache/kuberow-ci/c", damaged)
		c.expect(".ci/run", 0, "build c a b d")
	}
}
