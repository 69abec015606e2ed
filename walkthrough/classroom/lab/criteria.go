package lab

// The criteria of lab.yaml: who gets them, and how each becomes a result. Package criteria compares the objects.

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/classroom/internal/criteria"
	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

func (l *Lab) parseCriteria() (err error) {
	if l.Criteria == nil {
		return nil
	}
	options := criteria.Options{
		Manifests: l.Manifests, Namespace: l.Namespace, Names: slices.Collect(maps.Keys(l.Names)),
		CheckCommand: checkCommand,
	}
	for _, p := range l.Parts {
		options.Parts = append(options.Parts, p.Name)
	}
	if l.criteria, err = criteria.Parse(l.files["lab.yaml"], options); err != nil {
		return err
	}
	if l.HasManualCriteria() && l.PracticeMinutes > 0 {
		return errors.New("a practice exam cannot have a manual criterion, because no teacher grades it")
	}
	for word, source := range l.Names {
		if source.Query != "" && !l.Manifests && mentions(l.criteria, word) {
			return fmt.Errorf("criteria cannot use the name %s, because the grader runs no query for a name", word)
		}
	}
	return nil
}

// checkCommand rejects what no student's work could make succeed, such as an unknown flag.
func checkCommand(line string) error {
	words, err := play.Words(line)
	if err != nil || words[0] == "edit" || words[0] == "write" {
		return err
	}
	return play.Confine(words)
}

func mentions(some []criteria.Criterion, word string) bool {
	text, _ := json.Marshal(some) // they were read from YAML
	return len(some) > 0 && has(string(text), word)
}

// CanGrade reports whether this is a teacher's copy that has criteria or a grading query. A packed lab cannot grade,
// because it may lack some of them.
func (l *Lab) CanGrade() bool { return l.files["grade.sql"] != nil || l.criteria != nil && !l.Handout }

func (l *Lab) requireGrader() error {
	if l.CanGrade() {
		return nil
	}
	return errors.New(l.Name + " has no grade.sql; use the teacher's copy, because a packed lab omits it")
}

// HasHiddenCriteria reports whether lab.yaml has a criterion that students must not see.
func (l *Lab) HasHiddenCriteria() bool { return slices.ContainsFunc(l.criteria, isHidden) }

func isHidden(c criteria.Criterion) bool { return c.Hidden }

// checkCriteria returns those that students get.
func (l *Lab) checkCriteria() []criteria.Criterion {
	if visible := slices.DeleteFunc(slices.Clone(l.criteria), isHidden); l.Check && len(visible) > 0 {
		return visible
	}
	return nil
}

// hiddenPoints returns how much more the grade is worth than the check, or 0 if that is not known.
func (l *Lab) hiddenPoints() float64 {
	if l.HiddenPoints != 0 || l.files["check.sql"] != nil { // only running the queries would compare them
		return l.HiddenPoints
	}
	var points float64
	for _, c := range l.criteria {
		if c.Hidden {
			points += max(0, c.Points)
		}
	}
	return round(points)
}

func (a *attempt) blankResult(c criteria.Criterion) Result {
	r := Result{Criterion: c.Name, Hint: a.names.Replace(c.Hint)}
	r.setWorth(c.Points)
	if title := a.names.Replace(c.Name); title != c.Name {
		r.Title = title
	}
	return r
}

func (a *attempt) resultOf(c criteria.Criterion, seen ...criteria.Observation) Result {
	r := a.blankResult(c)
	r.Passed, r.Seen, r.Details = criteria.Combine(seen...)
	if common := a.words.Replace(r.Seen); common != r.Seen {
		r.CommonSeen = common
	}
	return r
}

// judgeSubmitted judges the criteria in a submitted cluster. doubt is the first [criteria.Outcome.Doubt].
func (a *attempt) judgeSubmitted(ctx context.Context, db *sqlx.DB) (results []Result, doubt, err error) {
	session := criteria.NewSession(a.criteria)
	if results, doubt, err = a.judgeInSession(ctx, db, session); err != nil {
		return nil, nil, err
	}
	for session.SupposeNext() {
		supposed, _, err := a.judgeInSession(ctx, db, session)
		if err != nil {
			return nil, nil, err
		}
		markChanged(results, supposed)
	}
	return a.withManual(results), doubt, nil
}

func (a *attempt) judgeInSession(
	ctx context.Context, db *sqlx.DB, session *criteria.Session,
) (results []Result, doubt, err error) {
	nowhere := func(*criteria.Object, criteria.Difference) manifests.Location { return manifests.Location{} }
	for _, c := range a.automaticCriteria() {
		if reason, isBlocked := session.Blocked(c); isBlocked {
			if err := session.NameClosest(ctx, db, c, a.names.Replace); err != nil {
				return nil, nil, fmt.Errorf(submission.CheckerFailed+"%w", err)
			}
			results = append(results, a.resultOf(c, reason))
			continue
		}
		outcomes, err := session.Judge(ctx, db, c, a.names.Replace)
		if err != nil {
			return nil, nil, fmt.Errorf(submission.CheckerFailed+"%w", err)
		}
		var seen []criteria.Observation
		for _, outcome := range outcomes {
			seen = append(seen, outcome.Observation(nowhere))
			doubt = cmp.Or(doubt, outcome.Doubt)
		}
		results = append(results, a.resultOf(c, seen...))
	}
	return results, doubt, nil
}

// withQuery appends the rows of grade.sql, if the lab has one, to the results of its criteria.
func (a *attempt) withQuery(ctx context.Context, db *sqlx.DB, results []Result) ([]Result, error) {
	if a.files["grade.sql"] == nil {
		return results, nil
	}
	rows, err := a.grade(ctx, db)
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		if slices.ContainsFunc(a.criteria, func(c criteria.Criterion) bool { return c.Name == row.Criterion }) {
			const reason = "both lab.yaml and the query have the criterion %q"
			return nil, fmt.Errorf(submission.CheckerFailed+reason, row.Criterion)
		}
	}
	return append(results, rows...), nil
}
