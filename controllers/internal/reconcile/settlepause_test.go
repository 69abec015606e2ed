package reconcile

import (
	"testing"
	"time"
)

func TestOnlyLongWaitsPauseBetweenChecks(t *testing.T) {
	for waited, want := range map[time.Duration]time.Duration{
		900 * time.Millisecond: 0,
		5 * time.Second:        100 * time.Millisecond,
		time.Hour:              time.Second,
	} {
		if got := settlePause(waited); got != want {
			t.Errorf("after %v, the pause is %v, want %v", waited, got, want)
		}
	}
}
