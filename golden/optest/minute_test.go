package optest

import (
	"context"
	"testing"
	"time"
)

func TestWakesOnTheMinute(t *testing.T) {
	minute := time.Date(2026, 3, 1, 12, 7, 0, 0, time.UTC)
	for _, c := range []struct {
		quiet, past time.Duration
		o           observation
		want        bool
	}{
		{pause, time.Second, observation{changed: true}, true},
		{pause, 0, observation{active: true}, true},
		{pause, time.Second, observation{}, false},
		{tick, time.Second, observation{changed: true}, false},
		{pause, -time.Second, observation{changed: true}, false},
		{pause, minuteSlack, observation{changed: true}, false},
	} {
		if got := wakesOnTheMinute(c.quiet, c.o, minute.Add(c.past)); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

func TestRunThatWokeOnTheMinuteIsRepeated(t *testing.T) {
	woke := result{wokeOnTheMinute: true}
	failed := result{problem: "differs"}
	wokeAndFailed := result{wokeOnTheMinute: true, problem: "differs"}
	for name, c := range map[string]struct {
		kind   string
		runs   []result
		doubts int
	}{
		"a clean run":                {clean, []result{woke, {}}, 0},
		"a script that waits for it": {clean, []result{woke, woke}, 0},
		"a fault without a problem":  {crash, []result{woke}, 0},
		"another problem":            {crash, []result{failed}, 0},
		"a problem that it explains": {crash, []result{wokeAndFailed, {}}, 1},
		"a problem that remains":     {crash, []result{wokeAndFailed, failed}, 0},
	} {
		test := &test{Options: Options{Keep: t.TempDir()}}
		started := 0
		run := test.offTheMinute(func(context.Context, fault, *baseline) (*result, error) {
			started++
			return &c.runs[started-1], nil
		})
		got, err := run(t.Context(), fault{kind: c.kind}, nil)
		if err != nil || got != &c.runs[len(c.runs)-1] || len(test.doubts) != c.doubts {
			t.Errorf("%s: got %v after %d runs, with %d doubts", name, err, started, len(test.doubts))
		}
	}
}
