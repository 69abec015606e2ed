package importer

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
)

const (
	// parallelWrites is how many objects can share one commit.
	parallelWrites = 512
	// parallelDefinitions is lower, because a decoded CRD can take tens of megabytes.
	parallelDefinitions = 4
	// Objects over largeObjectBytes are written one at a time, because decoding can multiply their size by 100.
	largeObjectBytes = 64 << 10
	// maxOwnerDepth ends the walk along owner references, which may form a cycle.
	maxOwnerDepth = 8
)

// load writes the spool to an empty store, and returns the number of objects that it stored.
func (w *writer) load(ctx context.Context, objects *spool) (int, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	w.loading = true
	w.exported = map[schema.GroupKind]string{}
	for _, entry := range objects.entries {
		w.exported[entry.gvk.GroupKind()] = entry.gvk.Version
	}
	if w.options.Source == nil {
		w.uidRepair = w.replaceUIDs(objects.entries)
	}
	var count atomic.Int64
	var large sync.Mutex
	write := func(entries []*spooled, workers int) {
		workqueue.ParallelizeUntil(ctx, workers, len(entries), func(i int) {
			if entries[i].length > largeObjectBytes && entries[i].gvk.GroupKind() != crdKind {
				large.Lock()
				defer large.Unlock()
			}
			o, err := objects.read(entries[i])
			stored := false
			if err == nil {
				stored, err = w.put(ctx, o)
			}
			if err != nil {
				fail(err)
			} else if stored {
				w.report.progress("Writing object %d of %d", count.Add(1), len(objects.entries))
			}
		})
	}
	prerequisites, others := splitPrerequisites(objects.entries)
	prerequisites, _ = w.selected(prerequisites)
	write(w.withoutDuplicates(prerequisites), parallelDefinitions)
	others, names := w.selected(others) // which needs the CRDs
	for _, r := range w.registry.All() {
		names = append(names, namesOf(r)...)
	}
	if err := w.options.Filter.check(names); err != nil && w.options.Source == nil {
		fail(err)
	}
	if err := w.ensureDefinitions(ctx, others); err != nil {
		fail(err)
	}
	for _, stage := range ownersFirst(w.withoutDuplicates(others)) {
		write(stage, parallelWrites)
	}
	return int(count.Load()), context.Cause(ctx)
}

// splitPrerequisites separates namespaces and CRDs from the objects that need them.
func splitPrerequisites(entries []*spooled) (prerequisites, others []*spooled) {
	for _, entry := range entries {
		if kind := entry.gvk.GroupKind(); kind == namespaceKind || kind == crdKind {
			prerequisites = append(prerequisites, entry)
		} else {
			others = append(others, entry)
		}
	}
	return prerequisites, others
}

// withoutDuplicates keeps the last occurrence of each object, preferably one that was not converted.
func (w *writer) withoutDuplicates(entries []*spooled) (unique []*spooled) {
	seen := map[objectName]bool{}
	converted := func(entry *spooled) int { return min(1, len(entry.formerVersion)) }
	slices.SortStableFunc(entries, func(a, b *spooled) int { return converted(b) - converted(a) })
	for _, entry := range slices.Backward(entries) {
		id := nameOf(&entry.object)
		if r := w.registry.ForKind(id.kind); r != nil {
			id.kind = r.Hub.GVK.GroupKind() // Events have two API groups
			id.namespace = namespaceIn(r, id.namespace)
		}
		if seen[id] {
			w.report.add("Kinds with duplicate objects, of which the last was kept", id.kind.String())
			continue
		}
		seen[id] = true
		unique = append(unique, entry)
	}
	slices.Reverse(unique)
	return unique
}

// ownersFirst groups objects so that each owner is in an earlier group than its dependents.
func ownersFirst(entries []*spooled) [][]*spooled {
	owners := map[types.UID]types.UID{}
	for _, entry := range entries {
		owners[entry.uid] = uidOf(entry.owner)
	}
	all := make([][]*spooled, maxOwnerDepth+1)
	for _, entry := range entries {
		stage := 0
		for uid := uidOf(entry.owner); uid != "" && stage < maxOwnerDepth; uid = owners[uid] {
			stage++
		}
		all[stage] = append(all[stage], entry)
	}
	return all
}
