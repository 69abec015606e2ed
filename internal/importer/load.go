package importer

import (
	"context"
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
)

const (
	// parallelWrites is how many objects can share one commit.
	parallelWrites = 128
	// maxOwnerDepth ends the walk along owner references, which may form a cycle.
	maxOwnerDepth = 8
)

// load writes the spool, and returns the number of objects that it stored.
func (w *writer) load(ctx context.Context, objects *spool) (int, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	entries := w.withoutDuplicates(objects.entries)
	var count atomic.Int64
	write := func(entry *spooled) {
		o, err := objects.read(entry)
		stored := false
		if err == nil {
			stored, err = w.put(ctx, o)
		}
		if err != nil {
			fail(err)
		} else if stored {
			w.report.progress("Writing object %d of %d", count.Add(1), len(entries))
		}
	}
	for n, stage := range stages(entries) {
		workers := parallelWrites
		if n == 0 { // a decoded CRD can take tens of megabytes
			workers = 4
		}
		workqueue.ParallelizeUntil(ctx, workers, len(stage), func(i int) { write(stage[i]) })
	}
	return int(count.Load()), context.Cause(ctx)
}

// withoutDuplicates keeps the last occurrence of each object.
func (w *writer) withoutDuplicates(entries []*spooled) (unique []*spooled) {
	type identity struct {
		kind            schema.GroupKind
		namespace, name string
	}
	seen := map[identity]bool{}
	for _, entry := range slices.Backward(entries) {
		id := identity{entry.gvk.GroupKind(), entry.namespace, entry.name}
		if r := w.registry.ForKind(id.kind); r != nil {
			id.kind = r.Hub.GVK.GroupKind() // Events have two API groups
		}
		if seen[id] {
			w.report.add("Kinds with duplicate objects, of which the last was kept", id.kind.String())
			continue
		}
		seen[id], unique = true, append(unique, entry)
	}
	slices.Reverse(unique)
	return unique
}

// stages groups objects so that each depends only on earlier groups: namespaces and CRDs come first, and owners
// precede their dependents.
func stages(entries []*spooled) [][]*spooled {
	owners := map[types.UID]types.UID{}
	for _, entry := range entries {
		owners[entry.uid] = entry.owner
	}
	all := make([][]*spooled, maxOwnerDepth+1)
	for _, entry := range entries {
		stage := 1
		for uid := entry.owner; uid != "" && stage < maxOwnerDepth; uid = owners[uid] {
			stage++
		}
		if kind := entry.gvk.GroupKind(); kind == namespaceKind || kind == crdKind {
			stage = 0
		}
		all[stage] = append(all[stage], entry)
	}
	return all
}
