package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
)

// A trial measures one system at one size.
type trial struct {
	cluster  *cluster
	size     int
	settings settings
	values   values
	progress io.Writer
}

type step func(context.Context) error

func runSteps(ctx context.Context, steps ...step) error {
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(d):
		return nil
	}
}

// run measures a system that has the machine to itself.
func (t *trial) run(ctx context.Context, dir string, steps ...step) (err error) {
	c := t.cluster
	if err := c.create(dir); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.remove()) }()
	if err := runSteps(ctx, steps...); err != nil {
		return fmt.Errorf("%w%s", err, c.logTails())
	}
	return c.stop()
}

func (t *trial) record(m metric, value float64, details ...string) {
	t.values[m.id] = value
	fmt.Fprintf(t.progress, "  %-26s %-8s %10s  %s\n",
		m.label, t.cluster.system.name, m.format(value), strings.Join(details, "  "))
}

// untimed returns a test that only has to succeed.
func untimed(s step) test { return test{batches: []step{s}} }

func (t *trial) untimedStart() []test {
	return []test{untimed(func(ctx context.Context) error {
		_, err := t.cluster.start(ctx)
		return err
	})}
}

func (t *trial) emptyStarts() []test {
	if t.settings.Starts == 0 {
		return t.untimedStart()
	}
	return []test{t.starts(startEmpty, t.cluster.reset)}
}

func (t *trial) restarts() []test {
	if t.settings.Starts == 0 {
		return nil
	}
	c := t.cluster
	dataRemains := func(ctx context.Context) error { return c.once(ctx, c.getPod(t.size-1), io.Discard) }
	return []test{t.starts(restart, c.stop), untimed(dataRemains)}
}

// starts measures the median start-up time, and leaves the cluster running.
func (t *trial) starts(m metric, shutDown func() error) test {
	var times []time.Duration
	start := func(ctx context.Context) error {
		if err := shutDown(); err != nil {
			return err
		}
		took, err := t.cluster.start(ctx)
		times = append(times, took)
		return err
	}
	record := func() { t.record(m, percentile(times, 50)) }
	return test{slices.Repeat([]step{start}, t.settings.Starts), record}
}

func (t *trial) withPeakMemory(load step) step { return t.withPeakAs(memoryPeak, load) }

func (t *trial) withPeakAs(m metric, load step) step {
	return func(ctx context.Context) error { return t.loadWithPeakMemory(ctx, m, load) }
}

// loadWithPeakMemory samples the sum over all processes. Adding up their separate peaks would overstate it.
func (t *trial) loadWithPeakMemory(ctx context.Context, m metric, load step) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan error)
	go func() { done <- load(ctx) }()
	for peak := 0.0; ; {
		resident, err := residentMiB(t.cluster.pids())
		if err != nil {
			cancel()
			return errors.Join(fmt.Errorf("%s: %w", t.cluster.system.name, err), <-done)
		}
		peak = max(peak, resident)
		select {
		case <-time.After(100 * time.Millisecond):
		case err := <-done:
			if err == nil {
				t.record(m, peak)
			}
			return err
		}
	}
}
