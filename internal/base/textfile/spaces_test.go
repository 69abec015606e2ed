package textfile

import (
	"strings"
	"testing"
)

func TestOddSpace(t *testing.T) {
	for yaml, want := range map[string]struct {
		line int
		name string
	}{
		"a:\n\u00a0\u00a0b: 1": {2, "no-break space (U+00A0)"},
		"a:\u00a01":            {1, "no-break space"},
		"a:\n  -\u2003b":       {2, "typographic space (U+2003)"},
		"a: 10\u00a0km":        {},
		"# note:\u00a0a\na: 1": {},
	} {
		if line, advice := OddSpace([]byte(yaml)); line != want.line || !strings.Contains(advice, want.name) {
			t.Errorf("%q: got line %d and %q, want %v", yaml, line, advice, want)
		}
	}
}
