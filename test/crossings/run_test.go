package crossings

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/server/feature"
)

// A run is the life of one cluster, and of the forks and restored copies that take its place.
type run struct {
	t      *testing.T
	random *rand.Rand // only for choices that do not depend on timing
	dir    string
	steps  []string
	serial int // makes names unique

	features  combination
	binary    string // for the next command; the last release until the upgrade
	home      string // the parent of the members' data directories
	members   []*member
	processes []*process
	engine    *engine // nil without Docker
	keys      keys
	readers   *readers // nil while none are open

	beganDeterministic bool // such a cluster stores paths as they were typed, and passes them on to its copies

	image       string
	runsScripts bool // pods run every command, and not only trivial ones
	model       model
	changes     []change
	reported    map[string]bool // violations, so that a lasting one is reported once
}

const (
	auditLog    = "audit.log"
	auditPolicy = "audit-policy.json"
	elsewhere   = "elsewhere" // a second working directory
)

// newRun creates the run's directory, which is kept after a failure. repeat is the command that repeats the run.
func newRun(t *testing.T, seed uint64, repeat string) *run {
	dir, err := os.MkdirTemp("", fmt.Sprintf("crossings-%d-", seed))
	if err != nil {
		t.Fatal(err)
	}
	r := &run{
		t: t, random: rand.New(rand.NewPCG(seed, 0)), dir: dir,
		binary: os.Getenv("KUBEROW"), image: "busybox:1.37", reported: map[string]bool{},
	}
	t.Cleanup(func() {
		r.stopEverything()
		if !t.Failed() {
			r.must(os.RemoveAll(dir))
			isNote := func(step string) bool { return strings.HasPrefix(step, " ") }
			t.Log(strings.Join(slices.DeleteFunc(r.steps, isNote), "; "))
			return
		}
		t.Logf("seed %d failed. Its files and logs are in %s. Repeat it with: %s\n%s",
			seed, dir, repeat, strings.Join(r.steps, "\n"))
	})
	r.must(os.Mkdir(r.path(elsewhere), 0o700))
	const policy = `{"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Metadata"}]}`
	r.must(os.WriteFile(r.path(auditPolicy), []byte(policy), 0o600))
	return r
}

func (r *run) play() {
	r.step("features %s", r.features)
	r.found()
	r.checkInvariants()
	if r.binary != os.Getenv("KUBEROW") {
		r.apply(upgrade)
	}
	for range *eventCount {
		r.openReaders()
		r.apply(r.chooseEvent())
	}
	// Every run that can ends with this event, so that it meets the state that all the others leave.
	if restoreInPlace.possible(r) {
		r.apply(restoreInPlace)
	}
	r.checkReaders()
	// What a fault has hidden must be intact once the fault is over.
	if r.engineMissing() {
		r.apply(engineReturns)
	}
	if r.keys.missing {
		r.apply(keyReturns)
	}
	r.passTime(5 * time.Second)
	r.checkInvariants()
}

func (r *run) has(name feature.Name) bool { return r.features.hasAny(name) }

// step records a heading for the report of a failure, and note a detail below it.
func (r *run) step(format string, args ...any) {
	r.steps = append(r.steps, fmt.Sprintf(format, args...))
}

func (r *run) note(format string, args ...any) {
	r.step("    %s", strings.ReplaceAll(fmt.Sprintf(format, args...), r.dir+"/", ""))
}

func (r *run) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// await polls until the condition returns nil. Its error says what is still missing.
func (r *run) await(what string, condition func() error) {
	r.t.Helper()
	deadline := time.Now().Add(*patience)
	for delay := 5 * time.Millisecond; ; delay = min(delay*5/4, 100*time.Millisecond) {
		err := condition()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			r.t.Fatalf("timed out waiting for %s: %v", what, err)
		}
		<-time.After(delay)
	}
}

func expect(holds bool, otherwise string) error {
	if holds {
		return nil
	}
	return errors.New(otherwise)
}

func (r *run) path(name string) string { return filepath.Join(r.dir, name) }

func (r *run) newName(prefix string) string {
	r.serial++
	return fmt.Sprintf("%s-%d", prefix, r.serial)
}

func (r *run) newPath(prefix string) string { return r.path(r.newName(prefix)) }

func (r *run) oneIn(n int) bool { return r.random.IntN(n) == 0 }

func pick[T any](r *run, items ...T) T { return items[r.random.IntN(len(items))] }
