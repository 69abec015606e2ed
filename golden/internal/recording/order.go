package recording

import (
	"fmt"
	"slices"
	"strings"
)

// pairRuns finds each request's counterparts in the other runs. The requests that it returns have only samples.
func pairRuns(runs []*result) (merged []*request) {
	for run, result := range runs {
		rest := slices.Clone(result.requests)
		exact := func(r *request) string { return r.content() + r.status }
		for pass, identify := range []func(*request) string{exact, (*request).content, (*request).title, (*request).class} {
			key := func(r *request) string { return fmt.Sprint(r.background, identify(r)) }
			waiting := map[string][]*request{}
			for _, r := range merged {
				if r.samples[run] == nil {
					k := key(r.present()[0])
					waiting[k] = append(waiting[k], r)
				}
			}
			rest = slices.DeleteFunc(rest, func(r *request) bool {
				k := key(r)
				// Two different reads that each come and go are not one read that varies.
				if len(waiting[k]) == 0 || pass > 1 && !r.isWrite() && recurs(r, runs) {
					return false
				}
				waiting[k][0].samples[run] = r
				waiting[k] = waiting[k][1:]
				return true
			})
		}
		for _, r := range rest {
			samples := make([]*request, len(runs))
			samples[run] = r
			merged = append(merged, &request{samples: samples})
		}
	}
	return merged
}

// recurs reports whether a read that an event may have prompted is in more than one run.
func recurs(r *request, runs []*result) bool {
	same := func(other *request) bool { return other != r && other.head.text == r.head.text }
	inRun := func(run *result) bool { return slices.ContainsFunc(run.requests, same) }
	return r.head.optional && slices.ContainsFunc(runs, inRun)
}

// arrange returns the reads, the writes, and the writes of background commands. Only writes have an order.
// Requests that may come in any order are sorted, so that an update does not move them.
func arrange(merged []*request) (arranged []*request) {
	var reads, writes, background []*request
	for _, r := range merged {
		switch first := r.present()[0]; {
		case first.background:
			background = append(background, r)
		case !first.isWrite():
			reads = append(reads, r)
		case r.samples[0] == nil:
			writes = slices.Insert(writes, positionOf(r, writes), r)
		default:
			writes = append(writes, r)
		}
	}
	for _, group := range slices.Concat([][]*request{reads}, groupWrites(writes), [][]*request{background}) {
		slices.SortStableFunc(group, func(a, b *request) int { return strings.Compare(a.sortKey(), b.sortKey()) })
		if len(group) > 0 {
			group[0].barrier = true
		}
		arranged = append(arranged, group...)
	}
	return arranged
}

// sortKey puts requests with random names last, in the order in which they were sent. Their patterns could otherwise
// claim a request with a constant name.
func (r *request) sortKey() string {
	keys := each(r.present(), func(s *request) string { return s.title() + " " + s.head.text })
	if len(slices.Compact(keys)) > 1 {
		return "~"
	}
	return keys[0]
}

// positionOf places a write that the first run lacked.
func positionOf(r *request, writes []*request) int {
	if i := slices.IndexFunc(writes, func(w *request) bool { return !precedes(w, r) }); i >= 0 {
		return i
	}
	return len(writes)
}

// precedes reports whether a ended before b began in every run that has both.
func precedes(a, b *request) bool {
	for run, first := range a.samples {
		if second := b.samples[run]; first != nil && second != nil && second.exchange.Began.Before(first.exchange.Ended) {
			return false
		}
	}
	return true
}

// awaits reports whether every run read the object of one write before it began the next.
func awaits(a, b *request) bool {
	for run, first := range a.samples {
		second := b.samples[run]
		if first == nil || second == nil || first.exchange.awaited.IsZero() || second.exchange.Began.Before(first.exchange.awaited) {
			return false
		}
	}
	return true
}

// groupWrites splits writes where every run finished the earlier ones before it began the later ones. Adjacent writes
// of one class stay together unless they repeat an object or have a wait between them, because clients often send those
// concurrently or in a map's order, which a few runs may not show.
func groupWrites(writes []*request) (groups [][]*request) {
	start := 0
	overlap := 0 // the last write that one of those so far does not precede
	objects := map[target]bool{}
	for i, w := range writes {
		sample := w.present()[0]
		o := sample.exchange.object()
		if i > overlap && (objects[o] || sample.class() != writes[i-1].present()[0].class() || awaits(writes[i-1], w)) {
			groups = append(groups, writes[start:i])
			start = i
			clear(objects)
		}
		objects[o] = true
		for j := max(i, overlap) + 1; j < len(writes); j++ {
			if !precedes(w, writes[j]) {
				overlap = j
			}
		}
	}
	return append(groups, writes[start:])
}
