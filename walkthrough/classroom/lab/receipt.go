package lab

// Lessons and drills are submitted and graded like labs, with a receipt in place of the marker, and a rubric in place
// of grade.sql. See [submission.Receipt].

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
	"kuberow/walkthrough/internal/sqlquery"
)

// FromRubric returns a lab that can only grade, and accepts the submissions of a lesson or drill.
func FromRubric(r submission.Rubric) *Lab { return &Lab{Name: r.Name, rubric: &r} }

// submittedStart identifies a submission by its receipt, or else by its marker. It returns nil if there is neither.
func submittedStart(ctx context.Context, db *sqlx.DB) (*start, error) {
	var text []byte
	err := db.GetContext(ctx, &text, `SELECT text FROM `+submission.ReceiptRow)
	if errors.Is(err, sql.ErrNoRows) {
		return startOf(ctx, db)
	}
	r := new(submission.Receipt)
	if err == nil {
		err = json.Unmarshal(text, r)
	}
	if err != nil {
		return nil, fmt.Errorf("read the receipt: %w", err)
	}
	return &start{Revision: r.Start, Lab: said(r.Exercise), Student: r.Student, receipt: r}, nil
}

var errUnmatchedChecks = errors.New("it solves another version of the lesson, whose checks cannot be matched to " +
	"these; grade it with the text that it was written for")

// gradeReceipt awards one point for a solved exercise. Its checks are worth none, because some hold from the start.
func gradeReceipt(ctx context.Context, db *sqlx.DB, rubric *submission.Rubric, begin *start, h *Handin) error {
	r := begin.receipt
	if rubric == nil || r == nil {
		return fmt.Errorf("it was submitted for %q, which is another kind of exercise", begin.Lab)
	}
	sameVersion := r.SameVersion(rubric)
	renamed := rubric.Version != "" && sameVersion // as a download often is
	if r.Exercise != rubric.Name && !renamed {
		return fmt.Errorf("it was submitted for %q, not %q", begin.Lab, rubric.Name)
	}
	if !sameVersion {
		h.Notes = append(h.Notes, "done with another version of the exercise")
	}
	if r.Solution {
		h.Notes = append(h.Notes, "viewed the solution")
	}
	if len(r.NodeFiles) > 0 {
		h.Notes = append(h.Notes, "changed "+said(strings.Join(r.NodeFiles, ", ")))
	}
	if _, err := db.ExecContext(ctx, `INSERT INTO clock_pin VALUES (?)`, r.Now); err != nil {
		return fmt.Errorf(submission.CheckerFailed+"%w", err)
	}
	names := recordedNames(rubric, r)
	total := Result{Criterion: "the exercise is solved", Points: 1, Passed: true, Hint: waiting + " once all checks pass."}
	failed := false // a check that has a result
	var broken error
	for i, check := range rubric.Checks {
		recorded, reached := r.ResultOf(rubric, i)
		result := Result{Criterion: check.Fact, Passed: recorded.Passed}
		if title := names.Replace(check.Fact); title != check.Fact {
			result.Title = said(title)
		}
		switch {
		case !reached:
			result.Seen = "not checked"
		case recorded.Broken:
			broken = fmt.Errorf("its grade is unknown, because the check %q is broken: %s", check.Fact, said(recorded.Seen))
			result.Passed = false
			result.Seen = "broken: " + said(recorded.Seen)
		case !result.Passed:
			result.Seen = said(recorded.Seen)
		case check.SQL == "" || confirms(ctx, db, names.Replace(check.SQL)):
		case rubric.Strict:
			result.Passed = false
			result.Seen = "reported as passed, but the history does not confirm it"
		default:
			h.Notes = append(h.Notes, "the history does not confirm that "+check.Fact)
		}
		h.Results = append(h.Results, result)
		total.Passed = total.Passed && result.Passed
		failed = failed || reached && !result.Passed && !recorded.Broken
	}
	if broken != nil && !failed {
		h.Results = nil
		return broken
	}
	onlyUnmatched := !total.Passed && !failed
	if onlyUnmatched && !sameVersion && r.AllPassed() { // the grade is unknown, which is not 0
		h.Results = nil
		return errUnmatchedChecks
	}
	if total.Passed {
		total.Seen = "with " + plural(float64(r.Hints), "hint")
		total.Hint = ""
	}
	h.Results = append(h.Results, total)
	return nil
}

// recordedNames accepts only those of the student's names that are safe to substitute into a query.
func recordedNames(rubric *submission.Rubric, r *submission.Receipt) *play.Chosen {
	names := play.Names{}
	words := map[string]string{}
	for word, choices := range rubric.Names {
		if name := r.Names[word]; plainWord().MatchString(name) || slices.Contains(choices, name) {
			names[word] = play.NameSource{}
			words[word] = name
		}
	}
	return names.Restore(words)
}

func confirms(ctx context.Context, db *sqlx.DB, query string) (found bool) {
	err := sqlquery.Read(ctx, db.DB, query, sqlquery.Limits{Rows: 1}, func(rows *sql.Rows) error {
		found = rows.Next()
		return nil
	})
	return err == nil && found
}
