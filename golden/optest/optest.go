// Package optest implements kuberow test, which finds the bugs in an operator that only a fault exposes.
//
// README.md has the reading order and the design decisions.
package optest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"kuberow/golden/internal/endstate"
	"kuberow/golden/junit"
)

// Options are the flags of kuberow test.
type Options struct {
	Operator              string
	Script                []string
	Setup, RBAC           []string
	Only, Ignore          []string
	Idle, Timeout, Budget time.Duration
	Parallel, WebhookPort int
	Golden, JUnit, Keep   string
	Update                bool
	OldestVersion         string

	Deploy, OldManifests          []string
	Container, InPod, UpgradeFrom string

	Out, Progress io.Writer
	Command       func(only string) string // the command line that repeats the test with --only
}

const cleanRuns = 3

const nothingChangedAdvice = "check that the script creates an object that it handles, " +
	"and that --idle exceeds its polling interval"

// test is the state that all runs share.
type test struct {
	Options
	*template
	report
	rechecks
	placing
	old            *template // of the operator that --upgrade-from names
	runOnce        func(context.Context, fault, *baseline) (*result, error)
	ignored        func(text string) bool
	reference      *reference     // from the first clean runs; nil until they end
	cues           []endstate.Cue // of the script's cleanups; nil if it has none
	kubeconfigTime time.Time      // when ./kubeconfig was last written before the test
	homeNotes      sync.Map       // the warnings about the commands' home directories that have been printed

	// An operator that listens on a fixed port needs the lock exclusively.
	overlap sync.RWMutex
	serial  atomic.Bool
	alone   bool // a run has the lock exclusively

	confirmingAlone atomic.Int64 // faults whose repetitions need it too; see overlap.go
}

// Test runs the test and prints its findings. An error means that it could not run, or injected none of the
// selected faults.
func Test(ctx context.Context, o Options) (passed bool, err error) {
	t := &test{Options: o, ignored: matcher(o.Ignore), report: report{began: time.Now()}}
	t.runOnce = t.offTheMinute(t.attempt)
	t.Parallel = cmp.Or(t.Parallel, min(2*runtime.GOMAXPROCS(0), 16))
	if err := t.validate(); err != nil {
		return false, err
	}
	if info, err := os.Stat("kubeconfig"); err == nil {
		t.kubeconfigTime = info.ModTime()
	}
	dir, err := os.MkdirTemp("", "kuberow-test-")
	if err != nil {
		return false, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	t.template, err = prepare(ctx, dir, o)
	if err == nil {
		t.noteDeployment()
		err = t.prepareUpgrade(ctx)
	}
	if err == nil {
		err = t.sweep(ctx)
	}
	t.addVersionResult(err)
	return t.finish(ctx, err)
}

func (o *Options) validate() error {
	switch {
	case o.Idle <= 0 || o.Timeout <= 2*o.Idle:
		return fmt.Errorf("--idle=%s must be positive, and less than half of --timeout=%s", o.Idle, o.Timeout)
	case o.Budget < 0 || o.Parallel < 0:
		return errors.New("--budget and --parallel cannot be negative")
	case o.WebhookPort < 0 || o.WebhookPort > 65535:
		return fmt.Errorf("--webhook-port=%d: must be a port number, or 0", o.WebhookPort)
	case o.Update && o.Golden == "":
		return errors.New("--update needs --golden FILE")
	case !slices.Contains(placements, placement(o.InPod)) && o.InPod != "":
		return fmt.Errorf("--in-pod=%s: expected auto, yes, host-network or no", o.InPod)
	case o.Container != "" && len(o.Deploy) == 0:
		return errors.New("--container needs --deploy PATH")
	case o.UpgradeFrom == "" && len(o.OldManifests) > 0:
		return errors.New("--old-manifests needs --upgrade-from COMMAND")
	case o.UpgradeFrom == "" && slices.Contains(o.Only, upgrade):
		return errors.New("--only=upgrade needs --upgrade-from COMMAND")
	}
	for _, only := range o.Only {
		if _, err := parseFault(only); err != nil {
			return err
		}
	}
	if err := o.validateGolden(); err != nil {
		return err
	}
	if o.JUnit != "" {
		return junit.Check(o.JUnit, "test")
	}
	return nil
}

func (t *test) sweep(ctx context.Context) error {
	clean, err := t.placeAndRunClean(ctx)
	if err != nil || clean == nil {
		return err
	}
	t.baseline.Store(newBaseline(clean))
	t.reference = t.baseline.Load().reference
	if len(t.reference.writes) == 0 {
		return errors.New("the operator changed nothing, so there is nothing to test; " + nothingChangedAdvice)
	}
	if err := t.checkGolden(); err != nil {
		return err
	}
	faults, err := t.reference.faults(t.Only)
	if err != nil {
		return err
	}
	if t.old == nil {
		faults = slices.DeleteFunc(faults, func(f fault) bool { return f.kind == upgrade })
	}
	t.planned = len(faults)
	return t.each(ctx, len(faults), func(ctx context.Context, i int) error {
		if t.Budget > 0 && time.Since(t.began) > t.Budget {
			t.add(&result{fault: faults[i], skipped: overBudget})
			return nil
		}
		res, err := t.judge(ctx, faults[i])
		if err == nil && res.recovered() {
			err = t.keep(res, "-exited")
		}
		if err != nil {
			return err
		}
		t.add(res)
		return nil
	})
}

// each calls do for 0 to n-1, in parallel. The first error cancels the rest.
func (t *test) each(ctx context.Context, n int, do func(context.Context, int) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var next atomic.Int64
	var workers sync.WaitGroup
	for range min(n, t.Parallel) {
		workers.Go(func() {
			for i := int(next.Add(1)) - 1; i < n && ctx.Err() == nil; i = int(next.Add(1)) - 1 {
				if err := do(ctx, i); err != nil {
					cancel(err)
				}
			}
		})
	}
	workers.Wait()
	return context.Cause(ctx)
}

// attempt runs once, unless it turns out that the operator cannot run twice at the same time.
func (t *test) attempt(ctx context.Context, f fault, b *baseline) (*result, error) {
	if t.mayOverlap() {
		t.overlap.RLock()
		res, err := t.runPlaced(ctx, f, b)
		t.overlap.RUnlock()
		why := "The operator listens on a fixed port, so runs cannot overlap. Disable that port to save time."
		if errors.Is(err, errSharedKubeconfig) {
			why = "The script writes ./kubeconfig, so runs cannot overlap. Start it in $TMPDIR to save time."
		} else if !errors.Is(err, errPortInUse) {
			return res, err
		}
		if !t.serial.Swap(true) {
			t.note(why)
		}
	}
	t.overlap.Lock()
	defer t.overlap.Unlock()
	t.alone = true
	defer func() { t.alone = false }()
	return t.runPlaced(ctx, f, b)
}
