package server

import (
	"context"
	"runtime"
	"runtime/debug"
	"time"
)

const (
	idleInterval   = 15 * time.Second
	worthReleasing = 16 << 20
)

// releaseIdleMemory returns the garbage of a start or a burst of work to the operating system. The runtime would keep
// up to twice the live heap. A busy server collects by itself in every interval, and is left alone.
func releaseIdleMemory(ctx context.Context) {
	ticker := time.NewTicker(idleInterval)
	defer ticker.Stop()
	var now, released runtime.MemStats
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		collections := now.NumGC
		runtime.ReadMemStats(&now)
		allocated := now.TotalAlloc - released.TotalAlloc
		if now.NumGC == collections && allocated > max(worthReleasing, released.HeapAlloc/4) {
			debug.FreeOSMemory()
			runtime.ReadMemStats(&now)
			released = now
		}
	}
}
