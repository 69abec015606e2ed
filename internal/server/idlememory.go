package server

import (
	"context"
	"runtime"
	"runtime/debug"
	"time"
)

const (
	idleInterval   = 5 * time.Second
	busyAllocation = 32 << 20 // bytes in one interval
	worthReleasing = 8 << 20
	releaseSpacing = 2 // intervals; each release is a full collection
)

// releaseIdleMemory returns garbage to the operating system, whether it comes from a start, a burst of work or a
// trickle such as pods that log. The runtime would keep up to twice the live heap. A busy server would need the memory
// again at once, and is left alone.
func releaseIdleMemory(ctx context.Context) {
	ticker := time.NewTicker(idleInterval)
	defer ticker.Stop()
	var now, released runtime.MemStats
	for intervals := 1; ; intervals++ {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		before := now.TotalAlloc
		runtime.ReadMemStats(&now)
		if intervals < releaseSpacing || now.TotalAlloc-before > busyAllocation {
			continue
		}
		if now.TotalAlloc-released.TotalAlloc > max(worthReleasing, released.HeapAlloc/4) {
			debug.FreeOSMemory()
			runtime.ReadMemStats(&released)
			intervals = 0
		}
	}
}
