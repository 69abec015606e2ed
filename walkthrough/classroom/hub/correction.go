package hub

import (
	"fmt"

	"github.com/jmoiron/sqlx"
)

// correction is a row of the table assignment_correction.
type correction struct {
	Assignment int64 `json:"assignment"`
	At         int64 `json:"at"`
	Uploaded   bool  `json:"uploaded"`
	Changed    *int  `json:"changed"` // nil while the submissions are graded again
}

// beginCorrection leaves each score as it is until the grader replaces it.
func (h *hub) beginCorrection(tx *sqlx.Tx, assignment int64, uploaded bool) error {
	_, err := tx.Exec(`INSERT INTO assignment_correction (assignment, at, uploaded) VALUES (?, ?, ?)`,
		assignment, h.now(), uploaded)
	if err == nil {
		_, err = tx.Exec(`UPDATE submission SET result = NULL WHERE assignment = ?`, assignment)
	}
	return err
}

// finishCorrections reports those whose submissions have all been graded again.
func (h *hub) finishCorrections() error {
	var finished []correction
	err := h.db.Select(&finished, `UPDATE assignment_correction AS c
		SET changed = (SELECT count(DISTINCT student) FROM score_change WHERE correction = c.id)
		WHERE changed IS NULL AND NOT EXISTS (
			SELECT 1 FROM submission WHERE assignment = c.assignment AND result IS NULL AND points IS NOT NULL)
		RETURNING assignment, at, uploaded, changed`)
	for _, c := range finished {
		scores := fmt.Sprint(*c.Changed, " scores")
		if *c.Changed == 1 {
			scores = "1 score"
		}
		h.log.Printf("replacing %s changed %s", h.assignment(c.Assignment).Name, scores)
	}
	return err
}

// lastCorrections returns at most one for each assignment.
func (h *hub) lastCorrections() ([]correction, error) {
	all := []correction{}
	err := h.db.Select(&all, `SELECT assignment, at, uploaded, changed FROM assignment_correction
		WHERE id IN (SELECT max(id) FROM assignment_correction GROUP BY assignment)`)
	return all, err
}
