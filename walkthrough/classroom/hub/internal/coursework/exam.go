package coursework

import (
	"errors"
	"fmt"
)

// checkExam tries an unpublished exam in a container, unless the published one is the same.
func (c *Course) checkExam(a *Assignment) error {
	old := c.ReplacedBy(a)
	if !a.Exam || old != nil && old.Exam && a.checksum == old.checksum {
		return nil
	}
	if a.Source == nil || !a.Exercise.Traits().SecretAnswers {
		return errors.New("only a lab of your own can be an exam, because students can read the answers of " +
			"lessons, drills and built-in labs")
	}
	work, err := a.WorkFor("Teacher")
	if err == nil {
		err = c.tryExam(work)
	}
	if err != nil {
		return fmt.Errorf("%s cannot be an exam: %w", a.Name, err)
	}
	c.log.Printf("if %s keeps a task of a built-in lab or exam, students can read its answer during the exam: "+
		"it is in every student's kuberow binary", a.Name)
	return nil
}

// setFirstLimit applies --time-limit to an assignment that is becoming an exam. Repeating the command after a crash
// must not undo a change on the teacher's page, which could end the exams that are under way.
func (c *Course) setFirstLimit(a *Assignment, minutes *int64) {
	switch {
	case minutes == nil:
	case !a.Exam:
		a.Minutes = *minutes
	case a.Minutes != *minutes:
		c.log.Printf("--time-limit is ignored for %s, which is already an exam; change its limit on the teacher's page",
			a.Name)
	}
}
