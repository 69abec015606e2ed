// Package backoff spaces out the tries of background work that keeps failing.
package backoff

import "time"

const (
	firstRetry = 10 * time.Second
	lastRetry  = 30 * time.Minute
)

// Failure is the last failed try. The zero value means that nothing has failed.
type Failure struct {
	Reason string
	at     time.Time
	wait   time.Duration // until the next try
}

// Next returns the failure that follows f, with twice the wait.
func (f Failure) Next(err error) Failure {
	return Failure{err.Error(), time.Now(), min(max(2*f.wait, firstRetry), lastRetry)}
}

// IsDue reports whether it is time for another try.
func (f Failure) IsDue() bool { return time.Since(f.at) >= f.wait }
