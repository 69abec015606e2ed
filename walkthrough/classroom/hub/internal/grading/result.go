package grading

import (
	"cmp"
	"encoding/json"
	"errors"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/lab"
)

// ResultOf returns what the grader found. It is empty for an ungraded submission.
func ResultOf(db *classdb.DB, one classdb.Submission) (result lab.Handin, err error) {
	details, marks, err := db.Submissions.Details(one)
	if err == nil {
		err = errors.Join(json.Unmarshal(details, &result), json.Unmarshal(marks, &result.Marks))
	}
	return result, err
}

// Storable is the reverse of ResultOf.
func Storable(result lab.Handin) (r classdb.Result, err error) {
	r.Marks, _ = json.Marshal(result.Marks) // integers can always be encoded
	result.Marks = nil
	if r.Details, err = json.Marshal(result); err != nil {
		return r, err
	}
	r.Points = result.BestScore()
	if r.Note = result.WhyNoScore(); r.Note != "" {
		return r, nil
	}
	for _, criterion := range result.Results {
		r.Maximum += float64(criterion.Points) + criterion.Fraction
		if !criterion.Passed && r.Note == "" {
			r.Note = cmp.Or(criterion.Title, criterion.Criterion)
		}
	}
	return r, nil
}
