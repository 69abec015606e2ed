package main

import (
	"fmt"
	"slices"
	"strconv"
	"time"
)

// A metric is one row of the report.
type metric struct {
	id, label string
	unit      unit
}

// A unit is the suffix of a formatted value. More is better only for perSecond.
type unit string

const (
	perSecond     unit = "/s"
	milliseconds  unit = " ms"
	seconds       unit = " s"
	mebibytes     unit = " MiB"
	percentOfCore unit = "% of a core"
)

var (
	startEmpty   = metric{"start-empty", "Start-up, empty", milliseconds}
	restart      = metric{"restart", "Restart with the pods", milliseconds}
	memoryIdle   = metric{"memory-idle", "Memory, empty and idle", mebibytes}
	memoryPeak   = metric{"memory-peak", "Memory, peak under load", mebibytes}
	memoryAfter  = metric{"memory-after", "Memory, after the load", mebibytes}
	createOne    = metric{"create-one", "Create, 1 client", perSecond}
	createMany   = metric{"create-many", fmt.Sprintf("Create, %d clients", concurrentClients), perSecond}
	mergePatch   = metric{"merge-patch", "Merge patch", perSecond}
	statusPatch  = metric{"status-patch", "Status patch", perSecond}
	deletion     = metric{"delete", "Delete", perSecond}
	get          = metric{"get", "Get", perSecond}
	listJSON     = metric{"list-json", "List as JSON", milliseconds}
	listProtobuf = metric{"list-protobuf", "List as protobuf", milliseconds}
	listTable    = metric{"list-table", "List as Table", milliseconds}
	firstTable   = metric{"first-table", "First list as Table", milliseconds}
	listMetadata = metric{"list-metadata", "List metadata", milliseconds}
	listByLabel  = metric{"list-label", "List a tenth by label", milliseconds}
	watchP50     = metric{"watch-p50", "Watch latency, p50", milliseconds}
	watchP99     = metric{"watch-p99", "Watch latency, p99", milliseconds}

	allMetrics = []metric{
		startEmpty, restart, memoryIdle, memoryPeak, memoryAfter,
		createOne, createMany, mergePatch, statusPatch, deletion, get,
		listJSON, listProtobuf, listTable, firstTable, listMetadata, listByLabel, watchP50, watchP99,
	}
	// The manual omits these. It states the start-up time and idle memory once, for a whole cluster.
	detailedMetrics = []metric{startEmpty, memoryIdle, memoryAfter, statusPatch, listMetadata}
)

func (m metric) format(value float64) string { return formatNumber(value) + string(m.unit) }

// formatNumber prints three significant digits from 1 to 999, and separates thousands.
func formatNumber(value float64) string {
	switch {
	case value < 9.995:
		return fmt.Sprintf("%.2f", value)
	case value < 99.95:
		return fmt.Sprintf("%.1f", value)
	}
	return formatCount(int(value + 0.5))
}

func formatCount(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", formatCount(n/1000), n%1000)
}

func pods(size int) string { return formatCount(size) + " pods" }

func millis(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// percentile returns the nearest-rank percentile in milliseconds.
func percentile(times []time.Duration, percent int) float64 {
	rank := (len(times)*percent + 99) / 100
	return millis(slices.Sorted(slices.Values(times))[rank-1])
}
