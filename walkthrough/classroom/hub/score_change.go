package hub

import "github.com/jmoiron/sqlx"

// A score follows from the graded submissions, the rule for which one counts, and the override. Every write to these
// goes through changeScore, so the record explains each score, wherever the hub is killed.

// cause is why a score changed. It is stored in class.db, and selectSubmissions derives the first four.
type cause string

const (
	// The student's work.
	bySubmission cause = "submission"
	byCollection cause = "collection"

	// Acts of the staff.
	byCorrection cause = "correction"
	byRetry      cause = "retry"
	byOverride   cause = "override"
	byCounting   cause = "counting"
)

// score is none if Maximum is 0.
type score struct {
	Points  float64 `json:"points"`
	Maximum float64 `json:"maximum"`
}

// scoreChange is a row of its table.
type scoreChange struct {
	score
	Old    score  `json:"old"`
	At     int64  `json:"at"`
	Cause  cause  `json:"cause"`
	Author string `json:"author"`
}

// storedScore ignores the submissions that have never been graded.
func storedScore(tx *sqlx.Tx, p pair) (score, error) {
	var rule struct {
		score
		Counts  counting
		Excused bool
	}
	err := tx.Get(&rule, `SELECT counts, coalesce(points, 0) AS points, coalesce(maximum, 0) AS maximum,
			(?1, ?2) IN excused_record AS excused
		FROM assignment LEFT JOIN record ON assignment = id AND student = ?1 WHERE id = ?2`, p.Student, p.Assignment)
	if err != nil || rule.Excused {
		return score{}, err
	}
	if rule.Maximum > 0 {
		return rule.score, nil
	}
	all, err := selectSubmissions(tx, `student = ? AND assignment = ? AND submission.points IS NOT NULL`,
		p.Student, p.Assignment)
	if err != nil || len(all) == 0 {
		return score{}, err
	}
	counted := rule.Counts.choose(all)
	return score{counted.Points, counted.Maximum}, nil
}

// changeScore calls write, and records its effect on the scores of the given pairs.
func (h *hub) changeScore(tx *sqlx.Tx, why cause, author string, write func() error, pairs ...pair) (err error) {
	before := make([]score, len(pairs))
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
			err = scoreChange{score: after, Old: before[i], At: h.now(), Cause: why, Author: author}.store(tx, p)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c scoreChange) store(tx *sqlx.Tx, p pair) error {
	_, err := tx.Exec(`INSERT INTO score_change VALUES (NULL, ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9,
		(SELECT max(id) FROM assignment_correction WHERE assignment = ?2 AND ?8 = 'correction'))`,
		p.Student, p.Assignment, c.At, c.Old.Points, c.Old.Maximum, c.Points, c.Maximum, c.Cause, c.Author)
	return err
}

// scoreChanges returns the oldest first.
func (h *hub) scoreChanges(p pair) (all []scoreChange, err error) {
	err = h.db.Select(&all, `SELECT at, old_points AS "old.points", old_maximum AS "old.maximum", points, maximum,
		cause, author FROM score_change WHERE student = ? AND assignment = ? ORDER BY id`, p.Student, p.Assignment)
	return all, err
}
