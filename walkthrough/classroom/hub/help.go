package hub

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
	"unicode/utf8"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/hub/internal/classdb"
)

// A student has at most one request for help. It ends when the student cancels it, or when the staff reply or mark the
// student as helped. The student's page shows each reply until the student marks it as read.

// The limits are in characters. The pages and docs/class.md state them.
const (
	maxQuestionLength = 200
	maxReplyLength    = 2000
)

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
	s.helping.Lock()
	defer s.helping.Unlock()
	err := h.db.Help.Ask(s.ID, at, question)
	if err == nil {
		s.update(func() {
			s.presence.helpAt = at
			s.presence.question = question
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
	who := h.gate.StaffOf(r)
	if who == nil { // the key was replaced during the request
		return nil, errNotStaff
	}
	question := screen.Cut(form.Question, maxQuestionLength)
	return nil, h.addReply(s, classdb.Reply{Student: s.ID, Author: who.Name, Question: question, Text: form.Text})
}

func (h *hub) addReply(s *student, r classdb.Reply) error {
	s.helping.Lock()
	defer s.helping.Unlock()
	answersRequest, err := h.db.Help.AddReply(r)
	if err != nil {
		return err
	}
	s.update(func() {
		if answersRequest {
			s.presence.helpAt = 0
			s.presence.question = ""
		}
	})
	return nil
}

// markAsRead takes a reply's ID. Another student's ID gets the same response as an unknown one, and changes nothing.
func (h *hub) markAsRead(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
	err := h.db.Help.MarkAsRead(s.ID, number(r.PathValue("id")))
	s.Notify() // for the student's other tabs
	return nil, err
}

// serveReplies returns all replies to a student, oldest first.
func (h *hub) serveReplies(_ http.ResponseWriter, _ *http.Request, s *student) (any, error) {
	return h.db.Help.Replies(s.ID)
}

// countReplies fills in each row's numbers of replies.
func (h *hub) countReplies(rows []row) error {
	counts, err := h.db.Help.Counts()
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
