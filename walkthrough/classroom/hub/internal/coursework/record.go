package coursework

import "kuberow/walkthrough/classroom/hub/internal/classdb"

// loadRecords replaces the student's copy of their rows. It needs the course's recording lock.
func (s *Student) loadRecords() error {
	all, err := s.course.db.Grades.Records(s.ID)
	if err != nil {
		return err
	}
	extension, err := s.course.db.Grades.GeneralExtension(s.ID)
	if err != nil {
		return err
	}
	s.update(func() {
		s.extension = extension
		clear(s.records)
		for _, r := range all {
			s.records[r.Assignment] = r
		}
	})
	return nil
}

// Record returns the student's record for an assignment, with their general extension.
func (s *Student) Record(id int64) classdb.Record {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.records[id]
	r.Student = s.ID
	r.Assignment = id
	return s.extension.Cover(r)
}

// recordEdit returns a changed record, or why the change is not allowed.
type recordEdit func(classdb.Record) (classdb.Record, error)

// editRecord commits a change before anyone sees it. author is who changes the override.
func (s *Student) editRecord(author string, id int64, edit recordEdit) error {
	s.course.recording.Lock()
	defer s.course.recording.Unlock()
	before := s.Record(id)
	after, err := edit(before)
	if err != nil || after == before {
		return err
	}
	if err := s.course.db.Grades.Put(author, after); err != nil {
		return err
	}
	s.update(func() { s.records[id] = after })
	return nil
}

// MarkStarted notes that there will be work to collect. The first call starts an exam's time limit.
func (s *Student) MarkStarted(id int64) error {
	if !s.course.IsGraded(id) {
		return nil
	}
	return s.editRecord("", id, func(r classdb.Record) (classdb.Record, error) {
		if !r.Started {
			r.StartedAt = s.course.now()
		}
		r.Started = true
		r.Uncollected = true
		return r, nil
	})
}

// MarkCollected notes that the student's work is stored as submissions.
func (s *Student) MarkCollected(id int64) error {
	return s.editRecord("", id, func(r classdb.Record) (classdb.Record, error) {
		r.Uncollected = false
		r.CollectedAt = s.course.now()
		return r, nil
	})
}

// GradeForm is a new override, and an extension if the same form changed that too.
type GradeForm struct {
	classdb.OverrideEdit
	Extension *classdb.Extension `json:"extension"`
}

// SetOverride stores all of the form or nothing.
func (s *Student) SetOverride(a *Assignment, form GradeForm) error {
	return s.editRecord(form.GradedBy, a.ID, func(r classdb.Record) (classdb.Record, error) {
		r, err := form.Apply(r)
		if err != nil || form.Extension == nil {
			return r, err
		}
		return a.Extend(r, *form.Extension, s.course.now())
	})
}
