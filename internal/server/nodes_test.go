package server

import (
	"errors"
	"strings"
	"testing"
)

// TestWhatRunsPods with and without an engine.
func TestWhatRunsPods(t *testing.T) {
	there := func() (string, error) { return "Docker 29.1", nil }
	none := func() (string, error) { return "", errors.New("no engine") }
	for _, c := range []struct {
		wish    string
		connect func() (string, error)
		docker  bool
		says    string
	}{
		{"auto", there, true, "Docker 29.1"},
		{"auto", none, false, "no Docker engine is reachable (no engine)"},
		{"docker", none, false, "no engine; start"},
		{"simulated", there, false, "as --container-runtime says"},
	} {
		docker, why, err := whatRunsPods(c.wish, c.connect)
		if err != nil {
			why = err.Error()
		}
		if docker != c.docker || !strings.Contains(why, c.says) {
			t.Errorf("%s: docker %v, %q", c.wish, docker, why)
		}
	}
}
