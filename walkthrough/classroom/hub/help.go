package hub

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
)

// A student has at most one request for help. It ends when the student cancels it, or when the staff reply or mark the
// student as helped. The student's page shows each reply until the student marks it as read.

// The limits are in characters. The pages and docs/class.md state them.
const (
	maxQuestionLength = 200
	maxReplyLength    = 2000
)

// reply is a row of the table help_reply.
type reply struct {
	ID       int64  `json:"id"`
	Student  int64  `json:"-"`
	At       int64  `json:"at"`
	Author   string `json:"author"`
	Question string `json:"question"`
	Text     string `json:"text"`
	Read     bool   `json:"read"`
}

func (h *hub) askForHelp(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
	form, err := decode[struct {
		Waiting  bool
		Question string
	}](r)
	if err != nil {
		return nil, err
	}
	return nil, h.setHelp(s, form.Waiting, screen.Cut(screen.Plain(form.Question), maxQuestionLength))
}

func (h *hub) setHelp(s *student, waiting bool, question string) error {
	at := int64(0)
	if waiting {
		at = time.Now().Unix()
	}
	h.recording.Lock()
	defer h.recording.Unlock()
	_, err := h.db.Exec(`UPDATE student SET help_at = ?, question = ? WHERE id = ?`, at, question, s.ID)
	if err == nil {
		h.update(s, func() {
			s.HelpAt = at
			s.Question = question
		})
	}
	return err
}

// receiveReply takes the reply's text, and the question that its author saw.
func (h *hub) receiveReply(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
	form, err := decode[struct{ Text, Question string }](r)
	if err != nil {
		return nil, err
	}
	switch length := utf8.RuneCountInString(form.Text); {
	case strings.TrimSpace(form.Text) == "":
		return nil, errors.New("the reply is empty")
	case length > maxReplyLength:
		return nil, fmt.Errorf("the reply has %d characters, but the limit is %d", length, maxReplyLength)
	}
	who := h.staffOf(r)
	if who == nil { // the key was replaced during the request
		return nil, errNotStaff
	}
	question := screen.Cut(form.Question, maxQuestionLength)
	return nil, h.addReply(s, reply{At: h.now(), Author: who.Name, Question: question, Text: form.Text})
}

// addReply ends the student's request, unless the student asked something else while the reply was being written.
func (h *hub) addReply(s *student, r reply) error {
	h.recording.Lock()
	defer h.recording.Unlock()
	var answersRequest bool
	h.locked(func() { answersRequest = s.Question == r.Question })
	err := transact(h.db, func(tx *sqlx.Tx) error {
		_, err := tx.Exec(`INSERT INTO help_reply (student, at, author, question, text) VALUES (?, ?, ?, ?, ?)`,
			s.ID, r.At, r.Author, r.Question, r.Text)
		if err == nil && answersRequest {
			_, err = tx.Exec(`UPDATE student SET help_at = 0, question = '' WHERE id = ?`, s.ID)
		}
		return err
	})
	if err != nil {
		return err
	}
	h.update(s, func() {
		if answersRequest {
			s.HelpAt = 0
			s.Question = ""
		}
	})
	return nil
}

// markAsRead takes a reply's ID. Another student's ID gets the same response as an unknown one, and changes nothing.
func (h *hub) markAsRead(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
	_, err := h.db.Exec(`UPDATE help_reply SET read = 1 WHERE id = ? AND student = ?`, number(r.PathValue("id")), s.ID)
	h.update(s, func() {}) // for the student's other tabs
	return nil, err
}

// serveReplies returns all replies to a student, oldest first.
func (h *hub) serveReplies(_ http.ResponseWriter, _ *http.Request, s *student) (any, error) {
	all := []reply{}
	err := h.db.Select(&all, `SELECT * FROM help_reply WHERE student = ? ORDER BY id`, s.ID)
	return all, err
}

// unreadReplies returns those that the student's page shows, oldest first.
func (h *hub) unreadReplies(s *student) ([]reply, error) {
	unread := []reply{}
	err := h.db.Select(&unread, `SELECT * FROM help_reply WHERE student = ? AND NOT read ORDER BY id`, s.ID)
	return unread, err
}

// countReplies fills in each row's numbers of replies.
func (h *hub) countReplies(rows []row) error {
	var counts []struct{ Student, Total, Unread int64 }
	err := h.db.Select(&counts,
		`SELECT student, count(*) AS total, sum(NOT read) AS unread FROM help_reply GROUP BY student`)
	for _, count := range counts {
		for i := range rows {
			if rows[i].ID == count.Student {
				rows[i].Replies = count.Total
				rows[i].Unread = count.Unread
			}
		}
	}
	return err
}
