package kernel

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// Random programs must do the same things at the same waking seconds, whether or not the machine sleeps in between.
func TestPausesChangeNoResult(t *testing.T) {
	run := func(seed uint64, sleeps bool) (log []string) {
		c := newCluster(t, DefaultLimits)
		var slept time.Duration
		c.config.Slept = func() time.Duration {
			defer func() { slept = 0 }()
			return slept
		}
		random := rand.New(rand.NewPCG(seed, 0))
		seconds := func() time.Duration { return time.Duration(1+random.IntN(9)) * time.Second }
		var queue WaitQueue
		var awake, rounds int
		for id := range 3 {
			c.start(func(p *Process) int {
				for {
					deadline := p.Monotonic().Add(2 * seconds())
					p.Sleep(seconds())
					rounds++
					queue.Wake()
					own := rounds
					err := p.Wait(&queue, deadline, func() bool { return rounds > own })
					log = append(log, fmt.Sprint(id, awake, err, p.Now().Equal(c.clock)))
				}
			})
		}
		for awake = range 100 {
			night := 1000 * seconds()
			if random.IntN(5) == 0 && sleeps {
				slept = night
			}
			c.pass(time.Second + slept)
		}
		return log
	}
	for seed := range uint64(100) {
		if got, want := run(seed, true), run(seed, false); len(want) == 0 || !slices.Equal(got, want) {
			t.Fatalf("seed %d:\n got %q\nwant %q", seed, got, want)
		}
	}
}

func TestAwaitTimedCalls(t *testing.T) {
	c := newCluster(t, DefaultLimits)
	respond := make(chan struct{})
	var result error
	c.start(func(p *Process) int {
		result = p.Outside(p.Monotonic().Add(time.Second), func(context.Context) { <-respond })
		return p.Linger(Forever)
	})
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	if c.AwaitTimedCalls(canceled) == nil {
		t.Error("it did not wait for the call")
	}
	close(respond)
	err := c.AwaitTimedCalls(t.Context())
	c.pass(time.Minute)
	if err != nil || result != nil {
		t.Errorf("the wait returned %v, and the call %v", err, result)
	}
}
