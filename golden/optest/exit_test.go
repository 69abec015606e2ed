package optest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// exitWith returns the exit of a process that printed a text, after an earlier process had panicked.
func exitWith(t *testing.T, text string) *exit {
	t.Helper()
	const earlier = "panic: of the previous process\n"
	log := filepath.Join(t.TempDir(), "operator.log")
	if err := os.WriteFile(log, []byte(earlier+text), 0o600); err != nil {
		t.Fatal(err)
	}
	e, err := readExit(errors.New("exit status 3"), log, int64(len(earlier)))
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func TestExitShowsItsCauseAboveATraceOfAnyLength(t *testing.T) {
	causes := []string{
		"panic: interface conversion", "fatal error: concurrent map writes", "TypeError: x is undefined",
		`Exception in thread "main" java.lang.NullPointerException`, "thread 'main' panicked at src/main.rs:2:5:",
	}
	for frames := range 30 {
		cause := causes[frames%len(causes)]
		log := []string{"starting", cause}
		for i := range frames {
			log = append(log, fmt.Sprint("\tframe ", i))
		}
		got := exitWith(t, strings.Join(log, "\r\n")).lines()
		complete := slices.Contains(got, "operator.log: "+cause) && got[len(got)-1] == "operator.log: "+log[len(log)-1]
		distinct := slices.Compact(slices.Sorted(slices.Values(got)))
		if !complete || len(distinct) != len(got) || len(got) > maxDetails || strings.Contains(got[0], "previous") {
			t.Errorf("%d frames: got %q", frames, got)
		}
	}
}

func TestOnlyExitsWithOneCauseAreAlike(t *testing.T) {
	frames := strings.Repeat("\nlibrary.Run()", 20)
	for _, c := range []struct {
		a, b  string
		alike bool
	}{
		{"a\npanic: nil\nf(0xc0a1)" + frames, "b\npanic: nil\nf(0xc0ff)" + frames, true},
		{"panic: nil\nf()" + frames, "panic: nil\ng()" + frames, false},
		{"panic: nil" + frames, "panic: cast" + frames, false},
		{"a\n12:00:01 lost the lease", "b\n12:00:07 lost the lease", true},
		{"lost the lease", "cannot list", false},
	} {
		if alike := exitWith(t, c.a).signature() == exitWith(t, c.b).signature(); alike != c.alike {
			t.Errorf("%.30q and %.30q: alike is %v", c.a, c.b, alike)
		}
	}
}
