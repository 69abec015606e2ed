package hub

import (
	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/hub/workspace"
)

func (s *student) pair(assignment int64) classdb.Pair {
	return classdb.Pair{Student: s.ID, Assignment: assignment}
}

// loadRecords replaces the student's copy of their rows. Once the student is published, it needs h.recording.
func (h *hub) loadRecords(s *student) error {
	all, err := h.db.Grades.Records(s.ID)
	if err != nil {
		return err
	}
	extension, err := h.db.Grades.GeneralExtension(s.ID)
	if err != nil {
		return err
	}
	h.update(s, func() {
		s.extension = extension
		clear(s.records)
		for _, r := range all {
			s.records[r.Assignment] = r
		}
	})
	return nil
}

func (h *hub) recordOf(s *student, assignment int64) classdb.Record {
	h.mu.Lock()
	defer h.mu.Unlock()
	return s.record(assignment)
}

// record needs the hub's mutex.
func (s *student) record(assignment int64) classdb.Record {
	r := s.records[assignment]
	r.Student = s.ID
	r.Assignment = assignment
	return s.extension.Cover(r)
}

// changeRecord commits a change before anyone sees it.
func (h *hub) changeRecord(s *student, assignment int64, change func(*classdb.Record)) error {
	return h.editRecord("", s, assignment, func(r classdb.Record) (classdb.Record, error) {
		change(&r)
		return r, nil
	})
}

// recordEdit returns a changed record, or why the change is not allowed.
type recordEdit func(classdb.Record) (classdb.Record, error)

// editRecord names the author of a change to the override.
func (h *hub) editRecord(author string, s *student, assignment int64, edit recordEdit) error {
	h.recording.Lock()
	defer h.recording.Unlock()
	before := h.recordOf(s, assignment)
	after, err := edit(before)
	if err != nil || after == before {
		return err
	}
	if err := h.db.Grades.Put(author, after); err != nil {
		return err
	}
	h.update(s, func() { s.records[assignment] = after })
	return nil
}

// markStarted notes that there will be work to collect. The first call starts an exam's time limit.
func (h *hub) markStarted(s *student, assignment int64) error {
	if !h.isGraded(assignment) {
		return nil
	}
	return h.changeRecord(s, assignment, func(r *classdb.Record) {
		if !r.Started {
			r.StartedAt = h.now()
		}
		r.Started = true
		r.Uncollected = true
	})
}

func (h *hub) extend(s *student, a *assignment, e classdb.Extension) error {
	return h.editRecord("", s, a.ID, func(r classdb.Record) (classdb.Record, error) { return a.Extend(r, e, h.now()) })
}

// gradeForm is a new override, and an extension if the same form changed that too.
type gradeForm struct {
	classdb.OverrideEdit
	Extension *classdb.Extension `json:"extension"`
}

// setOverride stores all of the form or nothing.
func (h *hub) setOverride(s *student, a *assignment, form gradeForm) error {
	return h.editRecord(form.GradedBy, s, a.ID, func(r classdb.Record) (classdb.Record, error) {
		r, err := form.Apply(r)
		if err != nil || form.Extension == nil {
			return r, err
		}
		return a.Extend(r, *form.Extension, h.now())
	})
}

// recordAids stores those that are new.
func (h *hub) recordAids(student, assignment int64, reported ...workspace.Aid) error {
	var aids []classdb.Aid
	for _, aid := range reported[:min(len(reported), workspace.AidsReported)] {
		aids = append(aids, classdb.Aid{Kind: string(aid.Kind), ID: aid.ID})
	}
	return h.db.Grades.AddAids(classdb.Pair{Student: student, Assignment: assignment}, aids)
}
