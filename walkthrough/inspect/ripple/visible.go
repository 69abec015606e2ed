package ripple

// This file decides which rows are drawn. The others are counted as events or intermediate updates.

import (
	"slices"
	"time"
)

// noticeableWait is how long a running pod must wait for readiness to get a line for each of the two states.
const noticeableWait = time.Second

// visible reports for each row whether it is drawn: every outcome, and the cause of every drawn row. The second rule
// is what makes each edge a recorded cause.
func visible(rows []Row) []bool {
	drawn := outcomes(rows)
	markLastingEndpoints(rows, drawn)
	markDirectEndpoints(rows, drawn)
	markLostReadiness(rows, drawn)
	markLastRestarts(rows, drawn)
	causes := map[int64]bool{} // by revision
	for i := range slices.Backward(rows) {
		r := &rows[i]
		// The first row of a transaction represents it.
		drawn[i] = r.Sub == 0 && (causes[r.Revision] || drawn[i] && !r.Event())
		if drawn[i] {
			causes[r.Cause] = true
		}
	}
	return drawn
}

// reaction identifies what one writer did to one object for one cause.
type reaction struct {
	object string
	cause  int64
}

// outcomes marks the rows that are worth a line of their own: creations, deletions, scaling steps, and the last row of
// each reaction. Of a writer's other updates to an object, only the last is an outcome.
func outcomes(rows []Row) []bool {
	lastOfReaction := map[reaction]int{}
	lastUpdate := map[string]int{}
	started := map[reaction]int{} // the first row in which a pod was running but not ready
	for i := range rows {
		r := &rows[i]
		if r.Routine {
			continue
		}
		object := r.object()
		if r.isUpdate() {
			if last, ok := lastUpdate[object]; ok && r.Counts != "" && r.Counts == rows[last].Counts {
				continue // the earlier status already says the same
			}
			lastUpdate[object] = i
		}
		key := reaction{object, r.Cause}
		lastOfReaction[key] = i
		if _, ok := started[key]; !ok && r.state() == notReady {
			started[key] = i
		}
	}
	marked := make([]bool, len(rows))
	for i := range rows {
		marked[i] = rows[i].Version <= 1 || rows[i].Scaled != 0
	}
	for key, i := range lastOfReaction {
		r := &rows[i]
		if !r.isUpdate() || lastUpdate[key.object] == i {
			marked[i] = true
		}
		first, ok := started[key]
		if ok && r.state() != notReady && r.time().Sub(rows[first].time()) >= noticeableWait {
			marked[first] = true
		}
	}
	return marked
}

// markLastingEndpoints marks the first state of each EndpointSlice that lasted a minute. After a node's failure, it
// shows that traffic left the pods long before they were replaced.
func markLastingEndpoints(rows []Row, marked []bool) {
	previous := map[string]int{}
	done := map[string]bool{}
	for i := range rows {
		r := &rows[i]
		if r.Kind != "EndpointSlice" || done[r.Key] {
			continue
		}
		if p, ok := previous[r.Key]; ok && r.time().Sub(rows[p].time()) >= time.Minute {
			marked[p] = true
			done[r.Key] = true
		}
		previous[r.Key] = i
	}
}

// markDirectEndpoints marks each EndpointSlice's last reaction to the command itself. It shows that a Service dropped a
// pod that was relabeled or deleted, even if a replacement soon took its place.
func markDirectEndpoints(rows []Row, marked []bool) {
	done := map[string]bool{}
	for i := range slices.Backward(rows) {
		if r := &rows[i]; r.Kind == "EndpointSlice" && r.Step == 1 && !done[r.Key] {
			marked[i] = true
			done[r.Key] = true
		}
	}
}

// markLostReadiness marks the first time that each pod failed a probe after being ready, and that it was ready.
func markLostReadiness(rows []Row, marked []bool) {
	becameReady := map[string]int{}
	done := map[string]bool{}
	for i := range rows {
		r := &rows[i]
		first, wasReady := becameReady[r.Key]
		if r.Ready && !wasReady {
			becameReady[r.Key] = i
		}
		if wasReady && r.Reason == "probe" && !r.Ready && !done[r.Key] {
			marked[first] = true
			marked[i] = true
			done[r.Key] = true
		}
	}
}

// isUpdate reports whether a row is a plain update, and not a stage in the life of its object.
func (r *Row) isUpdate() bool { return r.Status == "" && r.word() == "changed" }
