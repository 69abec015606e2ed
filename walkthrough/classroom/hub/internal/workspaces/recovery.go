package workspaces

import "errors"

// abandon gives up a container whose work cannot be saved, and records that. It needs w.life.
func (w *Workspace) abandon(why Ending, reason error) error {
	w.log.Printf("%s continues from the last save: %v", w.student.Name(), reason)
	err := w.db.Work.LoseContainer(w.student.Pair(w.state.Assignment))
	return errors.Join(err, w.discard(why))
}

// saveOrAbandon removes the student's container even if its work cannot be saved. It needs w.life.
func (w *Workspace) saveOrAbandon(why Ending) error {
	if err := w.saveAttached(); err != nil {
		return w.abandon(why, err)
	}
	return w.discard(why)
}

// saveAttached makes a container's last save. It does not wait for a new connection. It needs w.life.
func (w *Workspace) saveAttached() error {
	switch {
	case w.state.Run != nil:
		w.state.Run.leaving.Store(true)
		err := w.save(w.host.ctx, w.state.Run)
		w.state.Run.leaving.Store(err == nil)
		return err
	case w.state.Container != "":
		return errors.New("the hub is not connected to the container")
	}
	return nil
}

// Remove ends the workspace of a student who leaves the class. Their saved work is kept.
func (w *Workspace) Remove() error {
	w.update(func() { w.removed = true })
	defer w.seize()()
	return w.saveOrAbandon(RemovedStudent)
}

func (w *Workspace) isRemoved() (removed bool) {
	w.locked(func() { removed = w.removed })
	return removed
}
