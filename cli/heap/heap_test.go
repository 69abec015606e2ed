package heap

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"
	"time"
)

func gcPercent() uint64 {
	sample := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

func TestCollectionRestoresTheDefault(t *testing.T) {
	t.Setenv("GOGC", "")
	debug.SetGCPercent(initialPercent)
	Usual()
	for began := time.Now(); gcPercent() != defaultPercent; runtime.GC() {
		if time.Since(began) > time.Minute {
			t.Fatalf("GOGC is still %d", gcPercent())
		}
	}
}

func TestCommandKeepsItsOwnTarget(t *testing.T) {
	debug.SetGCPercent(20)
	restore(defaultPercent)
	if got := gcPercent(); got != 20 {
		t.Errorf("GOGC is %d, want 20", got)
	}
}
