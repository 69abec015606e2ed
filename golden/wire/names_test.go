package wire

import "testing"

// TestWhatDiffersFromRunToRunHasAName: what depends on the moment leaves no trace.
func TestWhatDiffersFromRunToRunHasAName(t *testing.T) {
	for text, want := range map[string]string{
		"Warning  Failed  3s                               kubelet": "Warning Failed <age> kubelet",
		"Warning  Failed  3s (x2 over 18s)                 kubelet": "Warning Failed <age> kubelet",
		"Warning  Failed  <invalid> (x2 over <invalid>)    kubelet": "Warning Failed <age> kubelet", // a server whose clock is ahead
		"Warning  Failed  <unknown>                        kubelet": "Warning Failed <age> kubelet",
		"pod/web-5d8f7c9b6d-x2x4k in 8d":                            "pod/web-5d8f7c9b6d-<suffix> in <age>",
	} {
		if got := squeeze(new(Names).Replace(text)); got != want {
			t.Errorf("%s\ngot  %s\nwant %s", text, got, want)
		}
	}
}
