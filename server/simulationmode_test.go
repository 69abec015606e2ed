package server

import (
	"strings"
	"testing"
)

func TestReadyLineNamesTheRememberedSimulationMode(t *testing.T) {
	config := testConfig(t.TempDir())
	for i, start := range []struct {
		flag  string
		named bool
	}{{"", false}, {SimulateReady, true}, {"", true}, {SimulateFull, false}} {
		config.PodSimulation = start.flag
		c := mustStart(t, config)
		if strings.Contains(c.Ready(), "--pod-simulation=ready") != start.named {
			t.Errorf("start %d: got %q, want the mode named: %t", i+1, c.Ready(), start.named)
		}
		must(t, c.Stop())
	}
}

func TestEphemeralClusterSimulatesInFull(t *testing.T) {
	c := mustStart(t, ScratchConfig(""))
	if strings.Contains(c.Ready(), "--pod-simulation=ready") {
		t.Errorf("got %q", c.Ready())
	}
}
