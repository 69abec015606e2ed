package classdb

import "github.com/jmoiron/sqlx"

// Help has the students' requests for help, and the replies.
type Help tables

// Reply is a row of the table help_reply.
type Reply struct {
	ID       int64  `json:"id"`
	Student  int64  `json:"-"`
	At       int64  `json:"at"`
	Author   string `json:"author"`
	Question string `json:"question"`
	Text     string `json:"text"`
	Read     bool   `json:"read"`
}

// Ask replaces the student's request. A time of 0 ends it.
func (h Help) Ask(student, at int64, question string) error {
	_, err := h.db.Exec(`UPDATE student SET help_at = ?, question = ? WHERE id = ?`, at, question, student)
	return err
}

// AddReply ends the student's request, unless the student asked something else while the reply was being written.
func (h Help) AddReply(r Reply) (ended bool, err error) {
	err = transact(h.db, func(tx *sqlx.Tx) error {
		_, err := tx.Exec(`INSERT INTO help_reply (student, at, author, question, text) VALUES (?, ?, ?, ?, ?)`,
			r.Student, h.now(), r.Author, r.Question, r.Text)
		if err != nil {
			return err
		}
		ended, err = getOptional(tx, new(int64), `UPDATE student SET help_at = 0, question = ''
			WHERE id = ? AND question = ? RETURNING id`, r.Student, r.Question)
		return err
	})
	return ended, err
}

// MarkAsRead changes nothing if the reply is another student's.
func (h Help) MarkAsRead(student, reply int64) error {
	_, err := h.db.Exec(`UPDATE help_reply SET read = 1 WHERE id = ? AND student = ?`, reply, student)
	return err
}

// Replies returns all replies to a student, oldest first.
func (h Help) Replies(student int64) ([]Reply, error) {
	all := []Reply{}
	err := h.db.Select(&all, `SELECT * FROM help_reply WHERE student = ? ORDER BY id`, student)
	return all, err
}

// Unread returns the replies that the student's page shows, oldest first.
func (h Help) Unread(student int64) ([]Reply, error) {
	unread := []Reply{}
	err := h.db.Select(&unread, `SELECT * FROM help_reply WHERE student = ? AND NOT read ORDER BY id`, student)
	return unread, err
}

// ReplyCount is the number of replies to one student.
type ReplyCount struct{ Student, Total, Unread int64 }

// Counts omits the students without a reply.
func (h Help) Counts() (counts []ReplyCount, err error) {
	err = h.db.Select(&counts,
		`SELECT student, count(*) AS total, sum(NOT read) AS unread FROM help_reply GROUP BY student`)
	return counts, err
}
