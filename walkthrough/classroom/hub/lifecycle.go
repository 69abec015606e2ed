package hub

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"golang.org/x/time/rate"

	"kuberow/walkthrough/classroom/hub/engine"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/problem"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// A student's newest work is in their container if they have one, and otherwise in the table work.
//
//	start:  create a container, unpack the work, and only then record the container's name
//	save:   copy the work back; every saveInterval while the student types, and for each submission (save.go)
//	stop:   save, forget the name, and only then advance the clock (snapshot.go) and remove the container
//
// Wherever the hub is killed, the next one attaches to the recorded containers and removes the others.

const (
	saveInterval     = 30 * time.Second
	operationTimeout = 2 * time.Minute
)

// operation returns a context that outlives the request and the hub's shutdown, so that no step is left half done.
func operation() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), operationTimeout)
}

// ensure returns the student's container, which it starts if necessary.
func (h *hub) ensure(s *student) (*run, error) {
	s.life.Lock()
	defer s.life.Unlock()
	if from := s.Assignment; h.phaseFor(s, from) != classdb.Opened || h.isNewcomer(s) {
		if err := h.switchTo(s, h.firstAssignment(s)); err != nil {
			return nil, err
		}
		h.update(s, func() { s.movedFrom = from })
	}
	if r, err := h.reattach(s); r != nil || err != nil {
		return r, err
	}
	if err := s.starts.Wait(h.ctx); err != nil {
		return nil, err
	}
	if err := h.markStarted(s, s.Assignment); err != nil {
		return nil, err
	}
	c, err := h.launch(s, h.assignment(s.Assignment))
	if err != nil {
		return nil, err
	}
	if err := h.db.Work.SetContainer(s.ID, c.Name); err != nil {
		h.dispose(c)
		return nil, err
	}
	h.locked(func() {
		s.ActiveAt = time.Now().Unix()
		s.advancedAt = time.Now().Unix()
	})
	return h.adopt(s, c), nil
}

// isNewcomer reports whether the student has yet to do anything. A roster may be older than the first assignment.
func (h *hub) isNewcomer(s *student) (newcomer bool) {
	h.locked(func() { newcomer = s.ActiveAt == 0 })
	return newcomer
}

// launch returns a new container that runs the student's saved work. Its name is not recorded.
func (h *hub) launch(s *student, a *assignment) (*engine.Container, error) {
	h.starting <- struct{}{}
	defer func() { <-h.starting }()
	if h.ctx.Err() != nil {
		return nil, problem.ErrShuttingDown
	}
	if h.student(s.ID) != s {
		return nil, errors.New("you are no longer in this class")
	}
	ctx, cancel := operation()
	defer cancel()
	start := h.pool.Start
	if a.Exam {
		start = h.pool.StartExam
	}
	c, err := start(ctx, s.ID)
	if err != nil && !h.checkEngines() {
		return nil, errNoEngine
	}
	if err != nil {
		h.log.Printf("start a container for %s: %v", h.nameOf(s), err)
		return nil, errNotStarted
	}
	if err := h.begin(ctx, s, a, c); err != nil {
		h.dispose(c)
		return nil, err
	}
	return c, nil
}

// dispose removes a container whose name is not recorded.
func (h *hub) dispose(c *engine.Container) {
	ctx, cancel := operation()
	defer cancel()
	c.Close()
	if err := h.pool.Remove(ctx, c.Name); err != nil {
		h.log.Print(err)
	}
}

// begin restores the student's work in a new container, and starts the assignment.
func (h *hub) begin(ctx context.Context, s *student, a *assignment, c *engine.Container) error {
	home, saved, err := h.db.Work.Home(s.pair(a.ID))
	if saved {
		_, err = c.Call(ctx, http.MethodPut, "/home", home, 0)
	}
	if err != nil {
		return fmt.Errorf("restore the work: %w", err)
	}
	work, err := h.contentOf(a).workFor(s.WorkName)
	if err != nil {
		return err
	}
	return c.Post(ctx, "/start", work)
}

func (h *hub) adopt(s *student, c *engine.Container) *run {
	r := &run{Container: c, assignment: s.Assignment, ending: interrupted}
	r.open = func() bool { return h.phaseFor(s, r.assignment) == classdb.Opened }
	h.update(s, func() {
		s.Container = c.Name
		s.run = r
		s.unsaved = true
		s.warning = ""
	})
	go h.follow(s, r)
	return r
}

// reattach returns the connection to the student's container, or nil if there is none any more. It needs s.life.
// While no engine responds, it fails and keeps the container, which may still hold unsaved work.
func (h *hub) reattach(s *student) (*run, error) {
	if s.Container == "" || s.run != nil && !s.run.lost() {
		return s.run, nil
	}
	var outage bool
	h.locked(func() { outage = h.outage != "" })
	if outage && !h.checkEngines() {
		return nil, errNoEngine
	}
	if s.run != nil { // so that a container cannot keep the engine busy by breaking each connection
		time.Sleep(s.starts.Reserve().Delay())
	}
	ctx, cancel := operation()
	defer cancel()
	c, err := h.pool.Attach(ctx, s.Container)
	if err == nil {
		return h.adopt(s, c), nil
	}
	if !h.checkEngines() {
		return nil, errNoEngine
	}
	if err := h.abandon(s, interrupted, err); err != nil {
		h.log.Print(err)
	}
	return nil, nil
}

// follow copies the container's status and submissions until the connection is lost.
func (h *hub) follow(s *student, r *run) {
	pace := rate.NewLimiter(5, 10)
	submissions := rate.NewLimiter(rate.Every(3*time.Second), 3)
	var recorded []workspace.Aid
	for version, collected := "", ""; pace.Wait(h.ctx) == nil && !r.lost(); {
		status, err := r.Status(h.ctx, version)
		if err != nil {
			continue
		}
		// The page gets a hint or solution only after it is on record.
		if !slices.Equal(status.Aids, recorded) && h.recordAids(s.ID, r.assignment, status.Aids...) != nil {
			continue
		}
		recorded = status.Aids
		h.update(s, func() {
			old := s.status
			if s.run == r && !r.retired.Load() {
				if status.Step > old.Step || status.Passed > old.Passed {
					s.advancedAt = time.Now().Unix()
				}
				s.status = status
				s.unsaved = true
			}
		})
		if status.Submission != collected {
			if submissions.Wait(h.ctx) != nil || !h.receive(s, r) {
				continue // with the old version, so that it is tried again
			}
		}
		version = status.Version
		collected = status.Submission
	}
}

// stop keeps the container if the work cannot be saved. It needs s.life.
func (h *hub) stop(s *student, why ending) error {
	r, err := h.reattach(s)
	if r == nil {
		return err
	}
	ctx, cancel := operation()
	defer cancel()
	snapshot := h.takeSnapshot(ctx, r, snapshotRoute, why)
	r.leaving.Store(true)
	defer func() { r.leaving.Store(s.run != r) }() // a container that stays must accept files again
	// The snapshot is kept even if the save fails: oversized files must not cost the grade.
	if err := errors.Join(h.save(ctx, s, r), h.db.Work.SetSnapshot(s.pair(r.assignment), snapshot)); err != nil {
		return err
	}
	if len(snapshot) > 0 {
		err = h.keepLaterSnapshot(ctx, s, r, why)
	}
	return errors.Join(err, h.discard(s, why))
}

// discard removes the container without saving. It needs s.life.
func (h *hub) discard(s *student, why ending) error {
	name := s.Container
	if name == "" {
		return nil
	}
	err := h.db.Work.ForgetContainer(s.ID)
	h.update(s, func() {
		if s.run != nil {
			s.run.ending = why
			s.run.Close()
		}
		s.Container = ""
		s.run = nil
		s.status = workspace.Status{Progress: s.status.Progress}
	})
	ctx, cancel := operation()
	defer cancel()
	return errors.Join(err, h.pool.Remove(ctx, name))
}

// setAssignment needs s.life, and no container.
func (h *hub) setAssignment(s *student, id int64) error {
	err := h.db.Work.SetCurrent(s.pair(id))
	if err == nil {
		h.update(s, func() {
			s.Assignment = id
			s.movedFrom = 0
			s.status = workspace.Status{}
		})
	}
	return err
}

// switchTo saves the current work first. It needs s.life.
func (h *hub) switchTo(s *student, id int64) error {
	h.touch(s)
	if s.Assignment == id {
		return nil
	}
	if err := h.stop(s, interrupted); err != nil {
		return err
	}
	return h.setAssignment(s, id)
}

// tend collects a student's work, and saves and stops their container, when that is due.
func (h *hub) tend(s *student) {
	var tried time.Time
	var phases []classdb.Phase
	for tick, removed := time.Tick(time.Second), false; !removed; {
		phases = h.announcePhases(s, phases)
		h.collectDue(s)
		s.life.Lock()
		if h.ctx.Err() != nil {
			if err := h.stop(s, interrupted); err != nil {
				h.log.Printf("%s: %v", h.nameOf(s), err)
			}
			s.life.Unlock()
			return
		}
		if r, _ := h.reattach(s); r == nil { // watchEngines reports an outage
			tried = time.Now()
		} else if time.Since(tried) >= min(saveInterval, h.IdleTimeout) && h.maintain(s, r) {
			tried = time.Now()
		}
		s.life.Unlock()
		select {
		case <-tick:
		case <-h.ctx.Done():
		}
		h.locked(func() { removed = s.RemovedAt != 0 })
	}
}

// maintain reports whether there was something to do. Failures are shown to the student and the teacher by save.
func (h *hub) maintain(s *student, r *run) bool {
	var idle, unsaved bool
	h.locked(func() {
		idle = time.Since(time.Unix(s.ActiveAt+1, 0)) > h.IdleTimeout
		unsaved = s.unsaved
	})
	switch {
	case idle:
		_ = h.stop(s, pausedIdle)
	case !r.open():
		_ = h.stop(s, closedAssignment)
	case unsaved:
		ctx, cancel := operation()
		defer cancel()
		_ = h.save(ctx, s, r)
	default:
		return false
	}
	return true
}
