package clock

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestTimersRingWhenTheClockPassesThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := New(Move{Began: time.Now(), Ahead: time.Hour})
		began := time.Now()
		near, far, stopped := c.NewTimer(time.Minute), c.NewTimer(time.Hour), c.NewTimer(time.Minute)
		if !stopped.Stop() || stopped.Stop() {
			t.Error("Stop says whether the timer waited")
		}
		c.Step(59*time.Second, began)
		synctest.Wait()
		select {
		case <-near.C():
			t.Fatal("it rang a second too early")
		default:
		}
		if at := <-near.C(); !at.Equal(began.Add(time.Hour+time.Minute)) || time.Since(began) != time.Second {
			t.Errorf("the last second ended at %s, after %s", at, time.Since(began))
		}
		c.Step(2*time.Hour, began)
		<-far.C()
		if took := time.Since(began); took != time.Second {
			t.Errorf("a timer that was passed over rang after %s", took)
		}
		if far.Reset(time.Minute) {
			t.Error("Reset says that a timer waited which had rung")
		}
		<-far.C()
		if took := time.Since(began); took != 61*time.Second {
			t.Errorf("a minute by itself took %s", took-time.Second)
		}
		select {
		case <-stopped.C():
			t.Error("a stopped timer rang")
		default:
		}
	})
}

// Two moments of the clock are as far apart as the times of day that they name, also when the machine slept in between.
func TestTheClockIsTheTimeOfDay(t *testing.T) {
	if now := New().Now(); now != now.Round(0) {
		t.Errorf("%s has a monotonic reading", now)
	}
}

// What a Docker engine says of a container keeps its place in the cluster's time when the clock moves on.
func TestPastMomentsKeepTheirPlace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, start := New(), time.Now()
		time.Sleep(time.Minute)
		c.Step(time.Hour, time.Now())
		time.Sleep(time.Minute)
		c.Step(time.Hour, time.Now())
		for _, m := range []struct{ machine, cluster time.Duration }{
			{0, 0}, {59 * time.Second, 59 * time.Second}, {time.Minute, 61 * time.Minute}, {3 * time.Minute, 123 * time.Minute},
		} {
			if got := c.ClusterTime(start.Add(m.machine)).Sub(start); got != m.cluster {
				t.Errorf("the machine's %s were the cluster's %s, want %s", m.machine, got, m.cluster)
			}
			if got := c.MachineTime(start.Add(m.cluster)).Sub(start); got != m.machine {
				t.Errorf("the cluster's %s were the machine's %s, want %s", m.cluster, got, m.machine)
			}
		}
	})
}
