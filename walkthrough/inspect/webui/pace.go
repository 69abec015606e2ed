package webui

import "time"

// The rest between two diagnoses of the present.
const (
	shortestRest = 500 * time.Millisecond
	restFactor   = 4 // times the last run's duration, so diagnosing takes at most a fifth of the time

	// While only leases are renewed, time alone can cause a finding, and that gets less likely. The rest is then this
	// fraction of the time since the last change.
	quietDivisor = 4
	longestRest  = 30 * time.Second
)

// pace decides when the present is diagnosed again. With the zero value, that is due at once.
type pace struct {
	revision  int64 // of the last run
	ended     time.Time
	took      time.Duration
	changedAt time.Time // the start of the last run that followed a change
}

// isDue takes whether anything but a lease has been written since the last run.
func (p *pace) isDue(now time.Time, changed bool) bool {
	rest := max(shortestRest, restFactor*p.took)
	if !changed {
		rest = max(rest, min(now.Sub(p.changedAt)/quietDivisor, longestRest))
	}
	return now.Sub(p.ended) >= rest
}

func (p *pace) ran(revision int64, began, ended time.Time, changed bool) {
	p.revision = revision
	p.ended = ended
	p.took = ended.Sub(began)
	if changed {
		p.changedAt = began
	}
}
