// Package wakeup aligns the polls of a process. Waking an idle process costs more than most polls do, and a class
// runs a hundred clusters on one machine.
package wakeup

import "time"

// epoch differs between processes, so that they do not all wake at once.
var epoch = time.Now()

// Next returns a channel that receives at the next multiple of interval. Polls whose intervals divide each other
// therefore share a wake-up.
func Next(interval time.Duration) <-chan time.Time {
	return time.After(Until(interval))
}

// Until returns how long it takes until a channel from Next receives.
func Until(interval time.Duration) time.Duration { return untilNext(time.Since(epoch), interval) }

func untilNext(elapsed, interval time.Duration) time.Duration { return interval - elapsed%interval }
