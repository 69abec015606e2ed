package main

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/onsi/ginkgo/v2/types"
)

func TestSavedResultsAreSortedAndComplete(t *testing.T) {
	r := report{names: []string{"c", "b", "a"}, results: map[string]result{"a": {passed, ""}, "c": {failed, "why"}}}
	path := filepath.Join(t.TempDir(), "results.tsv")
	if err := r.save(path); err != nil {
		t.Fatal(err)
	}
	const want = "a\tpassed\t\nb\tNOT RUN\t\nc\tFAILED\twhy\n"
	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

func TestOnlyPassedAndExplainedTestsSucceed(t *testing.T) {
	for _, c := range []struct {
		name  string
		state types.SpecState // invalid for a test without a result
		row   string
		err   error
	}{
		{"[sig-apps] plain", types.SpecStatePassed, "apps 1 0 0 0", nil},
		{"[sig-apps] plain", types.SpecStateFailed, "apps 0 1 0 0", errFailed},
		{"[sig-apps] plain", types.SpecStateTimedout, "apps 0 1 0 0", errFailed},
		{"[sig-apps] plain", types.SpecStateSkipped, "apps 0 0 0 1", errFailed},
		{"[sig-node] privileged", types.SpecStatePassed, "node 1 0 0 0", nil},
		{"[sig-node] privileged", types.SpecStateFailed, "node 0 0 1 0", nil},
		{"[sig-node] privileged", types.SpecStateInvalid, "node 0 0 0 1", errFailed},
	} {
		r := report{names: []string{c.name}, causes: []cause{{regexp.MustCompile("privileged"), "not permitted"}}}
		if c.state != types.SpecStateInvalid {
			r.results = map[string]result{c.name: r.classify(types.SpecReport{LeafNodeText: c.name, State: c.state})}
		}
		var out strings.Builder
		err := r.summarize(&out)
		if !errors.Is(err, c.err) || !strings.Contains(strings.Join(strings.Fields(out.String()), " "), c.row) {
			t.Errorf("%s, %s: got error %v, want %v and the row %q in\n%s", c.name, c.state, err, c.err, c.row, &out)
		}
	}
}
