package shell

import (
	"runtime"
	"testing"
	"time"
)

// BenchmarkLoggingLoops measures one virtual second of 1,000 containers that each log a line.
func BenchmarkLoggingLoops(b *testing.B) {
	const containers = 1000
	inUse := func() float64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return float64(stats.HeapAlloc + stats.StackInuse)
	}
	template := newBox(b)
	k, before := template.Kernel(), inUse()
	defer k.Close()
	k.Do(func() {
		for range containers {
			loop := script(`while true; do echo "$(date) tick"; sleep 1; done`)
			if _, err := k.NewContainer(template.ContainerConfig).Start(loop); err != nil {
				b.Fatal(err)
			}
		}
	})
	for b.Loop() {
		template.advance(time.Second)
	}
	b.ReportMetric((inUse()-before)/containers, "bytes/container")
}
