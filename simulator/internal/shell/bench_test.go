package shell

import (
	"runtime"
	"testing"
	"time"
)

// BenchmarkLoggingLoops measures one virtual second of 1,000 containers that each log a line.
func BenchmarkLoggingLoops(b *testing.B) {
	b.Run("date", func(b *testing.B) { benchmarkLoop(b, `while true; do date; sleep 1; done`) })
	b.Run("counter", func(b *testing.B) {
		benchmarkLoop(b, `i=0; while true; do echo "$i: $(date)"; i=$((i+1)); sleep 1; done`)
	})
}

func benchmarkLoop(b *testing.B, text string) {
	b.ReportAllocs()
	const containers = 1000
	inUse := func() float64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return float64(stats.HeapAlloc + stats.StackInuse)
	}
	template := newBox(b)
	k := template.Kernel()
	before := inUse()
	defer k.Close()
	k.Do(func() {
		for range containers {
			if _, err := k.NewContainer(template.ContainerConfig).Start(script(text)); err != nil {
				b.Fatal(err)
			}
		}
	})
	for b.Loop() {
		template.advance(time.Second)
	}
	b.ReportMetric((inUse()-before)/containers, "bytes/container")
}
