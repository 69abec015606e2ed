package classdb

import (
	"fmt"

	"github.com/jmoiron/sqlx"
)

// The values of Recovery.SavedAt that are no times.
const (
	neverSaved      = 0
	unknownSaveTime = -1
)

// Recovery is a row of the table work_recovery.
type Recovery struct {
	Pair
	At      int64 `json:"at"`
	SavedAt int64 `json:"savedAt" db:"saved_at"`
	Times   int   `json:"times"`
	Backup  bool  `json:"backup"` // the class was restored, and the container was not lost
}

// LoseContainer records that the work returns to its last save, and forgets the container's name, so that the next
// hub does not count it again.
func (w Work) LoseContainer(p Pair) error {
	return transact(w.db, func(tx *sqlx.Tx) error { return returnToSave(tx, p, w.now(), false) })
}

func returnToSave(tx *sqlx.Tx, p Pair, now int64, backup bool) error {
	_, err := tx.Exec(`INSERT INTO work_recovery VALUES (?1, ?2, ?3, coalesce((
			SELECT coalesce(saved_at, ?4) FROM work LEFT JOIN work_time USING (student, assignment)
			WHERE student = ?1 AND assignment = ?2), ?5), 1)
		ON CONFLICT DO UPDATE SET at = excluded.at, saved_at = excluded.saved_at, times = times + 1;
		INSERT INTO backup_recovery
		SELECT student, assignment, times FROM work_recovery WHERE student = ?1 AND assignment = ?2 AND ?6;
		UPDATE student SET container = '' WHERE id = ?1`,
		p.Student, p.Assignment, now, unknownSaveTime, neverSaved, backup)
	return err
}

// Recovery returns nil unless the work has returned to a save.
func (w Work) Recovery(p Pair) (*Recovery, error) {
	all, err := recoveries(w.db, `student = ? AND assignment = ?`, p.Student, p.Assignment)
	return all[p], err
}

func recoveries(db *sqlx.DB, where string, args ...any) (map[Pair]*Recovery, error) {
	var rows []*Recovery
	err := db.Select(&rows, `SELECT *, (student, assignment, times) IN backup_recovery AS backup
		FROM work_recovery WHERE `+where, args...)
	all := map[Pair]*Recovery{}
	for _, r := range rows {
		all[r.Pair] = r
	}
	return all, err
}

// Describe returns a cell of an export. r may be nil.
func (r *Recovery) Describe(a *Assignment) string {
	if r == nil {
		return ""
	}
	from := "the save of " + a.FormatTime(r.SavedAt)
	switch r.SavedAt {
	case neverSaved:
		from = "the beginning"
	case unknownSaveTime:
		from = "the last save"
	}
	text := a.FormatTime(r.At) + " from " + from
	if r.Times > 1 {
		text += fmt.Sprintf(" (the last of %d times)", r.Times)
	}
	return text
}
