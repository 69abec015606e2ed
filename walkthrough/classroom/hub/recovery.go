package hub

import (
	"errors"
	"net/http"
	"time"

	"kuberow/walkthrough/classroom/hub/internal/problem"
)

const engineCheckInterval = 3 * time.Second

// A student's page keeps trying after these, because an exam's time may be running.
var (
	errNoEngine   = problem.New(http.StatusServiceUnavailable, "the container engine is unreachable")
	errNotStarted = errors.New("the container could not be started; the teacher's terminal shows why")
)

// abandon gives up a container whose work cannot be saved, and records that. It needs s.life.
func (h *hub) abandon(s *student, why ending, reason error) error {
	h.log.Printf("%s continues from the last save: %v", h.nameOf(s), reason)
	err := h.db.Work.LoseContainer(s.pair(s.Assignment))
	return errors.Join(err, h.discard(s, why))
}

// saveOrAbandon removes the student's container even if its work cannot be saved. It needs s.life.
func (h *hub) saveOrAbandon(s *student, why ending) error {
	if err := h.saveAttached(s); err != nil {
		return h.abandon(s, why, err)
	}
	return h.discard(s, why)
}

// saveAttached makes a container's last save. It does not wait for a new connection. It needs s.life.
func (h *hub) saveAttached(s *student) error {
	switch {
	case s.run != nil:
		s.run.leaving.Store(true)
		err := h.save(h.ctx, s, s.run)
		s.run.leaving.Store(err == nil)
		return err
	case s.Container != "":
		return errors.New("the hub is not connected to the container")
	}
	return nil
}

// watchEngines keeps h.outage current until the hub shuts down.
func (h *hub) watchEngines() {
	for tick := time.Tick(engineCheckInterval); ; {
		select {
		case <-tick:
			h.checkEngines()
		case <-h.ctx.Done():
			return
		}
	}
}

// checkEngines reports whether any engine responds.
func (h *hub) checkEngines() (usable bool) {
	ctx, cancel := operation()
	defer cancel()
	usable, err := h.pool.Ping(ctx)
	var before, now string
	if err != nil {
		now = err.Error()
	}
	h.locked(func() {
		before = h.outage
		h.outage = now
	})
	switch now {
	case before:
	case "":
		h.log.Print("the container engine is reachable again")
	default:
		h.log.Print(now)
	}
	return usable
}
