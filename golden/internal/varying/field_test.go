package varying

import (
	"strings"
	"testing"
)

func fieldOf(format string) Field {
	var runs [][]string
	for _, random := range []string{"kqzwxvbn", "mtrplgdh", "ycjsfuae"} {
		runs = append(runs, []string{strings.ReplaceAll(format, "$", random)})
	}
	return LearnField(runs)
}

func TestFieldInRandomOrderHasNoFixedPosition(t *testing.T) {
	f := LearnField([][]string{{"alpha,beta,gamma"}, {"beta,alpha,gamma"}})
	if _, ok := f.Pattern.Match("gamma,beta,alpha"); !ok || f.RandomParts() > 0 {
		t.Errorf("got %+v", f)
	}
}

func TestDurablePatternCoversWholeTokens(t *testing.T) {
	for format, want := range map[string]Pattern{
		"token: eyJhbGci.$.$\n":     "token: <varies>\n",
		"019a3b2c-$-constant-$":     "<varies>",
		"postgres://app:$@database": "postgres://app:<varies>@database",
	} {
		if got := fieldOf(format).Durable(); got != want {
			t.Errorf("%q: got %q", format, got)
		}
	}
}

func TestLostValue(t *testing.T) {
	f := fieldOf("workers = 2\ncookie = $\n")
	for before, want := range map[string]bool{
		"workers = 1\n":                    false,
		"workers = 1\ncookie = \n":         false,
		"cookie = newvalue\n":              false,
		"cookie = oldvalue\nworkers = 1\n": true,
		"workers = 2\ncookie = short\n":    true,
	} {
		if got := f.Lost(before, "workers = 2\ncookie = newvalue\n"); got != want {
			t.Errorf("%q: got %v", before, got)
		}
	}
}
