package hostnet

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"kuberow/internal/model/netmodel"
)

// maxRetriedBody is the most that the proxy keeps of a request in order to send it again.
const maxRetriedBody = 1 << 20

// connectError is a failure before any of the request was sent, so that a retry cannot repeat its effect.
type connectError struct{ error }

func (e connectError) Unwrap() error { return e.error }

// retryingTransport sends one request, as often as its decision says.
type retryingTransport struct {
	next     http.RoundTripper
	decision *netmodel.Decision
}

func (t retryingTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	d := t.decision
	if d.Retry.Attempts == 0 || r.ContentLength < 0 || r.ContentLength > maxRetriedBody {
		return t.next.RoundTrip(r)
	}
	var body []byte
	if r.Body != nil {
		var err error
		if body, err = io.ReadAll(r.Body); err != nil {
			return nil, fmt.Errorf("read the request: %w", err)
		}
	}
	for {
		attempt := r.Clone(r.Context())
		attempt.URL.Host = d.Endpoint.String()
		if r.Body != nil {
			attempt.Body = io.NopCloser(bytes.NewReader(body))
		}
		response, err := t.next.RoundTrip(attempt)
		_, unsent := errors.AsType[connectError](err)
		switch {
		case unsent && d.NextAttempt(netmodel.NoConnection):
		case err == nil && d.NextAttempt(response.StatusCode):
			_ = response.Body.Close()
		default:
			return response, err
		}
		select {
		case <-time.After(d.Retry.Backoff):
		case <-r.Context().Done():
			return nil, r.Context().Err()
		}
	}
}
