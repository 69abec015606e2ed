package lesson

import (
	"context"
	"fmt"
	"strings"

	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

// Rubric returns what lab.FromRubric needs to grade the lesson.
func (l *Lesson) Rubric() submission.Rubric {
	r := submission.Rubric{Name: l.Name, Version: l.identity, Checksums: l.knownChecksums(), Names: map[string][]string{}}
	if l.source == "" {
		r.Name = fmt.Sprint("lesson-", l.Number)
		r.Strict = true
	}
	for word, source := range l.Names {
		r.Names[word] = source.OneOf
	}
	for _, c := range l.Checks {
		query, _, _ := strings.Cut(c.SQL, notRegraded)
		r.Checks = append(r.Checks, submission.Check{Fact: c.Fact, SQL: query})
	}
	return r
}

// work returns the attempt as it is now, or as it was when it was solved: later experiments do not count.
func (a *Attempt) work(ctx context.Context) (*submission.Work, error) {
	if a.solvedWork != nil {
		return a.solvedWork, nil
	}
	r := submission.Receipt{
		Exercise: a.Rubric().Name, Version: a.identity, Checksum: a.checksum, Start: a.exerciseStart,
		Names: a.names.Words(), Results: map[string]submission.Result{}, Solution: a.sawSolution,
	}
	var queries []string // which the grader repeats
	for _, c := range a.Checks {
		r.Facts = append(r.Facts, c.Fact)
		queries = append(queries, a.names.Replace(c.SQL))
	}
	if err := a.Desk.Database().GetContext(ctx, &r.Now, `SELECT now FROM clock`); err != nil {
		return nil, err
	}
	for i, f := range a.facts {
		r.Hints += a.hints[i]
		if same, repeated := r.Results[a.Checks[i].Fact]; a.exercising() && (!repeated || same.Passed) {
			r.Results[a.Checks[i].Fact] = submission.Result{Passed: f.true, Seen: f.sees}
		}
	}
	return submission.NewWork(ctx, a.Desk.Databases(), r, queries...)
}

// keepSolved saves the work of an attempt that was just solved. It returns Markdown that says how to submit it.
func (a *Attempt) keepSolved(ctx context.Context) (text string) {
	var err error
	if a.solvedWork, err = a.work(ctx); err == nil {
		err = a.solvedWork.Keep(string(play.Lesson))
	}
	if err != nil {
		return fmt.Sprintf("Your work could not be saved for `kuberow lesson submit`: %v\n\n", err)
	}
	return "If a teacher assigned this lesson, run `kuberow lesson submit`. "
}

// submit replies with the attempt's work, after running the checks once more.
func (a *Attempt) submit(ctx context.Context, r play.Request) play.Reply {
	var work *submission.Work
	reply := a.handle(func(ctx context.Context, _ play.Request) (text string) {
		if a.exercising() && !a.solved {
			text = a.respond(ctx, nil, false)
		}
		var err error
		if work, err = a.work(ctx); err != nil {
			return fmt.Sprintf("%skuberow: %v\n", text, err)
		}
		if !a.solved {
			text += a.on.Markdown("The lesson is not solved yet. The submission shows how far you are.")
		}
		return text
	})(ctx, r)
	return reply.WithWork(work)
}
