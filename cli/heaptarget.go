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

// By default, Go lets the heap grow to twice its live size between collections. The server raises that target while it
// starts, and while it is small and busy. It lowers it where the room saves little time: while it allocates little, for
// cached JSON, which the collector does not scan, and in a large heap.

const (
	heapInterval   = time.Second
	busyAllocation = 8 << 20 // bytes in one interval

	quietAfter   = 5 * heapInterval
	releaseAfter = 2*cache.Idle + quietAfter // the caches have dropped what the burst used

	minGCPercent, defaultGCPercent = 20, 100
	quietHeadroom, busyHeadroom    = 8 << 20, 64 << 20
	smallHeadroom, maxGCPercent    = 48 << 20, 400 // a small, busy heap would otherwise be collected many times a second
	largeHeap                      = 256 << 20     // beyond this, memory counts for more than the collector's time

	streamingGCPercent = 250

	startingGCPercent = 200
	startingTime      = 5 * time.Second
)

// raiseHeapTarget halves the number of collections until restore is called. While a server starts, its heap is small
// and keeps growing, so they are frequent and free little. A large cluster takes long to start and cannot afford that,
// so the higher target lasts for startingTime at most.
func raiseHeapTarget() (restore func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	debug.SetGCPercent(startingGCPercent)
	restore = sync.OnceFunc(func() { debug.SetGCPercent(defaultGCPercent) })
	time.AfterFunc(startingTime, restore)
	return restore
}

// allowGarbage raises the heap target until restore is called, for work that streams through many objects and keeps
// few of them.
func allowGarbage() (restore func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	debug.SetGCPercent(streamingGCPercent)
	return func() { debug.SetGCPercent(defaultGCPercent) }
}

// gcPercent returns GOGC for a heap of live bytes. scanned counts the bytes that may hold pointers, including those
// allocated since the last collection.
func gcPercent(live, scanned uint64, quiet bool) int {
	headroom := max(busyHeadroom, scanned)
	if live > largeHeap {
		headroom = min(headroom, largeHeap+(live-largeHeap)*3/4)
	}
	if quiet && scanned <= largeHeap { // in a large cluster, heartbeats would keep the collector busy
		headroom = quietHeadroom
	}
	most := uint64(defaultGCPercent)
	if !quiet {
		most = min(max(100*smallHeadroom/max(live, 1), defaultGCPercent), maxGCPercent)
	}
	return int(min(max(100*headroom/max(live, 1), minGCPercent), most))
}

// adjustHeapTarget sets GOGC until ctx is done, unless the user has set it. After the start and each burst of work,
// it also returns free memory to the operating system once. restore is from raiseHeapTarget. Calling it any earlier
// would start a collection just before that first one.
func adjustHeapTarget(ctx context.Context, restore func()) {
	if os.Getenv("GOGC") != "" {
		return
	}
	percent := defaultGCPercent
	defer debug.SetGCPercent(defaultGCPercent)
	heap := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/heap:bytes"}}
	var before uint64
	var quietFor time.Duration
	for first := true; ; first = false {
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
		startLeftGarbage := first && live < largeHeap // see raiseHeapTarget
		if startLeftGarbage || quietFor == releaseAfter {
			debug.FreeOSMemory()
		}
		restore()
		if next := gcPercent(live, scanned, quietFor >= quietAfter); next != percent {
			percent = next
			debug.SetGCPercent(percent)
		}
	}
}
