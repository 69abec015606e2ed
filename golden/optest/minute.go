package optest

import (
	"context"
	"time"
)

// An operator with a cron schedule acts when a new minute begins. Whether that falls into a run is chance, and it can
// fall into both runs of a fault but not into the clean run that confirms them. Such a run is therefore repeated. The
// repetition starts early in the minute, so it has most of that to itself.

const (
	minuteSlack = 3 * time.Second // for a timer to fire on a loaded machine
	newMinute   = "a new minute began during that run, and may have triggered a schedule"
)

// wakesOnTheMinute reports whether an observation ends a quiet time just after a minute has begun. The script cannot be
// the cause, because releasing it restarts the quiet time.
func wakesOnTheMinute(quiet time.Duration, o observation, now time.Time) bool {
	return quiet >= pause && (o.active || o.changed) && now.Sub(now.Truncate(time.Minute)) < minuteSlack
}

type runFunc = func(context.Context, fault, *baseline) (*result, error)

// offTheMinute repeats a run only once, because the script may be waiting for the schedule.
func (t *test) offTheMinute(run runFunc) runFunc {
	return func(ctx context.Context, f fault, b *baseline) (*result, error) {
		first, err := run(ctx, f, b)
		if err != nil || !first.wokeOnTheMinute || f.kind != clean && first.problem == "" {
			return first, err
		}
		second, err := run(ctx, f, b)
		if err == nil && first.problem != "" && second.problem == "" {
			return second, t.doubt(first, newMinute)
		}
		first.discard()
		return second, err
	}
}
