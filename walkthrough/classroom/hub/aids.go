package hub

import (
	"slices"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/classroom/hub/workspace"
)

// maxAids bounds the rows that a container can cause, per assignment and kind.
const maxAids = 1000

// aids counts what helped a student with an assignment, in all attempts.
type aids struct {
	Hints     int `json:"hints"`
	Solutions int `json:"solutions"`
	Restarts  int `json:"restarts"`
}

// recordAids stores those that are new.
func (h *hub) recordAids(student, assignment int64, reported ...workspace.Aid) error {
	kinds := []workspace.AidKind{workspace.Hint, workspace.Solution, workspace.Restart}
	return transact(h.db, func(tx *sqlx.Tx) error {
		for _, aid := range reported[:min(len(reported), workspace.AidsReported)] {
			if !slices.Contains(kinds, aid.Kind) {
				continue
			}
			_, err := tx.Exec(`INSERT OR IGNORE INTO aid SELECT ?1, ?2, ?3, ?4, ?5
				WHERE (SELECT count(*) FROM aid WHERE student = ?1 AND assignment = ?2 AND kind = ?3) < ?6`,
				student, assignment, aid.Kind, aid.ID[:min(len(aid.ID), 32)], h.now(), maxAids)
			if err != nil {
				return err
			}
		}
		return nil
	})
}

func (h *hub) countAids(where string, args ...any) (map[pair]aids, error) {
	var rows []struct {
		pair
		aids
	}
	err := h.db.Select(&rows, `SELECT student, assignment, sum(kind = 'hint') AS hints,
		sum(kind = 'solution') AS solutions, sum(kind = 'restart') AS restarts
		FROM aid WHERE `+where+` GROUP BY student, assignment`, args...)
	counts := map[pair]aids{}
	for _, r := range rows {
		counts[r.pair] = r.aids
	}
	return counts, err
}
