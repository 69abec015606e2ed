package optest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kuberow/api/traffic"
)

func TestWhichWritesAreAHotLoop(t *testing.T) {
	stores := func(object, format string, values ...any) servedWrite {
		return servedWrite{object: object, changed: true, stored: fmt.Appendf(nil, format, values...)}
	}
	refresh := func(i int) servedWrite {
		return stores("a", `{"generation":%d,"checked":"2026-01-02T03:04:05.%dZ"}`, i, i)
	}
	progress := func(i int) servedWrite { return stores("b", `{"done":%d}`, i) }
	flipFlop := func(i int) servedWrite { return stores("a", `{"replicas":%d}`, i%2) }
	noEffect := func(int) servedWrite { return servedWrite{object: "a"} }
	type round []func(int) servedWrite
	for name, c := range map[string]struct {
		round
		gap          time.Duration
		faulted, hot bool
	}{
		"progress":                    {round: round{progress}},
		"progress and a timestamp":    {round: round{progress, refresh}},
		"progress and no effect":      {round: round{progress, noEffect}},
		"a timestamp":                 {round: round{refresh}, hot: true},
		"a timestamp, after a fault":  {round: round{refresh}, faulted: true, hot: true},
		"a timestamp, once a second":  {round: round{refresh}, gap: time.Second},
		"two values in turn":          {round: round{flipFlop}, hot: true},
		"no effect":                   {round: round{noEffect}, hot: true},
		"no effect, retrying a fault": {round: round{noEffect}, faulted: true},
		"no effect, polling":          {round: round{noEffect}, gap: pollGap + time.Millisecond},
	} {
		detector := newLoopDetector(c.faulted)
		hot := false
		for i := range 60 {
			for _, next := range c.round {
				w := next(i)
				w.at = time.Time{}.Add(time.Duration(i) * c.gap)
				w.runTime = w.at
				hot = detector.add(w).Hot() || hot
			}
		}
		if hot != c.hot {
			t.Errorf("%s: hot is %t", name, hot)
		}
	}
}

func TestEndlessProgressIsLimited(t *testing.T) {
	r := &run{test: &test{Options: Options{Timeout: time.Minute}}}
	r.loops = newLoopDetector(false)
	counter := 0
	change := func(times int) {
		for range times {
			counter++
			c := &traffic.Request{Verb: "patch", Resource: "nodes", Name: "a", Revision: int64(counter)}
			r.count(c, false, fmt.Append(nil, counter))
		}
	}
	change(299)
	r.loops.restart()
	change(299)
	if r.hot != "" {
		t.Fatalf("too early: %s", r.hot)
	}
	change(1)
	if !strings.HasPrefix(r.hot, "nodes/a: 300 changes") {
		t.Errorf("got %q", r.hot)
	}
}
