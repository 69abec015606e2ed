package test

import (
	"encoding/csv"
	"strings"
	"testing"

	"kuberow/walkthrough/manual/book"
)

// The tests in hack/site follow the whole book, but their browser library takes too long to compile for
// make test.
func TestFirstChapter(t *testing.T) {
	needBinary(t)
	steps, err := book.Steps(readPage(t, "../"+book.Dir+"/1-keys.md"))
	if err != nil || len(steps) == 0 {
		t.Fatalf("found %d steps: %v", len(steps), err)
	}
	r := newReader(t)
	r.serve("--deterministic", "7")
	for _, step := range steps {
		var got string
		switch {
		case step.Upstream:
			continue
		case step.Kind == book.Query:
			rows, err := csv.NewReader(strings.NewReader(r.mustRun(`kuberow sql -o csv -- "$1"`, step.Text))).ReadAll()
			if err != nil {
				t.Fatal(err)
			}
			got = book.FormatTable(rows)
		case step.Kind == book.Command:
			got = book.Printed(r.mustRun(step.Text))
		}
		if got != step.Output {
			t.Errorf("%s\nshows:\n%sbut printed:\n%s", step.Text, step.Output, got)
		}
	}
}
