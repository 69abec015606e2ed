package wakeup

import (
	"testing"
	"time"
)

func TestPollsShareWakeUps(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct{ elapsed, interval, want time.Duration }{
		{830 * ms, 200 * ms, 1000 * ms},
		{510 * ms, 500 * ms, 1000 * ms},
		{3 * ms, 1000 * ms, 1000 * ms},
		{1000 * ms, 200 * ms, 1200 * ms}, // not at once, or a quick poll would spin
	} {
		if got := c.elapsed + untilNext(c.elapsed, c.interval); got != c.want {
			t.Errorf("at %v, a poll every %v wakes at %v, want %v", c.elapsed, c.interval, got, c.want)
		}
	}
}
