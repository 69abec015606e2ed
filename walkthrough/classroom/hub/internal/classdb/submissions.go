package classdb

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/jmoiron/sqlx"
)

// SubmissionsKept is the number per student and assignment, besides those that could count.
const SubmissionsKept = 10

// Submissions has the submitted and collected files, and their results.
type Submissions tables

// Submission is a row of the tables submission and submission_detail, without the large columns.
type Submission struct {
	Pair
	ID            int64   `json:"id"`
	ReceivedAt    int64   `json:"receivedAt" db:"received_at"`
	Collected     bool    `json:"collected"`
	AfterSolution bool    `json:"-" db:"after_solution"`
	Graded        bool    `json:"graded"`
	Points        float64 `json:"points"`
	Maximum       float64 `json:"maximum"` // 0 if it has no score
	Note          string  `json:"note"`
	Cause         Cause   `json:"-"` // why it waits for the grader, unless it is Graded
}

func selectSubmissions(db sqlx.Queryer, where string, args ...any) (all []Submission, err error) {
	err = sqlx.Select(db, &all, `SELECT id, student, assignment, received_at, collected, after_solution,
		result IS NOT NULL AS graded, coalesce(points, 0) AS points, coalesce(maximum, 0) AS maximum,
		coalesce(note, 'being graded') AS note,
		CASE WHEN points IS NULL THEN iif(collected, 'collection', 'submission')
			WHEN note IS NULL THEN 'retry' ELSE 'correction' END AS cause
		FROM submission JOIN submission_detail USING (id) WHERE `+where+` ORDER BY id`, args...)
	return all, err
}

// isUndecided is true if the teacher must give the score. Points is then the most that it can be, so that a worse
// submission does not count in its place.
func (s Submission) isUndecided() bool { return s.Maximum == 0 && s.Points > 0 }

func (s Submission) score() Score {
	if s.isUndecided() {
		return Score{}
	}
	return Score{s.Points, s.Maximum}
}

// Choose returns the submission that counts, of at least one. Collected work never lowers a score, because a student
// may have gone on experimenting after submitting.
func (c Counting) Choose(all []Submission) Submission {
	chosen := all[0]
	for _, next := range all[1:] {
		replacesNone := chosen.Maximum == 0 && (!chosen.isUndecided() || next.Points == chosen.Points)
		better := replacesNone || (next.Maximum > 0 || next.isUndecided()) && next.Points > chosen.Points
		// Among failed attempts with equal points, the newest has the most useful feedback.
		fresher := next.Maximum > 0 && next.Points == chosen.Points && chosen.Points < chosen.Maximum
		if better || !next.Collected && (c == CountLatest || fresher) {
			chosen = next
		}
	}
	return chosen
}

// Of returns the oldest first.
func (s Submissions) Of(p Pair) ([]Submission, error) {
	return selectSubmissions(s.db, `student = ? AND assignment = ?`, p.Student, p.Assignment)
}

// Pending returns those that wait for the grader, oldest first.
func (s Submissions) Pending() ([]Submission, error) {
	return selectSubmissions(s.db, `result IS NULL OR typeof(marks) = 'null'`)
}

// IsSubmitted reports whether the student has submitted the file with this checksum. Collecting it does not count.
func (s Submissions) IsSubmitted(p Pair, checksum string) (found bool, err error) {
	err = s.db.Get(&found, `SELECT count(*) > 0 FROM submission JOIN submission_detail USING (id)
		WHERE student = ? AND assignment = ? AND checksum = ? AND NOT collected`, p.Student, p.Assignment, checksum)
	return found, err
}

// CheckRoom bounds what one student can queue for the grader.
func (s Submissions) CheckRoom(p Pair) error {
	earlier, err := s.Of(p)
	if err == nil && len(earlier)-len(obsoleteAmong(earlier)) >= 2*SubmissionsKept {
		return errors.New("your earlier submissions are still being graded")
	}
	return err
}

// Add changes the score only if the student submits a file that was already collected.
func (s Submissions) Add(p Pair, collected bool, files ...[]byte) error {
	return transact(s.db, func(tx *sqlx.Tx) error {
		write := func() error {
			for _, file := range files {
				if err := s.add(tx, p, file, collected); err != nil {
					return err
				}
			}
			return nil
		}
		return changeScore(tx, ScoreChange{At: s.now(), Cause: bySubmission}, write, p)
	})
}

func (s Submissions) add(tx *sqlx.Tx, p Pair, file []byte, collected bool) error {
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
		VALUES (?, ?, ?, ?, ?)`, p.Student, p.Assignment, checksum, s.now(), file)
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
func obsoleteAmong(all []Submission) []Submission {
	var lastOwn Submission
	for _, one := range all {
		if !one.Collected {
			lastOwn = one
		}
	}
	old := slices.Clone(all[:max(0, len(all)+1-SubmissionsKept)])
	return slices.DeleteFunc(old, func(one Submission) bool {
		return !one.Graded || one == lastOwn || one == CountBest.Choose(all) || one == CountLatest.Choose(all)
	})
}

// File returns a submission's file, and the student's name that it must contain.
func (s Submissions) File(one Submission) (name string, file []byte, err error) {
	err = s.db.QueryRow(`SELECT work_name, file FROM submission JOIN student ON student.id = student
		WHERE submission.id = ?`, one.ID).Scan(&name, &file)
	return name, file, err
}

// Result is what the grader found in a submission.
type Result struct {
	Score
	Note    string // the first failing criterion, or why there is no score
	Details []byte // JSON
	Marks   []byte // JSON: hashes that reveal copies
}

// Details returns the JSON of a result and of its marks. Both are empty values for an ungraded submission.
func (s Submissions) Details(one Submission) (details, marks []byte, err error) {
	err = s.db.QueryRow(`SELECT coalesce(result, '{}'), coalesce(marks, 'null')
		FROM submission JOIN submission_detail USING (id) WHERE id = ?`, one.ID).Scan(&details, &marks)
	return details, marks, err
}

// SetResults records one change of the score for neighbors in the batch that have the same student and cause.
func (s Submissions) SetResults(batch []Submission, results []Result) error {
	return transact(s.db, func(tx *sqlx.Tx) error {
		for next := 0; next < len(batch); {
			first := batch[next]
			write := func() error {
				for ; next < len(batch) && batch[next].Pair == first.Pair && batch[next].Cause == first.Cause; next++ {
					if err := results[next].store(tx, batch[next].ID); err != nil {
						return err
					}
				}
				return nil
			}
			if err := changeScore(tx, ScoreChange{At: s.now(), Cause: first.Cause}, write, first.Pair); err != nil {
				return err
			}
		}
		return nil
	})
}

// store keeps an existing score: a submission from version 1 is read again only for its marks.
func (r Result) store(tx *sqlx.Tx, id int64) error {
	_, err := tx.Exec(`UPDATE submission_detail SET marks = ?2 WHERE id = ?1;
		UPDATE submission SET result = ?3, points = ?4, maximum = round(?5, 4), note = ?6
		WHERE id = ?1 AND result IS NULL`, id, string(r.Marks), string(r.Details), r.Points, r.Maximum, r.Note)
	return err
}

// Retry returns those that got no score to the grader.
func (s Submissions) Retry(p Pair) error {
	_, err := s.db.Exec(`UPDATE submission SET result = NULL, note = NULL
		WHERE student = ? AND assignment = ? AND maximum = 0`, p.Student, p.Assignment)
	return err
}
