package classdb

import "github.com/jmoiron/sqlx"

// maxAids bounds the rows that a container can cause, per assignment and kind.
const maxAids = 1000

// Aid is a hint, a solution or a restart. A container reports each many times, with the same ID.
type Aid struct{ Kind, ID string }

// Aids counts what helped a student with an assignment, in all attempts.
type Aids struct {
	Hints     int `json:"hints"`
	Solutions int `json:"solutions"`
	Restarts  int `json:"restarts"`
}

// AddAids stores those that are new, and of a known kind.
func (g Grades) AddAids(p Pair, aids []Aid) error {
	return transact(g.db, func(tx *sqlx.Tx) error {
		for _, aid := range aids {
			_, err := tx.Exec(`INSERT OR IGNORE INTO aid SELECT ?1, ?2, ?3, ?4, ?5
				WHERE ?3 IN ('hint', 'solution', 'restart')
				AND (SELECT count(*) FROM aid WHERE student = ?1 AND assignment = ?2 AND kind = ?3) < ?6`,
				p.Student, p.Assignment, aid.Kind, aid.ID[:min(len(aid.ID), 32)], g.now(), maxAids)
			if err != nil {
				return err
			}
		}
		return nil
	})
}

func countAids(db *sqlx.DB, where string, args ...any) (map[Pair]Aids, error) {
	var rows []struct {
		Pair
		Aids
	}
	err := db.Select(&rows, `SELECT student, assignment, sum(kind = 'hint') AS hints,
		sum(kind = 'solution') AS solutions, sum(kind = 'restart') AS restarts
		FROM aid WHERE `+where+` GROUP BY student, assignment`, args...)
	counts := map[Pair]Aids{}
	for _, r := range rows {
		counts[r.Pair] = r.Aids
	}
	return counts, err
}
