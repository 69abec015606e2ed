package wire

import "testing"

func TestATimeoutNamesTheMostFrequentWrite(t *testing.T) {
	background := Entry{Text: []string{indent + backgroundLine}}
	once := &spoken{entry: background, method: "POST", uri: "/api/v1/namespaces"}
	loop := &spoken{entry: background, method: "PATCH", uri: "/api/v1/nodes/a?fieldManager=op"}
	read := &spoken{entry: background, method: "GET", uri: "/api/v1/pods"}
	foreground := &spoken{method: "PUT", uri: "/api/v1/nodes/b"}

	requests := []*spoken{read, read, read, foreground, foreground, foreground}
	want := "they did not become idle within 5m0s"
	if got := errStillBusy(requests).Error(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	requests = append(requests, once, loop, loop)
	want = "they did not stop writing within 5m0s: PATCH /api/v1/nodes/a was sent 2 times"
	if got := errStillBusy(requests).Error(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
