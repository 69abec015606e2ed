package simulator

import (
	"context"
	"fmt"
	"time"

	"kuberow/controllers/kubelet/simapi"
)

// Programs run at their exact virtual times, but in batches, so that a thousand sleeping loops cost a few steps of
// the kubelet per second.
const (
	batchInterval = 100 * time.Millisecond
	jumpInterval  = 10 * time.Second // during a clock jump, once no pod has changed for quietPeriod
	quietPeriod   = time.Minute

	// jumpLanding is the end of a clock jump that every script runs, so that logs and usage are current afterwards.
	jumpLanding = 30 * time.Second
)

// reportState collects the next report.
type reportState struct {
	wake    func()
	woken   bool
	due     time.Time // as last announced
	changed []*pod
	events  []simapi.Event
	nodes   []string

	lastChange time.Time
	jumpEnd    time.Time
	resuming   bool // the containers that start have reported their events before
}

// OnChange sets the function that requests a call of Report. It must not block.
func (r *Runtime) OnChange(wake func()) { r.kernel.Do(func() { r.reports.wake = wake }) }

// Report runs the programs up to the present, stores what is due, and returns what has happened since the last call.
func (r *Runtime) Report(ctx context.Context) (report simapi.Report) {
	r.serveQueuedCalls()
	r.saveIfDue(ctx)
	r.kernel.Do(func() {
		s := &r.reports
		r.sampleUsage()
		r.syncControlPlane()
		for _, p := range s.changed {
			report.Changed = append(report.Changed, p.spec.UID)
			p.changed = false
			s.lastChange = r.kernel.Now()
		}
		report.Nodes = s.nodes
		s.nodes = nil
		report.Events = s.events
		report.Next = r.nextReport()
		s.changed = nil
		s.events = nil
		s.due = report.Next
		s.woken = false
	})
	return report
}

func (r *Runtime) nextReport() time.Time {
	s := &r.reports
	now := r.kernel.Now()
	next := earliest(r.kernel.Next(), r.storage.due)
	interval := batchInterval
	switch {
	case next.IsZero():
		return next
	case s.jumpEnd.Sub(next) > jumpLanding && now.Sub(s.lastChange) > quietPeriod:
		interval = jumpInterval
	case r.config.Turn != nil:
		interval = time.Second
	}
	return next.Add(interval - 1).Truncate(interval)
}

// checkSchedule requests a report if a program is now due before the announced one.
func (r *Runtime) checkSchedule() {
	r.kernel.Inspect(func() {
		if due := r.reports.due; !earliest(due, r.nextReport()).Equal(due) {
			r.requestReport()
		}
	})
}

func (r *Runtime) requestReport() {
	if s := &r.reports; !s.woken && s.wake != nil {
		s.woken = true
		s.wake()
	}
}

// markChanged has the kubelet sync the pod and resume its resting probes.
func (p *pod) markChanged() {
	p.steady = false
	if !p.changed {
		p.changed = true
		p.runtime.reports.changed = append(p.runtime.reports.changed, p)
		p.runtime.requestReport()
	}
}

func (c *container) event(kind, reason, message string) {
	r := c.pod.runtime
	r.reports.events = append(r.reports.events,
		simapi.Event{Pod: c.pod.spec, Container: c.Name, Type: kind, Reason: reason, Message: message})
	r.requestReport()
}

// Advance runs the programs up to the present. The owner of a clock that stands still calls it after each move, so
// that it does not matter which client looks first.
func (r *Runtime) Advance() { r.kernel.Do(nil) }

// AwaitRequests waits for the responses to the pods' current API requests, which a move of the clock could time out.
func (r *Runtime) AwaitRequests(ctx context.Context) error { return r.kernel.AwaitTimedCalls(ctx) }

// AwaitsAPI reports whether a program waits for the API server, as during a watch. No timer shows when it continues.
func (r *Runtime) AwaitsAPI() (waits bool) {
	r.kernel.Inspect(func() { waits = r.kernel.HasCalls() || len(r.apiCalls) > 0 })
	return waits
}

// Jump announces that the clock is about to be moved forward by d, in several increments. Scripts that would make that
// slow skip a part of it. Jump(0) marks the end; other calls before then have no effect.
func (r *Runtime) Jump(d time.Duration) {
	r.kernel.Do(func() {
		s := &r.reports
		now := r.kernel.Now()
		switch {
		case d == 0 && !s.jumpEnd.IsZero():
			s.jumpEnd = time.Time{}
			r.meter.heldUntil = time.Time{}
			r.kernel.SetJump(time.Time{})
		case d > 0 && !s.jumpEnd.After(now):
			s.jumpEnd = now.Add(d)
			s.lastChange = now
			r.kernel.SetJump(s.jumpEnd.Add(-jumpLanding))
		}
	})
}

func (c *container) skipped(gap time.Duration) {
	if c.running() {
		c.log.note(c.now(), fmt.Sprintf("kuberow: the clock jumped; this script skips %s", gap.Round(time.Second)))
		c.skipsTo = c.now().Add(gap)
		c.pod.runtime.holdUsage(c.skipsTo.Add(jumpLanding))
	}
}
