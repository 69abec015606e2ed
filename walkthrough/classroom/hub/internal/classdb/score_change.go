package classdb

import "github.com/jmoiron/sqlx"

// A score follows from the graded submissions, the rule for which one counts, and the override. Every write to these
// goes through changeScore, so the record explains each score, wherever the hub is killed.

// Cause is why a score changed. It is stored in class.db, and selectSubmissions derives the first four.
type Cause string

const (
	// The student's work.
	bySubmission Cause = "submission"
	byCollection Cause = "collection"

	// Acts of the staff.
	byCorrection Cause = "correction"
	byRetry      Cause = "retry"
	byOverride   Cause = "override"
	byCounting   Cause = "counting"
)

// Score is none if Maximum is 0.
type Score struct {
	Points  float64 `json:"points"`
	Maximum float64 `json:"maximum"`
}

// ScoreChange is a row of its table.
type ScoreChange struct {
	Score
	Old    Score  `json:"old"`
	At     int64  `json:"at"`
	Cause  Cause  `json:"cause"`
	Author string `json:"author"`
}

// storedScore ignores the submissions that have never been graded.
func storedScore(tx *sqlx.Tx, p Pair) (Score, error) {
	var rule struct {
		Score
		Counts  Counting
		Excused bool
	}
	err := tx.Get(&rule, `SELECT counts, coalesce(points, 0) AS points, coalesce(maximum, 0) AS maximum,
			(?1, ?2) IN excused_record AS excused
		FROM assignment LEFT JOIN record ON assignment = id AND student = ?1 WHERE id = ?2`, p.Student, p.Assignment)
	if err != nil || rule.Excused {
		return Score{}, err
	}
	if rule.Maximum > 0 {
		return rule.Score, nil
	}
	all, err := selectSubmissions(tx, `student = ? AND assignment = ? AND submission.points IS NOT NULL`,
		p.Student, p.Assignment)
	if err != nil || len(all) == 0 {
		return Score{}, err
	}
	return rule.Counts.Choose(all).score(), nil
}

// changeScore calls write, and records its effect on the scores of the pairs, with the time, cause and author of why.
func changeScore(tx *sqlx.Tx, why ScoreChange, write func() error, pairs ...Pair) (err error) {
	before := make([]Score, len(pairs))
	for i, p := range pairs {
		if before[i], err = storedScore(tx, p); err != nil {
			return err
		}
	}
	if err := write(); err != nil {
		return err
	}
	for i, p := range pairs {
		after, err := storedScore(tx, p)
		if err == nil && after != before[i] {
			why.Old = before[i]
			why.Score = after
			err = why.store(tx, p)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c ScoreChange) store(tx *sqlx.Tx, p Pair) error {
	_, err := tx.Exec(`INSERT INTO score_change VALUES (NULL, ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9,
		(SELECT max(id) FROM assignment_correction WHERE assignment = ?2 AND ?8 = 'correction'))`,
		p.Student, p.Assignment, c.At, c.Old.Points, c.Old.Maximum, c.Points, c.Maximum, c.Cause, c.Author)
	return err
}

// Changes returns the oldest first.
func (g Grades) Changes(p Pair) (all []ScoreChange, err error) {
	err = g.db.Select(&all, `SELECT at, old_points AS "old.points", old_maximum AS "old.maximum", points, maximum,
		cause, author FROM score_change WHERE student = ? AND assignment = ? ORDER BY id`, p.Student, p.Assignment)
	return all, err
}
