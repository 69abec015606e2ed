package kernel

import (
	"bytes"
	"io"
	"testing"
	"time"
)

type cluster struct {
	*Kernel
	t     *testing.T
	clock time.Time
}

func newCluster(t *testing.T, limits Limits) *cluster {
	c := &cluster{t: t, clock: time.Unix(0, 0)}
	c.Kernel = New(Config{Now: func() time.Time { return c.clock }, Limits: limits})
	t.Cleanup(c.Close)
	return c
}

func (c *cluster) start(program Program) (p *Process) {
	c.Do(func() {
		var err error
		p, err = c.NewContainer(ContainerConfig{}).Start(Command{Args: []string{"test"}, Program: program})
		if err != nil {
			c.t.Fatal(err)
		}
	})
	return p
}

func (c *cluster) pass(d time.Duration) {
	c.clock = c.clock.Add(d)
	c.Do(nil)
}

func spin(p *Process) int {
	for {
		p.Step(1)
	}
}

func TestLingeringNeedsNoCoroutine(t *testing.T) {
	c := newCluster(t, DefaultLimits)
	p := c.start(func(p *Process) int { return p.Linger(time.Hour) })
	if p.done || len(c.coroutines) != 0 || !c.Next().Equal(c.clock.Add(time.Hour)) {
		t.Fatalf("done: %v, coroutines: %d, next: %v", p.done, len(c.coroutines), c.Next())
	}
	c.pass(time.Hour)
	if !p.done || !c.Next().IsZero() {
		t.Errorf("done: %v, next: %v", p.done, c.Next())
	}
}

func TestLongJumpSkipsLoopsButNotSleeps(t *testing.T) {
	c := newCluster(t, DefaultLimits)
	busy := c.start(spin).Container
	var gap time.Duration
	var woke int64
	busy.OnSkip = func(d time.Duration) { gap += d }
	c.start(func(p *Process) int {
		p.Sleep(time.Hour)
		woke = p.Now().Unix()
		return 0
	})
	c.pass(24 * time.Hour)
	if woke != 3600 || gap < 23*time.Hour || busy.steps > 2*DefaultLimits.JumpSteps {
		t.Errorf("woke at %d; skipped %v after %d steps", woke, gap, busy.steps)
	}
}

func TestClusterLimits(t *testing.T) {
	limits := DefaultLimits
	limits.ClusterSteps = 2000
	limits.ClusterMemory = 1000
	limits.ClusterProcesses = 11
	c := newCluster(t, limits)
	hog := func(p *Process) int {
		p.Alloc(100)
		return spin(p)
	}
	var hogs []*Process
	for range 10 {
		hogs = append(hogs, c.start(hog))
	}
	for reason, program := range map[string]Program{
		ReasonMemory:    hog,
		ReasonProcesses: func(p *Process) int { return p.Join(p.Fork(spin)) },
		ReasonPanic:     func(*Process) int { panic("bug") },
	} {
		if exit, _ := c.start(program).Result(); exit.Reason != reason {
			t.Errorf("got %+v, want %s", exit, reason)
		}
	}
	c.pass(10 * time.Second)
	for _, p := range hogs {
		if steps := p.Container.steps; p.done || steps < 1500 || steps > 3500 {
			t.Errorf("done: %v after %d steps, want a tenth of the cluster's rate", p.done, steps)
		}
	}
}

func TestUnsupportedProgramEndsItsCommand(t *testing.T) {
	c := newCluster(t, DefaultLimits)
	exit, done := c.start(func(p *Process) int {
		p.Fork(spin)
		return p.Join(p.Fork(unsupported("perl")))
	}).Result()
	if !done || exit.NotSimulated == nil || exit.NotSimulated.What != "the program perl" || len(c.coroutines) != 0 {
		t.Errorf("got %+v; done: %v, coroutines: %d", exit, done, len(c.coroutines))
	}
}

func TestSlowClientBlocksOnlyItsWriter(t *testing.T) {
	c := newCluster(t, DefaultLimits)
	pipe := c.NewPipe()
	data := bytes.Repeat([]byte("abc"), pipeCapacity)
	p := c.start(func(*Process) int {
		defer pipe.CloseWrite()
		n, _ := pipe.Write(data)
		return min(len(data)-n, 1)
	})
	if p.done || pipe.Len() != pipeCapacity {
		t.Fatalf("done: %v with %d bytes buffered", p.done, pipe.Len())
	}
	if got, err := io.ReadAll(pipe.Outside(t.Context())); err != nil || !bytes.Equal(got, data) {
		t.Errorf("read %d of %d bytes: %v", len(got), len(data), err)
	}
	err := p.Kernel().Await(t.Context(), &p.exited, func() bool { return p.done })
	if err != nil || p.exit.Code != 0 {
		t.Errorf("got %+v, %v", p.exit, err)
	}
}
