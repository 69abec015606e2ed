package test

import (
	"testing"

	"kuberow/golden/wire"
)

func TestTranscriptRoundTripAndMasking(t *testing.T) {
	const text = "# kubectl: 1.37\n$ kubectl get ns\n> GET /api/v1/namespaces -> 200\n| default\n"
	transcript, err := wire.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	if got := transcript.String(); got != text || transcript.Commands() != 1 {
		t.Errorf("got %d commands in %q", transcript.Commands(), got)
	}
	if got := new(wire.Names).Replace("pod at 10.0.0.7"); got != "pod at <ip>" {
		t.Errorf("got %q", got)
	}
}
