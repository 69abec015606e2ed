package classdb

// Correction is a row of the table assignment_correction.
type Correction struct {
	Assignment int64 `json:"assignment"`
	At         int64 `json:"at"`
	Uploaded   bool  `json:"uploaded"`
	Changed    *int  `json:"changed"` // nil while the submissions are graded again
}

// BeginCorrection leaves each score as it is until the grader replaces it.
func (e Edit) BeginCorrection(assignment int64, uploaded bool) error {
	_, err := e.tx.Exec(`INSERT INTO assignment_correction (assignment, at, uploaded) VALUES (?, ?, ?)`,
		assignment, e.now, uploaded)
	if err == nil {
		_, err = e.tx.Exec(`UPDATE submission SET result = NULL WHERE assignment = ?`, assignment)
	}
	return err
}

// FinishCorrections returns, once, those whose submissions have all been graded again.
func (all Assignments) FinishCorrections() ([]Correction, error) {
	var finished []Correction
	err := all.db.Select(&finished, `UPDATE assignment_correction AS c
		SET changed = (SELECT count(DISTINCT student) FROM score_change WHERE correction = c.id)
		WHERE changed IS NULL AND NOT EXISTS (
			SELECT 1 FROM submission WHERE assignment = c.assignment AND result IS NULL AND points IS NOT NULL)
		RETURNING assignment, at, uploaded, changed`)
	return finished, err
}

// LastCorrections returns at most one for each assignment.
func (all Assignments) LastCorrections() ([]Correction, error) {
	last := []Correction{}
	err := all.db.Select(&last, `SELECT assignment, at, uploaded, changed FROM assignment_correction
		WHERE id IN (SELECT max(id) FROM assignment_correction GROUP BY assignment)`)
	return last, err
}
