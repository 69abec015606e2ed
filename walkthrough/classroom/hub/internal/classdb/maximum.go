package classdb

import "math"

// Maximum is a row of the table assignment_maximum.
type Maximum struct {
	Assignment int64
	Version    string
	Points     float64
}

// Maxima returns at most one for each lab. It may be that of an earlier version.
func (all Assignments) Maxima() (rows []Maximum, err error) {
	err = all.db.Select(&rows, `SELECT * FROM assignment_maximum`)
	return rows, err
}

// SetMaximum replaces that of any other version.
func (all Assignments) SetMaximum(m Maximum) error {
	_, err := all.db.NamedExec(`REPLACE INTO assignment_maximum VALUES (:assignment, :version, :points)`, m)
	return err
}

// outOf returns the points that are the same proportion of another maximum.
func (s Score) outOf(maximum float64) float64 {
	if s.Maximum == maximum {
		return s.Points
	}
	return s.Points * maximum / s.Maximum
}

// round keeps as many digits as a grader does.
func round(points float64) float64 { return math.Round(points*1e4) / 1e4 }
