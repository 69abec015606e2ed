package optest

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"

	"kuberow/api/traffic"
)

// heartbeat is an SQL condition for rows of kv that change all the time without meaning anything: events, leases, and
// the ConfigMaps and Endpoints that older operators use for leader election.
const heartbeat = `(kv.key GLOB '/registry/events/*' OR kv.key GLOB '/registry/leases/*'
	OR instr(coalesce(kv.value, ''), '"control-plane.alpha.kubernetes.io/leader"'))`

// changeLog follows the revisions of a run's cluster.
type changeLog struct {
	observed, lastChange int64 // revisions
	unsettled            bool  // the built-in controllers may have work left
}

// observe reports what has happened since the last tick.
func (r *run) observe(ctx context.Context) (o observation, err error) {
	if o.changed, o.wrote, err = r.changed(ctx); err != nil {
		return o, err
	}
	if o.changed || r.unsettled {
		short, cancel := context.WithTimeout(ctx, tick)
		r.unsettled = r.cluster.Settled(short, r.observed) != nil
		o.changed = true
		cancel()
		deleting, err := r.namespaceDeletionDue(ctx)
		if err != nil {
			return o, err
		}
		r.unsettled = r.unsettled || deleting
	}
	r.mu.Lock()
	o.active = r.active || r.watches.relisting(time.Now()) || r.fillingCaches()
	o.holding = r.holding != ""
	o.lacksWatch = r.watches.lacks(r.lastingWatches)
	o.missing = r.holding == traffic.Drop
	o.dropDue = r.dropDue && len(r.cleanups) == 0 // the watches are to miss the cleanup
	o.hot = r.hot != ""
	serving := r.serving > 0
	started := len(r.seen) > 0
	o.input = r.input
	r.input = false
	r.active = false
	r.now = time.Time{}.Add(r.elapsed)
	r.mu.Unlock()
	r.up = started && (r.up || r.servesWebhooks() && r.ready(ctx))
	o.up = r.up
	o.busy = serving || runnable(r.operator.pid) || r.scriptRunning() && runnable(r.script.pid)
	o.exited = r.operator.exited()
	return o, nil
}

// namespaceDeletionDue reports whether a deleted namespace still waits for its controller, which starts after a delay
// that can exceed --idle. The time limit covers a controller that was stopped.
func (r *run) namespaceDeletionDue(ctx context.Context) (due bool, err error) {
	const limit = 30 * time.Second
	err = r.cluster.Database().QueryRowContext(ctx, `SELECT EXISTS (SELECT *
		FROM live CROSS JOIN kv USING (id) CROSS JOIN request ON request.id = kv.request_id
		WHERE live.key GLOB '/registry/namespaces/*' AND request.at > ?
			AND kv.value ->> '$.metadata.deletionTimestamp' IS NOT NULL
			AND kv.value -> '$.status.conditions' IS NULL)`, time.Now().Add(-limit).UnixNano()).Scan(&due)
	return due, err
}

// changed reports whether an object has changed since the last call, and whether the operator changed one.
func (r *run) changed(ctx context.Context) (changed, byOperator bool, err error) {
	since := r.observed
	if r.observed = r.cluster.Store().Revision(); r.observed == since {
		return false, false, nil
	}
	var changes, byOthers int
	err = r.cluster.Database().QueryRowContext(ctx, `SELECT count(*), count(nullif(user, ?))
		FROM kv JOIN request ON request.id = request_id
		WHERE mod_revision > ? AND mod_revision <= ? AND NOT `+heartbeat,
		r.user, since, r.observed).Scan(&changes, &byOthers)
	if byOthers > 0 { // the operator has a reason to write again
		r.mu.Lock()
		r.loops.restart()
		r.mu.Unlock()
	}
	if changes > 0 {
		r.lastChange = r.observed
	}
	return changes > 0, changes > byOthers, err
}

// runnable reports whether a thread of a process or its descendants is running, or waiting for a CPU or a disk.
func runnable(pid int) bool {
	if runtime.GOOS != "linux" {
		return false
	}
	dir := fmt.Sprintf("/proc/%d/task/", pid)
	threads, _ := os.ReadDir(dir) // empty if it has exited
	for _, thread := range threads {
		stat, _ := os.ReadFile(dir + thread.Name() + "/stat")
		state := stat[bytes.LastIndexByte(stat, ')')+1:] // it follows the program's name
		if bytes.HasPrefix(state, []byte(" R")) || bytes.HasPrefix(state, []byte(" D")) {
			return true
		}
		children, _ := os.ReadFile(dir + thread.Name() + "/children")
		for child := range strings.FieldsSeq(string(children)) {
			if pid, _ := strconv.Atoi(child); runnable(pid) {
				return true
			}
		}
	}
	return false
}
