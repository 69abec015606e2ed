package hub

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/classroom/lab"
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

// submissionRow is a row of the tables submission and submission_detail, without the large columns.
type submissionRow struct {
	pair
	ID            int64   `json:"id"`
	ReceivedAt    int64   `json:"receivedAt" db:"received_at"`
	Collected     bool    `json:"collected"`
	AfterSolution bool    `json:"-" db:"after_solution"`
	Graded        bool    `json:"graded"`
	Points        float64 `json:"points"`
	Maximum       float64 `json:"maximum"` // 0 if it has no score
	Note          string  `json:"note"`
	Cause         cause   `json:"-"` // why it waits for the grader, unless it is Graded
}

// submissions returns the oldest first.
func (h *hub) submissions(where string, args ...any) ([]submissionRow, error) {
	return selectSubmissions(h.db, where, args...)
}

func selectSubmissions(db sqlx.Queryer, where string, args ...any) (all []submissionRow, err error) {
	err = sqlx.Select(db, &all, `SELECT id, student, assignment, received_at, collected, after_solution,
		result IS NOT NULL AS graded, coalesce(points, 0) AS points, coalesce(maximum, 0) AS maximum,
		coalesce(note, 'being graded') AS note,
		CASE WHEN points IS NULL THEN iif(collected, 'collection', 'submission')
			WHEN note IS NULL THEN 'retry' ELSE 'correction' END AS cause
		FROM submission JOIN submission_detail USING (id) WHERE `+where+` ORDER BY id`, args...)
	return all, err
}

// choose returns the submission that counts, of at least one. Collected work never lowers a score, because a student
// may have gone on experimenting after submitting.
func (c counting) choose(all []submissionRow) submissionRow {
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

// fetchSubmission bounds what one student can queue for the grader.
func (h *hub) fetchSubmission(ctx context.Context, s *student, r *run) ([]byte, error) {
	earlier, err := h.submissions(`student = ? AND assignment = ?`, s.ID, r.assignment)
	if err != nil {
		return nil, err
	}
	if len(earlier)-len(obsoleteAmong(earlier)) >= 2*submissionsKept {
		return nil, errors.New("your earlier submissions are still being graded")
	}
	return r.Call(ctx, http.MethodGet, "/exercise/submission", nil, maxSubmissionBytes)
}

// store does not wake the grader. It changes the score only if the student submits a file that was already collected.
func (h *hub) store(student, assignment int64, file []byte, collected bool) error {
	p := pair{student, assignment}
	return transact(h.db, func(tx *sqlx.Tx) error {
		return h.changeScore(tx, bySubmission, "", func() error { return h.addSubmission(tx, p, file, collected) }, p)
	})
}

func (h *hub) addSubmission(tx *sqlx.Tx, p pair, file []byte, collected bool) error {
	earlier, err := selectSubmissions(tx, `student = ? AND assignment = ?`, p.Student, p.Assignment)
	if err != nil {
		return err
	}
	for _, one := range obsoleteAmong(earlier) {
		if _, err := tx.Exec(`DELETE FROM submission WHERE id = ?`, one.ID); err != nil {
			return err
		}
	}
	checksum := fmt.Sprintf("%x", sha256.Sum256(file))
	_, err = tx.Exec(`INSERT OR IGNORE INTO submission (student, assignment, checksum, received_at, file)
		VALUES (?, ?, ?, ?, ?)`, p.Student, p.Assignment, checksum, h.now(), file)
	if err != nil {
		return err
	}
	_, err = tx.Exec(`INSERT INTO submission_detail (id, collected, after_solution)
		SELECT id, ?4, EXISTS (SELECT 1 FROM aid WHERE student = ?1 AND assignment = ?2 AND kind = 'solution')
		FROM submission WHERE student = ?1 AND assignment = ?2 AND checksum = ?3
		ON CONFLICT DO UPDATE SET collected = collected AND ?4`, p.Student, p.Assignment, checksum, collected)
	return err
}

// obsoleteAmong returns the submissions to delete before one is added. None of them could count under either rule.
func obsoleteAmong(all []submissionRow) []submissionRow {
	var lastOwn submissionRow
	for _, one := range all {
		if !one.Collected {
			lastOwn = one
		}
	}
	old := slices.Clone(all[:max(0, len(all)+1-submissionsKept)])
	return slices.DeleteFunc(old, func(one submissionRow) bool {
		return !one.Graded || one == lastOwn || one == countBest.choose(all) || one == countLatest.choose(all)
	})
}

// file returns a submission's file, and the student's name that it must contain.
func (h *hub) file(one submissionRow) (name string, file []byte, err error) {
	err = h.db.QueryRow(`SELECT work_name, file FROM submission JOIN student ON student.id = student
		WHERE submission.id = ?`, one.ID).Scan(&name, &file)
	return name, file, err
}

// result returns what the grader found. It is empty for an ungraded submission.
func (h *hub) result(one submissionRow) (result lab.Handin, err error) {
	var text, marks []byte
	err = h.db.QueryRow(`SELECT coalesce(result, '{}'), coalesce(marks, 'null')
		FROM submission JOIN submission_detail USING (id) WHERE id = ?`, one.ID).Scan(&text, &marks)
	if err == nil {
		err = errors.Join(json.Unmarshal(text, &result), json.Unmarshal(marks, &result.Marks))
	}
	return result, err
}
