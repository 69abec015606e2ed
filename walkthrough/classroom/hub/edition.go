package hub

import (
	"fmt"
	"slices"

	"kuberow/walkthrough/classroom/exercise"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// Saved work records the identity of its exercise, and resumes after any edit that keeps it. Work that d4a9d98 saved
// records only the whole text. The table replaced_text lets it survive such an edit too.

// recordReplacedText remembers the edition that a is about to replace, unless an earlier one is recorded.
func (a *assignment) recordReplacedText(e classdb.Edit, replaced *assignment) error {
	if replaced == nil {
		return nil
	}
	old := replaced.exercise.Edition()
	if old == a.exercise.Edition() || old.Identity == "" {
		return nil
	}
	return e.AddReplacedText(replaced.ID, old.Text, old.Identity)
}

// acceptReplacedText makes a stored assignment accept the work for the recorded text, if only its prose differs.
// It changes a, so it must precede publish.
func (a *assignment) acceptReplacedText(find func(id int64, identity string) (string, error)) (err error) {
	a.earlierText, err = find(a.ID, a.exercise.Edition().Identity)
	if err != nil || a.earlierText == "" {
		return err
	}
	a.grader, err = exercise.WithEarlierText(a.exercise, a.earlierText).Grader()
	return err
}

// replacedBy returns the published assignment that has the name of a, or nil.
func (h *hub) replacedBy(a *assignment) *assignment {
	h.mu.Lock()
	defer h.mu.Unlock()
	i := slices.IndexFunc(h.assignments, a.hasNameOf)
	if i < 0 {
		return nil
	}
	return h.assignments[i]
}

// restartWarning returns what the teacher must know if publishing a makes students start over, or else "".
func (h *hub) restartWarning(a *assignment) string {
	replaced := h.replacedBy(a)
	if replaced == nil || replaced.exercise.Edition().Identity == a.exercise.Edition().Identity {
		return ""
	}
	return fmt.Sprintf("the setup, starter files, steps or checks of %s %s changed; "+
		"students who worked on the replaced version start over when their containers restart", a.Kind, a.Name)
}
