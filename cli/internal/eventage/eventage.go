// Package eventage makes kubectl describe print the ages of events by the cluster's clock.
//
// kubectl subtracts an event's time from this machine's, and prints <invalid> if the cluster is ahead. It has no clock
// to replace, so the events that it lists for an object are moved by the difference.
package eventage

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Transport moves events back by how far the cluster's clock is ahead.
type Transport struct {
	Next  http.RoundTripper
	Ahead time.Duration
}

// RoundTrip implements http.RoundTripper. An event that is described itself keeps its times, which are printed in full.
func (t Transport) RoundTrip(request *http.Request) (*http.Response, error) {
	selector := request.URL.Query().Get("fieldSelector")
	if !strings.HasSuffix(request.URL.Path, "/events") || !strings.Contains(selector, "involvedObject.") {
		return t.Next.RoundTrip(request)
	}
	request = request.Clone(request.Context())
	request.Header.Set("Accept", "application/json")
	response, err := t.Next.RoundTrip(request)
	if err != nil || response.StatusCode != http.StatusOK {
		return response, err
	}
	defer func(body io.Closer) { _ = body.Close() }(response.Body)
	var list corev1.EventList
	if err := json.NewDecoder(response.Body).Decode(&list); err != nil {
		return nil, err
	}
	for i := range list.Items {
		event := &list.Items[i]
		t.move(&event.FirstTimestamp.Time)
		t.move(&event.LastTimestamp.Time)
		t.move(&event.EventTime.Time)
		if event.Series != nil {
			t.move(&event.Series.LastObservedTime.Time)
		}
	}
	body, err := json.Marshal(list)
	if err != nil {
		return nil, err
	}
	response.Body = io.NopCloser(bytes.NewReader(body))
	response.ContentLength = int64(len(body))
	return response, nil
}

func (t Transport) move(at *time.Time) {
	if !at.IsZero() {
		*at = at.Add(-t.Ahead)
	}
}
