package hub

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"kuberow/walkthrough/classroom/hub/internal/classdb"
	"kuberow/walkthrough/classroom/lab"
)

const maxSubmissionBytes = 16 << 20

func (h *hub) fetchSubmission(ctx context.Context, s *student, r *run) ([]byte, error) {
	if err := h.db.Submissions.CheckRoom(s.pair(r.assignment)); err != nil {
		return nil, err
	}
	return r.Call(ctx, http.MethodGet, "/exercise/submission", nil, maxSubmissionBytes)
}

// store does not wake the grader.
func (h *hub) store(student, assignment int64, file []byte, collected bool) error {
	return h.db.Submissions.Add(classdb.Pair{Student: student, Assignment: assignment}, collected, file)
}

// result returns what the grader found. It is empty for an ungraded submission.
func (h *hub) result(one classdb.Submission) (result lab.Handin, err error) {
	details, marks, err := h.db.Submissions.Details(one)
	if err == nil {
		err = errors.Join(json.Unmarshal(details, &result), json.Unmarshal(marks, &result.Marks))
	}
	return result, err
}

// storable is the reverse of result.
func storable(result lab.Handin) (r classdb.Result, err error) {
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
			r.Note = criterion.Criterion
		}
	}
	return r, nil
}
