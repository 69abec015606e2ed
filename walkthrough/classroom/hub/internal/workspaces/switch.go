package workspaces

import (
	"errors"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/workspace"
)

// SwitchTo saves the current work, and makes another assignment the current one. It starts no container.
func (w *Workspace) SwitchTo(id int64) error {
	w.life.Lock()
	defer w.life.Unlock()
	return w.switchTo(id)
}

// switchTo needs w.life.
func (w *Workspace) switchTo(id int64) error {
	w.Touch()
	if w.state.Assignment == id {
		return nil
	}
	if err := w.stop(Interrupted); err != nil {
		return err
	}
	return w.setAssignment(id)
}

// setAssignment needs w.life, and no container.
func (w *Workspace) setAssignment(id int64) error {
	err := w.db.Work.SetCurrent(w.student.Pair(id))
	if err == nil {
		w.update(func() {
			w.state.Assignment = id
			w.state.MovedFrom = 0
			w.state.Status = workspace.Status{}
		})
	}
	return err
}

// StartExam is the student's confirmation. The time runs only once their other work is saved.
func (w *Workspace) StartExam(id int64) error {
	w.life.Lock()
	defer w.life.Unlock()
	if p := w.student.Phase(id); p != classdb.Unstarted && p != classdb.Opened {
		return errors.New("this exam is not open")
	}
	if err := w.switchTo(id); err != nil {
		return err
	}
	return w.student.MarkStarted(id)
}
