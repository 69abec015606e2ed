package server

import (
	"errors"
	"strings"
	"testing"
)

// TestWhatRunsPods on each system, with and without an engine.
func TestWhatRunsPods(t *testing.T) {
	there := func() (string, error) { return "29.1", nil }
	none := func() (string, error) { return "", errors.New("no engine") }
	for _, c := range []struct {
		wish, system string
		connect      func() (string, error)
		docker       bool
		says         string
	}{
		{"auto", "linux", there, true, "Docker 29.1"},
		{"auto", "linux", none, false, "no Docker engine"},
		{"docker", "linux", none, false, "no engine; start"},
		{"simulated", "linux", there, false, "as --container-runtime says"},
		{"auto", "windows", there, false, "need Linux"},
		{"auto", "darwin", there, false, "need Linux"},
		{"docker", "darwin", there, false, "choose simulated"},
	} {
		docker, why, err := whatRunsPods(c.wish, c.system, c.connect)
		if err != nil {
			why = err.Error()
		}
		if docker != c.docker || !strings.Contains(why, c.says) {
			t.Errorf("%s on %s: docker %v, %q", c.wish, c.system, docker, why)
		}
	}
}
