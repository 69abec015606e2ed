package netmodel

import (
	"slices"
	"time"
)

// MaxRetries limits Retry.Attempts, which Gateway API leaves unbounded.
const MaxRetries = 100

// NoConnection is the status of an attempt that did not reach the endpoint.
const NoConnection = 0

// Retry says when the proxy sends a request again. The zero value never does.
type Retry struct {
	Attempts int           `json:",omitempty"` // after the first
	Codes    []int         `json:",omitempty"`
	Backoff  time.Duration `json:",omitempty"` // before each of them
}

// NextAttempt reports whether the request is sent again after an attempt with this status. If so, it moves to the next
// endpoint of the same Service.
func (d *Decision) NextAttempt(status int) bool {
	if d.Retry.Attempts <= 0 || status != NoConnection && !slices.Contains(d.Retry.Codes, status) {
		return false
	}
	d.Retry.Attempts--
	current := slices.IndexFunc(d.backends, func(b Backend) bool { return b.Addr == d.Endpoint })
	d.Endpoint = d.backends[(current+1)%len(d.backends)].Addr
	return true
}
