package main

// A shared machine's speed can change severalfold within minutes. So all systems run at once, each test is divided
// into batches, and the systems take turns batch by batch. A slow period then affects them alike.

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"kuberow/hack/figures"
)

// A test measures one system. Every system gets the same tests, with the same numbers of batches.
type test struct {
	batches []step
	record  func() // called once all batches have succeeded; may be nil
}

// A round measures all systems at one size.
type round struct {
	trials []*trial
	first  int // the index of the trial that starts the next batch
}

func measureAll(ctx context.Context, o options, progress io.Writer) (*results, error) {
	measured := make([]systemResults, len(o.systems))
	for i, s := range o.systems {
		versions, err := programVersions(ctx, s, o.binaries)
		if err != nil {
			return nil, err
		}
		measured[i] = systemResults{s.name, versions, s.durability, map[int][]values{}}
	}
	all := &results{Origin: figures.Begin(ctx, "."), Command: o.command, Sizes: o.sizes, Settings: o.settings}
	for _, size := range o.sizes {
		for number := range o.settings.Rounds {
			fmt.Fprintf(progress, "%s, round %d of %d\n", pods(size), number+1, o.settings.Rounds)
			r := &round{first: number % len(o.systems)}
			for _, s := range o.systems {
				c := &cluster{system: s, binaries: o.binaries}
				r.trials = append(r.trials, &trial{c, size, o.settings, values{}, progress})
			}
			if err := r.run(ctx, o.out, size == o.sizes[0]); err != nil {
				return nil, fmt.Errorf("%s: %w", pods(size), err)
			}
			for i, t := range r.trials {
				measured[i].Rounds[size] = append(measured[i].Rounds[size], t.values)
			}
		}
	}
	for i, s := range o.systems {
		if s.isRelease() {
			all.Releases = append(all.Releases, measured[i])
		} else {
			all.Systems = append(all.Systems, measured[i])
		}
	}
	return all, nil
}

func (r *round) run(ctx context.Context, dir string, measureEmpty bool) (err error) {
	load := r.alternate((*trial).workload)
	for _, t := range r.trials {
		if err := t.cluster.create(dir); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, t.cluster.remove()) }()
		load = t.withPeakMemory(load)
	}
	steps := []step{r.alternate((*trial).untimedStart)}
	if measureEmpty {
		steps = []step{r.alternate((*trial).emptyStarts), r.idle(memoryIdle)}
	}
	steps = append(steps, load, r.idle(memoryAfter), r.alternate((*trial).restarts))
	return runSteps(ctx, steps...)
}

// alternate runs each system's tests, and interleaves their batches.
func (r *round) alternate(testsOf func(*trial) []test) step {
	return func(ctx context.Context) error {
		tests := map[*trial][]test{}
		for _, t := range r.trials {
			tests[t] = testsOf(t)
		}
		for i, model := range tests[r.trials[0]] {
			for batch := range model.batches {
				for _, t := range r.nextOrder() {
					if err := runSteps(ctx, tests[t][i].batches[batch], r.awaitQuiet); err != nil {
						return fmt.Errorf("%s: %w%s", t.cluster.system.name, err, t.cluster.logTails())
					}
				}
			}
			for _, t := range r.trials {
				if record := tests[t][i].record; record != nil {
					record()
				}
			}
		}
		return nil
	}
}

// nextOrder rotates the systems, so that each is first equally often.
func (r *round) nextOrder() []*trial {
	order := slices.Concat(r.trials[r.first:], r.trials[:r.first])
	r.first = (r.first + 1) % len(r.trials)
	return order
}

// awaitQuiet keeps what one batch has left to do, such as a garbage collection, from slowing another system's batch.
func (r *round) awaitQuiet(ctx context.Context) error {
	const (
		interval = 50 * time.Millisecond
		patience = 5 * time.Second
	)
	if len(r.trials) == 1 {
		return nil
	}
	var pids []int
	for _, t := range r.trials {
		pids = append(pids, t.cluster.pids()...)
	}
	for range patience / interval {
		before := cpuTime(pids...)
		if err := sleep(ctx, interval); err != nil {
			return err
		}
		if cpuTime(pids...)-before <= interval/5 {
			break
		}
	}
	return nil
}

// idle records each system's resident memory after a time without requests.
func (r *round) idle(m metric) step {
	return func(ctx context.Context) error {
		if err := sleep(ctx, r.trials[0].settings.Idle); err != nil {
			return err
		}
		for _, t := range r.trials {
			resident, err := residentMiB(t.cluster.pids())
			if err != nil {
				return fmt.Errorf("%s: %w%s", t.cluster.system.name, err, t.cluster.logTails())
			}
			t.record(m, resident, fmt.Sprintf("https://%s, PIDs %v", t.cluster.address, t.cluster.pids()))
		}
		return nil
	}
}
