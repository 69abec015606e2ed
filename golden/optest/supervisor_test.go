package optest

import (
	"math/rand/v2"
	"testing"
	"time"
)

// wantStep repeats an observation until the supervisor stops waiting, and checks the step and when it came.
func wantStep(t *testing.T, s *supervisor, o observation, want step, after time.Duration) {
	t.Helper()
	began := s.elapsed
	got := s.next(o)
	for got == keepWaiting { // the timeout ends this
		got = s.next(o)
	}
	if took := s.elapsed - began; got != want || took < after || took > after+tick {
		t.Errorf("%+v: got %q after %s, want %q after %s", o, got, took, want, after)
	}
}

func TestSupervisorSteps(t *testing.T) {
	for name, c := range map[string]struct {
		observation
		want  step
		after time.Duration
	}{
		"idle":                {observation{up: true}, releaseScript, pause},
		"never idle":          {observation{up: true, changed: true}, releaseScript, longestTurn},
		"never up":            {observation{}, reportTimeout, time.Minute},
		"hot loop":            {observation{up: true, hot: true}, reportHotLoop, 0},
		"delayed":             {observation{up: true, holding: true}, releaseWatches, 3 * pause},
		"delayed, never idle": {observation{up: true, holding: true, active: true}, releaseWatches, longestTurn},
		"delayed while down":  {observation{holding: true}, reportTimeout, time.Minute},
		"drop is due":         {observation{up: true, dropDue: true}, dropWatches, pause},
		"dropped":             {observation{up: true, holding: true, missing: true}, releaseScript, pause},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSupervisor(time.Minute, maxExits)
			wantStep(t, &s, c.observation, c.want, c.after)
		})
	}
}

func TestEachCommandWaitsForItsOwnPause(t *testing.T) {
	s := newSupervisor(time.Minute, 0)
	for range 3 {
		wantStep(t, &s, observation{up: true}, releaseScript, pause)
		s.scriptReleased()
	}
	wantStep(t, &s, observation{up: true, changed: true}, releaseScript, longestTurn)
}

func TestRestartsAreLimited(t *testing.T) {
	for _, allowed := range []int{0, maxExits} {
		s := newSupervisor(time.Minute, allowed)
		for range allowed {
			wantStep(t, &s, observation{exited: true}, restartOperator, 0)
		}
		wantStep(t, &s, observation{exited: true}, reportExit, 0)
	}
}

func TestBusyTimeHardlyCounts(t *testing.T) {
	s := newSupervisor(time.Minute, 0)
	var waited time.Duration // in real time
	for next := keepWaiting; next == keepWaiting; {
		waited += s.interval
		next = s.next(observation{up: true, busy: true})
	}
	if want := busyFactor * pause; waited < want || waited > want+time.Second {
		t.Errorf("a busy operator was idle after %s, want %s", waited, want)
	}
}

func TestStaleCachesOutlastTheOperatorsWaits(t *testing.T) {
	const idle = 12 * time.Second
	for name, c := range map[string]struct {
		wait       time.Duration
		byOperator bool
		want       time.Duration
	}{
		"prompt operator": {tick, true, 2 * tick},
		"slow operator":   {2 * time.Second, true, 4 * time.Second},
		"at most --idle":  {10 * time.Second, true, idle},
		"slow script":     {2 * time.Second, false, 0},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSupervisor(15*time.Second, 0)
			for s.quiet < c.wait-tick {
				s.next(observation{up: true})
			}
			s.next(observation{up: true, changed: true, wrote: c.byOperator})
			s.allowForWaits(idle)
			wantStep(t, &s, observation{up: true, holding: true}, releaseWatches, 3*pause+c.want)

			s.next(observation{}) // another restart
			s.allowForWaits(idle)
			wantStep(t, &s, observation{up: true, holding: true, lacksWatch: true}, releaseWatches, 3*pause+idle)
		})
	}
}

func TestTimeoutBlamesOnlyAnOperatorThatKeepsWriting(t *testing.T) {
	const timeout, idle = 2 * time.Minute, 12 * time.Second
	random := rand.New(rand.NewPCG(1, 2))
	upTo := func(limit time.Duration) time.Duration { return tick * time.Duration(1+random.IntN(int(limit/tick)-1)) }
	cutShort := func(script, operator func(now time.Duration) bool) bool {
		var c clock
		for c.elapsed <= timeout {
			input := script(c.elapsed)
			c.advance(observation{up: true, input: input, changed: input || operator(c.elapsed)})
		}
		return c.cutShort(timeout, idle)
	}
	for range 200 {
		step := upTo(timeout / 2)
		delay := upTo(idle)
		longScript := func(now time.Duration) bool { return now%step == 0 }
		responds := func(now time.Duration) bool { return longScript(now - delay) }
		if !cutShort(longScript, responds) {
			t.Errorf("blamed an operator that responds in %s to a step every %s", delay, step)
		}
		shortScript := func(now time.Duration) bool { return now == step }
		loops := func(now time.Duration) bool { return now%delay == 0 }
		if cutShort(shortScript, loops) {
			t.Errorf("excused an operator that writes every %s after a step at %s", delay, step)
		}
	}
}
