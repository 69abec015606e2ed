package native

import (
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const checkInterval = 10 * time.Millisecond

// LimitMemory abandons the script once the program's heap and stacks exceed a number of bytes.
func (p *Process) LimitMemory(limit int64) {
	debug.SetMemoryLimit(limit * 3 / 4) // so that garbage does not count
	samples := []metrics.Sample{
		{Name: "/memory/classes/heap/objects:bytes"},
		{Name: "/memory/classes/heap/stacks:bytes"},
	}
	go func() {
		for range time.Tick(checkInterval) {
			metrics.Read(samples)
			if samples[0].Value.Uint64()+samples[1].Value.Uint64() > uint64(limit) {
				p.NotSimulated("%s with more than %d MiB of memory", p.Args[0], limit>>20)
			}
		}
	}()
}

// LimitTime abandons the script once the program has computed for that long. Waiting for the node does not count.
func (p *Process) LimitTime(limit time.Duration) {
	go func() {
		var used time.Duration
		for range time.Tick(checkInterval) {
			if p.waiting.Load() == 0 {
				used += checkInterval
			}
			if used > limit {
				p.NotSimulated("%s computing for more than %v", p.Args[0], limit)
			}
		}
	}()
}
