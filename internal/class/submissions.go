package class

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/lab"
)

const (
	maxSubmissionBytes = 16 << 20
	submissionsKept    = 10 // per student and assignment, besides those that could count
)

// pair identifies the work of one student on one assignment.
type pair struct {
	Student    int64 `json:"student"`
	Assignment int64 `json:"assignment"`
}

// submission is a row of its table and of submission_detail, without the large columns.
type submission struct {
	pair
	ID            int64   `json:"id"`
	ReceivedAt    int64   `json:"receivedAt" db:"received_at"`
	Collected     bool    `json:"collected"`
	AfterSolution bool    `json:"-" db:"after_solution"`
	Graded        bool    `json:"graded"`
	Points        float64 `json:"points"`
	Maximum       float64 `json:"maximum"` // 0 if it has no score
	Note          string  `json:"note"`
}

// submissions returns the oldest first.
func (h *hub) submissions(where string, args ...any) (all []submission, err error) {
	err = h.db.Select(&all, `SELECT id, student, assignment, received_at, collected, after_solution,
		result IS NOT NULL AS graded, coalesce(points, 0) AS points, coalesce(maximum, 0) AS maximum,
		coalesce(note, 'being graded') AS note
		FROM submission JOIN submission_detail USING (id) WHERE `+where+` ORDER BY id`, args...)
	return all, err
}

// choose returns the submission that counts, of at least one. Collected work never lowers a score, because a student
// may have gone on experimenting after submitting.
func (c counting) choose(all []submission) submission {
	chosen := all[0]
	for _, next := range all[1:] {
		better := chosen.Maximum == 0 || next.Maximum > 0 && next.Points > chosen.Points
		// Among failed attempts with equal points, the newest has the most useful feedback.
		fresher := next.Maximum > 0 && next.Points == chosen.Points && chosen.Points < chosen.Maximum
		if better || !next.Collected && (c == countLatest || fresher) {
			chosen = next
		}
	}
	return chosen
}

// receive stores the submission that a container has announced. The student sees it as submitted only after the
// commit. One that was on its way at the deadline is accepted, because no input reaches the container afterwards.
func (h *hub) receive(ctx context.Context, s *student, r *run, checksum string) error {
	if checksum == "" || r.assignment == playgroundID {
		return nil
	}
	var known bool
	err := h.db.Get(&known, `SELECT count(*) FROM submission JOIN submission_detail USING (id)
		WHERE student = ? AND assignment = ? AND checksum = ? AND NOT collected`, s.ID, r.assignment, checksum)
	if err != nil || known {
		return err
	}
	file, err := r.Call(ctx, http.MethodGet, "/exercise/submission", nil, maxSubmissionBytes)
	if err == nil {
		err = h.store(s.ID, r.assignment, file, false)
	}
	h.update(s, func() {
		s.warning = ""
		if err != nil && s.run == r {
			s.warning = "the submission has not arrived: " + err.Error()
		}
	})
	return err
}

func (h *hub) store(student, assignment int64, file []byte, collected bool) error {
	earlier, err := h.submissions(`student = ? AND assignment = ?`, student, assignment)
	if err != nil {
		return err
	}
	obsolete := obsoleteAmong(earlier)
	if len(earlier)-len(obsolete) >= 2*submissionsKept && !collected {
		return errors.New("your earlier submissions are still being graded")
	}
	if !collected { // see endCollecting
		defer wake(h.ungraded)
	}
	checksum := fmt.Sprintf("%x", sha256.Sum256(file))
	return transact(h.db, func(tx *sqlx.Tx) error {
		for _, one := range obsolete {
			if _, err := tx.Exec(`DELETE FROM submission WHERE id = ?`, one.ID); err != nil {
				return err
			}
		}
		_, err := tx.Exec(`INSERT OR IGNORE INTO submission (student, assignment, checksum, received_at, file)
			VALUES (?, ?, ?, ?, ?)`, student, assignment, checksum, h.now(), file)
		if err != nil {
			return err
		}
		_, err = tx.Exec(`INSERT INTO submission_detail (id, collected, after_solution)
			SELECT id, ?4, EXISTS (SELECT 1 FROM aid WHERE student = ?1 AND assignment = ?2 AND kind = 'solution')
			FROM submission WHERE student = ?1 AND assignment = ?2 AND checksum = ?3
			ON CONFLICT DO UPDATE SET collected = collected AND ?4`, student, assignment, checksum, collected)
		return err
	})
}

// obsoleteAmong returns the submissions to delete before one is added. None of them could count under either rule.
func obsoleteAmong(all []submission) []submission {
	var lastOwn submission
	for _, one := range all {
		if !one.Collected {
			lastOwn = one
		}
	}
	old := slices.Clone(all[:max(0, len(all)+1-submissionsKept)])
	return slices.DeleteFunc(old, func(one submission) bool {
		return !one.Graded || one == lastOwn || one == countBest.choose(all) || one == countLatest.choose(all)
	})
}

// file returns a submission's file, and the student's name that it must contain.
func (h *hub) file(one submission) (name string, file []byte, err error) {
	err = h.db.QueryRow(`SELECT work_name, file FROM submission JOIN student ON student.id = student
		WHERE submission.id = ?`, one.ID).Scan(&name, &file)
	return name, file, err
}

// result returns what the grader found. It is empty for an ungraded submission.
func (h *hub) result(one submission) (result lab.Handin, err error) {
	var text, marks []byte
	err = h.db.QueryRow(`SELECT coalesce(result, '{}'), coalesce(marks, 'null')
		FROM submission JOIN submission_detail USING (id) WHERE id = ?`, one.ID).Scan(&text, &marks)
	if err == nil {
		err = errors.Join(json.Unmarshal(text, &result), json.Unmarshal(marks, &result.Marks))
	}
	return result, err
}
