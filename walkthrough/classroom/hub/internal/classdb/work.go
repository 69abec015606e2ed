package classdb

import "github.com/jmoiron/sqlx"

// Work has each student's saved home directories and snapshots, and says where their newest work is.
type Work tables

// SetContainer records the container that may hold newer work than the last save. Starting one counts as input.
func (w Work) SetContainer(student int64, name string) error {
	_, err := w.db.Exec(`UPDATE student SET container = ?, active_at = unixepoch() WHERE id = ?`, name, student)
	return err
}

// ForgetContainer records that the last save is the student's newest work.
func (w Work) ForgetContainer(student int64) error {
	_, err := w.db.Exec(`UPDATE student SET container = '' WHERE id = ?`, student)
	return err
}

// SetCurrent records what the student works on, and resets their progress.
func (w Work) SetCurrent(p Pair) error {
	_, err := w.db.Exec(`UPDATE student SET assignment = ?, progress = '{}' WHERE id = ?`, p.Assignment, p.Student)
	return err
}

// Save is the state of a container at one time.
type Save struct {
	Home     []byte
	At       int64  // when the copying began
	Progress []byte // JSON
	ActiveAt int64  // the student's last input
}

// Save replaces the saved work, and deletes its snapshots.
func (w Work) Save(p Pair, s Save) error {
	return transact(w.db, func(tx *sqlx.Tx) error {
		_, err := tx.Exec(`DELETE FROM snapshot WHERE student = ?1 AND assignment = ?2;
			REPLACE INTO work VALUES (?1, ?2, ?3);
			REPLACE INTO work_time VALUES (?1, ?2, ?4);
			UPDATE student SET progress = ?5, active_at = ?6 WHERE id = ?1`,
			p.Student, p.Assignment, s.Home, s.At, string(s.Progress), s.ActiveAt)
		return err
	})
}

// IsSaved does not read the home directory.
func (w Work) IsSaved(p Pair) (bool, error) {
	return getOptional(w.db, new(int), `SELECT 1 FROM work WHERE student = ? AND assignment = ?`, p.Student, p.Assignment)
}

// Home returns the saved home directory.
func (w Work) Home(p Pair) (home []byte, found bool, err error) {
	return w.file(`SELECT home FROM work`, p)
}

// Delete deletes the saved home directory.
func (w Work) Delete(p Pair) error {
	_, err := w.db.Exec(`DELETE FROM work WHERE student = ? AND assignment = ?`, p.Student, p.Assignment)
	return err
}

// Snapshot returns the saved work in the form of a submission.
func (w Work) Snapshot(p Pair) (file []byte, found bool, err error) {
	return w.file(`SELECT file FROM snapshot`, p)
}

// LaterSnapshot is like Snapshot, after the cluster's clock has advanced. It is empty if waiting cannot earn points.
func (w Work) LaterSnapshot(p Pair) (file []byte, found bool, err error) {
	return w.file(`SELECT file FROM later_snapshot`, p)
}

func (w Work) file(query string, p Pair) (file []byte, found bool, err error) {
	found, err = getOptional(w.db, &file, query+` WHERE student = ? AND assignment = ?`, p.Student, p.Assignment)
	return file, found, err
}

// SetSnapshot deletes the later snapshot, and both if file is empty. That must precede any change to the saved work.
func (w Work) SetSnapshot(p Pair, file []byte) (err error) {
	if len(file) == 0 {
		_, err = w.db.Exec(`DELETE FROM snapshot WHERE student = ? AND assignment = ?`, p.Student, p.Assignment)
	} else {
		_, err = w.db.Exec(`REPLACE INTO snapshot VALUES (?, ?, ?)`, p.Student, p.Assignment, file)
	}
	return err
}

// SetLaterSnapshot needs a snapshot.
func (w Work) SetLaterSnapshot(p Pair, file []byte) error {
	_, err := w.db.Exec(`REPLACE INTO later_snapshot VALUES (?, ?, coalesce(?, x''))`, p.Student, p.Assignment, file)
	return err
}
