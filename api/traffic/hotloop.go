package traffic

import "time"

// A hot loop is a request that a client sends HotRepeats times within HotWindow; see docs/faults.md. The count lies
// above the retries of a correct controller, and the rate below what client-go's default limit allows.
//
// The view hot_loops has to work in any SQLite client, so it repeats this in SQL. TestViewAgreesWithRepeats compares
// the two.
const (
	HotRepeats = 50
	HotWindow  = 20 * time.Second
)

// Repeats detects a hot loop in the repetitions of one request. The zero value has seen none.
type Repeats struct {
	times []time.Time // within HotWindow of the latest
}

// Add records a repetition. Calls must be in the order of time.
func (r *Repeats) Add(at time.Time) {
	r.times = append(r.times, at)
	for at.Sub(r.times[0]) > HotWindow {
		r.times = r.times[1:]
	}
}

// Count returns the number of repetitions in the HotWindow that ends with the latest.
func (r *Repeats) Count() int { return len(r.times) }

// Hot reports whether those are a hot loop.
func (r *Repeats) Hot() bool { return r.Count() >= HotRepeats }
