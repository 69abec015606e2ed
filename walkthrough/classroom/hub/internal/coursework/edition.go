package coursework

import (
	"fmt"
	"slices"

	"kuberow/walkthrough/classroom/exercise"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// Saved work records the identity of its exercise, and resumes after any edit that keeps it. Work that d4a9d98 saved
// records only the whole text. The table replaced_text lets it survive such an edit too.

// recordReplacedText remembers the edition that a is about to replace, unless an earlier one is recorded.
func (a *Assignment) recordReplacedText(e classdb.Edit, replaced *Assignment) error {
	if replaced == nil {
		return nil
	}
	old := replaced.Exercise.Edition()
	if old == a.Exercise.Edition() || old.Identity == "" {
		return nil
	}
	return e.AddReplacedText(replaced.ID, old.Text, old.Identity)
}

// acceptReplacedText makes a stored assignment accept the work for the recorded text, if only its prose differs.
// It changes a, so it must precede publish.
func (a *Assignment) acceptReplacedText(find func(id int64, identity string) (string, error)) (err error) {
	a.earlierText, err = find(a.ID, a.Exercise.Edition().Identity)
	if err != nil || a.earlierText == "" {
		return err
	}
	a.Grader, err = exercise.WithEarlierText(a.Exercise, a.earlierText).Grader()
	return err
}

// ReplacedBy returns the published assignment that has the name of a, or nil.
func (c *Course) ReplacedBy(a *Assignment) *Assignment {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.assignments, a.hasNameOf)
	if i < 0 {
		return nil
	}
	return c.assignments[i]
}

// restartWarning returns what the teacher must know if publishing a makes students start over, or else "".
func (c *Course) restartWarning(a *Assignment) string {
	replaced := c.ReplacedBy(a)
	if replaced == nil || replaced.Exercise.Edition().Identity == a.Exercise.Edition().Identity {
		return ""
	}
	return fmt.Sprintf("the setup, starter files, steps or checks of %s %s changed; "+
		"students who worked on the replaced version start over when their containers restart", a.Kind, a.Name)
}
