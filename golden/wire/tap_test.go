package wire

import (
	"io"
	"strings"
	"testing"
)

// A server that refuses without reading must not leave the proxy waiting for the rest of a body.
func TestARequestIsHereBeforeItIsSentOn(t *testing.T) {
	body := strings.NewReader("all of it")
	tap := &tap{exchange: &Exchange{}}
	passed := tap.request(io.NopCloser(body))
	if body.Len() > 0 {
		t.Errorf("%d bytes are still to come from the client", body.Len())
	}
	if got, err := io.ReadAll(passed); string(got) != "all of it" || err != nil {
		t.Errorf("the server gets %q, %v", got, err)
	}
	tap.unpackSent()
	if got := string(tap.exchange.Sent.Body); got != "all of it" {
		t.Errorf("the witness is told of %q", got)
	}
}

func TestPythonsWatchIsAStream(t *testing.T) {
	if e := (Exchange{URI: "/api/v1/pods?watch=True", Status: 200}); !e.Stays() {
		t.Error("watch=True is not recognized")
	}
}
