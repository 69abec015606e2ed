package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"kuberow/internal/tools/figures"
)

// measureAll runs one system at a time. A machine's speed drifts, so the trials that are compared are adjacent, and
// each round starts with another system.
func measureAll(ctx context.Context, o options, progress io.Writer) (*results, error) {
	r := &results{Origin: figures.Begin(ctx, "."), Command: o.command, Sizes: o.sizes, Settings: o.settings}
	for _, s := range o.systems {
		versions, err := programVersions(ctx, s, o.binaries)
		if err != nil {
			return nil, err
		}
		r.Systems = append(r.Systems, systemResults{s.name, versions, s.durability, map[int][]values{}})
	}
	speed := &calibrator{progress: progress}
	if o.calibrate {
		speed.measure = calibrate
	}
	for _, size := range o.sizes {
		for round := range o.settings.Rounds {
			var measured []values
			steady, err := speed.repeat(func() (err error) {
				measured, err = measureRound(ctx, o, size, round, speed)
				return err
			})
			if err != nil {
				return nil, err
			}
			if !steady {
				r.Drifted++
			}
			for i, s := range r.Systems {
				s.Rounds[size] = append(s.Rounds[size], measured[i])
			}
		}
	}
	return r, nil
}

// measureRound returns the values of each system.
func measureRound(ctx context.Context, o options, size, round int, speed *calibrator) ([]values, error) {
	measured := make([]values, len(o.systems))
	for turn := range o.systems {
		i := (round + turn) % len(o.systems)
		s := o.systems[i]
		fmt.Fprintf(speed.progress, "%s, %s, round %d of %d\n", s.name, pods(size), round+1, o.settings.Rounds)
		t := trial{&cluster{system: s, binaries: o.binaries}, size, o.settings, values{}, speed.progress}
		start := t.startOnce
		if size == o.sizes[0] {
			start = t.measureEmpty
		}
		if err := t.run(ctx, o.out, start, t.withPeakMemory(t.load), t.idle(memoryAfter), t.restart); err != nil {
			return nil, fmt.Errorf("%s, %s: %w", s.name, pods(size), err)
		}
		measured[i] = t.values
		speed.check()
	}
	return measured, nil
}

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

// run keeps the cluster's files below dir. The system's temporary directory is often in memory, where fsync is free.
func (t *trial) run(ctx context.Context, dir string, steps ...step) (err error) {
	c := t.cluster
	if c.dir, err = os.MkdirTemp(dir, "compare-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.reset(), os.RemoveAll(c.dir)) }()
	if c.endpoint, err = writeCredentials(c.dir); err != nil {
		return err
	}
	if err := runSteps(ctx, steps...); err != nil {
		return fmt.Errorf("%w%s", err, c.logTails())
	}
	return c.stop()
}

func (t *trial) record(m metric, value float64, details ...string) {
	t.values[m.id] = value
	fmt.Fprintf(t.progress, "  %-26s %10s  %s\n", m.label, m.format(value), strings.Join(details, "  "))
}

func (t *trial) startOnce(ctx context.Context) error {
	_, err := t.cluster.start(ctx)
	return err
}

// measureEmpty measures a cluster without pods, and leaves it running.
func (t *trial) measureEmpty(ctx context.Context) error {
	start := t.startOnce
	if t.settings.Starts > 0 {
		start = func(ctx context.Context) error { return t.timeStarts(ctx, startEmpty, t.cluster.reset) }
	}
	return runSteps(ctx, start, t.idle(memoryIdle))
}

func (t *trial) restart(ctx context.Context) error {
	if t.settings.Starts == 0 {
		return nil
	}
	if err := t.timeStarts(ctx, restart, t.cluster.stop); err != nil {
		return err
	}
	return t.cluster.once(ctx, t.cluster.getPod(t.size-1), io.Discard) // the data must still be there
}

// timeStarts records the median start-up time, and leaves the cluster running.
func (t *trial) timeStarts(ctx context.Context, m metric, shutDown func() error) (err error) {
	times := make([]time.Duration, t.settings.Starts)
	for i := range times {
		if err := shutDown(); err != nil {
			return err
		}
		if times[i], err = t.cluster.start(ctx); err != nil {
			return err
		}
	}
	t.record(m, percentile(times, 50))
	return nil
}

// idle records the resident memory after a time without requests.
func (t *trial) idle(m metric) step {
	return func(ctx context.Context) error {
		if err := sleep(ctx, t.settings.Idle); err != nil {
			return err
		}
		resident, err := residentMiB(t.cluster.pids())
		if err != nil {
			return err
		}
		t.record(m, resident, fmt.Sprintf("https://%s, PIDs %v", t.cluster.address, t.cluster.pids()))
		return nil
	}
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
			return errors.Join(err, <-done)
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
