package wakeup

import (
	"context"
	"sync"
	"time"
)

const (
	sleepPoll     = time.Second
	shortestSleep = 2 * sleepPoll
)

// A SleepDetector measures the time in which this process did not run, because it was frozen or its machine slept.
// Some systems' monotonic clocks keep running meanwhile, so it looks for gaps between readings of the time of day.
// The zero value is ready for use, but reports every long gap between its calls unless Watch is running.
type SleepDetector struct {
	mu    sync.Mutex
	seen  time.Time
	slept time.Duration // not yet taken
}

// Watch calls woke after a sleep that Take has not returned yet. It returns when ctx ends.
func (d *SleepDetector) Watch(ctx context.Context, woke func()) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-Next(sleepPoll):
		}
		d.mu.Lock()
		slept := d.observe()
		d.mu.Unlock()
		if slept > 0 {
			go woke() // waiting for it would look like another sleep
		}
	}
}

// Take returns how long the process has slept since the last call.
func (d *SleepDetector) Take() time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	slept := d.observe()
	d.slept = 0
	return slept
}

func (d *SleepDetector) observe() time.Duration {
	now := time.Now().Round(0)
	if gap := now.Sub(d.seen); !d.seen.IsZero() && gap > shortestSleep {
		d.slept += gap
	}
	d.seen = now
	return d.slept
}
