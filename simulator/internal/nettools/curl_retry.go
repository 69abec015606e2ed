package nettools

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"
)

const maxRetryDelay = 10 * time.Minute

var transientStatuses = []int{
	http.StatusRequestTimeout, http.StatusTooManyRequests, http.StatusInternalServerError, http.StatusBadGateway,
	http.StatusServiceUnavailable, http.StatusGatewayTimeout,
}

// runWithRetries repeats a transfer as --retry does. Without --retry-delay, each wait is twice the previous one.
func (t *transfer) runWithRetries(raw string) int {
	o := t.options
	began := t.Monotonic()
	limit := o.Seconds("retry-max-time", 0)
	backoff := time.Second
	for left := o.Int("retry", 0); ; left-- {
		status := t.run(raw)
		problem := t.retryReason(status)
		isLate := limit > 0 && t.Monotonic().Sub(began) >= limit
		if problem == "" || left <= 0 || isLate {
			return status
		}
		delay := cmp.Or(o.Seconds("retry-delay", 0), backoff)
		if !o.Has("s") {
			fmt.Fprintf(t.Stderr(), "Warning: Problem %s. Will retry in %d seconds. %d retries left.\n",
				problem, int(delay.Seconds()), left)
		}
		t.Sleep(delay)
		t.Step(1)
		backoff = min(2*backoff, maxRetryDelay)
		*t = transfer{Process: t.Process, options: o, output: t.output, data: t.data, started: t.Monotonic()}
	}
}

// retryReason returns curl's words for a failure that it retries, or "".
func (t *transfer) retryReason(status int) string {
	hasResponse := status == 0 || status == curlHTTPError
	switch {
	case status == curlTimeout || status == curlResolve:
		return ": timeout"
	case t.refused && t.options.Has("retry-connrefused"):
		return ": connection refused"
	case hasResponse && slices.Contains(transientStatuses, t.reply.StatusCode):
		return ": HTTP error"
	case status != 0 && t.options.Has("retry-all-errors"):
		return "(retrying all errors)"
	}
	return ""
}
