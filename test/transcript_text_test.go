package test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"kuberow/test/e2e"
)

func TestTranscriptsAreWrittenAsTheyAreRead(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(*transcripts, "*.txt"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no transcripts: %v", err)
	}
	for _, name := range files {
		text, _, _ := strings.Cut(readPage(t, name), "\n-- ")
		file, err := parseTranscript(text)
		e2e.Must(t, err)
		if diff := cmp.Diff(strings.TrimRight(text, "\n"), strings.TrimRight(file.String(), "\n")); diff != "" {
			t.Errorf("%s (-read +written):\n%s", name, diff)
		}
	}
}

// TestWhatDiffersFromRunToRunHasAName: what depends on the moment leaves no trace.
func TestWhatDiffersFromRunToRunHasAName(t *testing.T) {
	for text, want := range map[string]string{
		"Warning  Failed  3s                               kubelet": "Warning Failed <age> kubelet",
		"Warning  Failed  3s (x2 over 18s)                 kubelet": "Warning Failed <age> kubelet",
		"Warning  Failed  <invalid> (x2 over <invalid>)    kubelet": "Warning Failed <age> kubelet", // a server whose clock is ahead
		"Warning  Failed  <unknown>                        kubelet": "Warning Failed <age> kubelet",
		"pod/web-5d8f7c9b6d-x2x4k in 8d":                            "pod/web-5d8f7c9b6d-<suffix> in <age>",
	} {
		if got := squeeze(maskVarying(text)); got != want {
			t.Errorf("%s\ngot  %s\nwant %s", text, got, want)
		}
	}
}
