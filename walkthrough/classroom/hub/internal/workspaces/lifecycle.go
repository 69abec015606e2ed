package workspaces

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"kuberow/walkthrough/classroom/hub/engine"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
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

const operationTimeout = 2 * time.Minute

// operation returns a context that outlives the request and the hub's shutdown, so that no step is left half done.
func operation() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), operationTimeout)
}

// Ensure returns the student's container, which it starts if necessary.
func (w *Workspace) Ensure() (*Run, error) {
	w.life.Lock()
	defer w.life.Unlock()
	isNewcomer := w.State().ActiveAt == 0 // a roster may be older than the first assignment
	if from := w.state.Assignment; w.student.Phase(from) != classdb.Opened || isNewcomer {
		if err := w.switchTo(w.student.FirstAssignment()); err != nil {
			return nil, err
		}
		w.update(func() { w.state.MovedFrom = from })
	}
	if r, err := w.reattach(); r != nil || err != nil {
		return r, err
	}
	if err := w.starts.Wait(w.host.ctx); err != nil {
		return nil, err
	}
	if err := w.student.MarkStarted(w.state.Assignment); err != nil {
		return nil, err
	}
	c, err := w.launch(w.course.Get(w.state.Assignment))
	if err != nil {
		return nil, err
	}
	if err := w.db.Work.SetContainer(w.student.ID, c.Name); err != nil {
		w.engines.dispose(c)
		return nil, err
	}
	w.locked(func() {
		w.state.ActiveAt = time.Now().Unix()
		w.state.AdvancedAt = time.Now().Unix()
	})
	return w.adopt(c), nil
}

// launch returns a new container that runs the student's saved work. Its name is not recorded.
func (w *Workspace) launch(a *coursework.Assignment) (*engine.Container, error) {
	w.host.starting <- struct{}{}
	defer func() { <-w.host.starting }()
	if w.host.ctx.Err() != nil {
		return nil, problem.ErrShuttingDown
	}
	if w.isRemoved() {
		return nil, errors.New("you are no longer in this class")
	}
	ctx, cancel := operation()
	defer cancel()
	c, err := w.engines.start(ctx, a, w.student.ID)
	if err != nil && !w.engines.check() {
		return nil, ErrNoEngine
	}
	if err != nil {
		w.log.Printf("start a container for %s: %v", w.student.Name(), err)
		return nil, ErrNotStarted
	}
	if err := w.begin(ctx, a, c); err != nil {
		w.engines.dispose(c)
		return nil, err
	}
	return c, nil
}

// begin restores the student's work in a new container, and starts the assignment.
func (w *Workspace) begin(ctx context.Context, a *coursework.Assignment, c *engine.Container) error {
	home, saved, err := w.db.Work.Home(w.student.Pair(a.ID))
	if saved {
		_, err = c.Call(ctx, http.MethodPut, "/home", home, 0)
	}
	if err != nil {
		return fmt.Errorf("restore the work: %w", err)
	}
	work, err := w.course.ContentOf(a).WorkFor(w.workName)
	if err != nil {
		return err
	}
	return c.Post(ctx, "/start", work)
}

func (w *Workspace) adopt(c *engine.Container) *Run {
	r := &Run{Container: c, Assignment: w.state.Assignment}
	r.ending.Store(int32(Interrupted))
	r.checkOpen = func() error { return w.checkOpen(r.Assignment) }
	w.update(func() {
		w.state.Container = c.Name
		w.state.Run = r
		w.unsaved = true
		w.state.Warning = ""
	})
	go w.follow(r)
	return r
}

// reattach returns the connection to the student's container, or nil if there is none any more. It needs w.life.
// While no engine responds, it fails and keeps the container, which may still hold unsaved work.
func (w *Workspace) reattach() (*Run, error) {
	if w.state.Container == "" || w.state.Run != nil && !w.state.Run.lost() {
		return w.state.Run, nil
	}
	if w.engines.Outage() != "" && !w.engines.check() {
		return nil, ErrNoEngine
	}
	if w.state.Run != nil { // so that a container cannot keep the engine busy by breaking each connection
		time.Sleep(w.starts.Reserve().Delay())
	}
	ctx, cancel := operation()
	defer cancel()
	c, err := w.engines.pool.Attach(ctx, w.state.Container)
	if err == nil {
		return w.adopt(c), nil
	}
	if !w.engines.check() {
		return nil, ErrNoEngine
	}
	if err := w.abandon(Interrupted, err); err != nil {
		w.log.Print(err)
	}
	return nil, nil
}

// stop keeps the container if the work cannot be saved. It needs w.life.
func (w *Workspace) stop(why Ending) error {
	r, err := w.reattach()
	if r == nil {
		return err
	}
	ctx, cancel := operation()
	defer cancel()
	snapshot := w.takeSnapshot(ctx, r, snapshotRoute, why)
	r.leaving.Store(true)
	defer func() { r.leaving.Store(w.state.Run != r) }() // a container that stays must accept files again
	// The snapshot is kept even if the save fails: oversized files must not cost the grade.
	if err := errors.Join(w.save(ctx, r), w.db.Work.SetSnapshot(w.student.Pair(r.Assignment), snapshot)); err != nil {
		return err
	}
	if len(snapshot) > 0 {
		err = w.keepLaterSnapshot(ctx, r, why)
	}
	return errors.Join(err, w.discard(why))
}

// discard removes the container without saving. It needs w.life.
func (w *Workspace) discard(why Ending) error {
	name := w.state.Container
	if name == "" {
		return nil
	}
	err := w.db.Work.ForgetContainer(w.student.ID)
	w.update(func() {
		if w.state.Run != nil {
			w.state.Run.ending.Store(int32(why))
			w.state.Run.Close()
		}
		w.state.Container = ""
		w.state.Run = nil
		w.state.Status = workspace.Status{Progress: w.state.Status.Progress}
	})
	ctx, cancel := operation()
	defer cancel()
	return errors.Join(err, w.engines.pool.Remove(ctx, name))
}
