package cli

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"

	"kuberow/internal/base/wakeup"
	"kuberow/sqlstore/cache"
)

// By default, Go lets the heap grow to twice its live size between collections. That buys nothing while the server
// allocates little, or for cached JSON, which the collector does not scan. So the server lowers GOGC in those cases.

const (
	heapInterval   = time.Second
	busyAllocation = 8 << 20 // bytes in one interval

	quietAfter   = 5 * heapInterval
	releaseAfter = 2*cache.Idle + quietAfter // the caches have dropped what the burst used

	minGCPercent, defaultGCPercent = 20, 100
	quietHeadroom, busyHeadroom    = 8 << 20, 64 << 20
	maxHeadroom                    = 1536 << 20 // keeps 150,000 pods within 5 GiB

	startingGCPercent = 200
)

// raiseHeapTarget halves the number of collections until restore is called. While a server starts, its heap is small
// and keeps growing, so they are frequent and free little.
func raiseHeapTarget() (restore func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	previous := debug.SetGCPercent(startingGCPercent)
	return sync.OnceFunc(func() { debug.SetGCPercent(previous) })
}

// gcPercent returns GOGC for a heap of live bytes. scanned counts the bytes that may hold pointers, including those
// allocated since the last collection.
func gcPercent(live, scanned uint64, quiet bool) int {
	headroom := min(max(busyHeadroom, scanned), maxHeadroom)
	if quiet {
		headroom = quietHeadroom
	}
	return int(min(max(100*headroom/max(live, 1), minGCPercent), defaultGCPercent))
}

// adjustHeapTarget sets GOGC until ctx is done, unless the user has set it. After a burst of work, it also returns
// free memory to the operating system once.
func adjustHeapTarget(ctx context.Context) {
	if os.Getenv("GOGC") != "" {
		return
	}
	percent := defaultGCPercent
	defer debug.SetGCPercent(debug.SetGCPercent(percent))
	heap := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/heap:bytes"}}
	var before uint64
	var quietFor time.Duration
	for {
		select {
		case <-ctx.Done():
			return
		case <-wakeup.Next(heapInterval):
		}
		metrics.Read(heap)
		allocated := heap[0].Value.Uint64()
		live := heap[1].Value.Uint64()
		scanned := heap[2].Value.Uint64()
		quietFor += heapInterval
		if allocated-before > busyAllocation {
			quietFor = 0
		}
		before = allocated
		if next := gcPercent(live, scanned, quietFor >= quietAfter); next != percent {
			percent = next
			debug.SetGCPercent(percent)
		}
		if quietFor == releaseAfter {
			debug.FreeOSMemory()
		}
	}
}
