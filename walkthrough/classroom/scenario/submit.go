package scenario

import (
	"context"
	"fmt"
	"time"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/scenario/format"
	"kuberow/walkthrough/classroom/submission"
)

// Submissions store results under these names, which therefore have none of the author's prose.
const factFinished = "the last page is reached"

func stepFact(step int) string { return fmt.Sprint("step ", step) }

var notInName = lazyregexp.New(`[^\pL\pN._-]+`)

// Rubric returns what lab.FromRubric needs to grade a scenario. Its checks are scripts, which no grader repeats.
func Rubric(s *format.Scenario) submission.Rubric {
	rubric := submission.Rubric{Name: "scenario-" + notInName().ReplaceAllString(s.Name, "-"), Version: s.Identity()}
	for _, page := range s.Pages {
		if page.Verify != nil {
			rubric.Checks = append(rubric.Checks, submission.Check{Fact: stepFact(page.Step)})
		}
	}
	if rubric.Checks == nil { // scenarios without scripts share one identity, so only the name tells them apart
		rubric.Version = ""
	}
	rubric.Checks = append(rubric.Checks, submission.Check{Fact: factFinished})
	return rubric
}

// results returns the checks that have run, by fact.
func (a *attempt) results() map[string]submission.Result {
	results := map[string]submission.Result{factFinished: {Passed: a.finished()}}
	for step, result := range a.Results {
		results[stepFact(step)] = result
	}
	if stuck := a.Results[a.page().Step]; stuck.Broken { // stopping at a broken check is not the student's failure
		results[factFinished] = stuck
	}
	return results
}

func (a *attempt) progress() play.Progress {
	progress := play.Progress{Solved: true, SawSolution: a.SawSolution}
	if a.solutionText(screen.Screen{}) == "" {
		progress.NoSolution = "this page has no hidden solution"
	}
	results := a.results()
	for _, check := range Rubric(a.scenario).Checks {
		result := results[check.Fact]
		if result.Broken {
			check.Fact += " (broken)"
		}
		progress.Checks = append(progress.Checks, play.Condition{Fact: check.Fact, Passed: result.Passed, Seen: result.Seen})
		progress.Solved = progress.Solved && result.Passed
	}
	return progress
}

func (a *attempt) work(ctx context.Context) (*submission.Work, error) {
	rubric := Rubric(a.scenario)
	r := submission.Receipt{
		Exercise: rubric.Name, Version: rubric.Version, Start: a.Start, Now: time.Now().Unix(),
		Results: a.results(), Solution: a.SawSolution,
	}
	for _, check := range rubric.Checks {
		r.Facts = append(r.Facts, check.Fact)
	}
	for _, shown := range a.Hints {
		r.Hints += shown
	}
	return submission.NewWork(ctx, a.desk.Databases(), r)
}

// submit runs no check, because a script may change the cluster.
func (s *session) submit(ctx context.Context, _ play.Request) (reply play.Reply) {
	work, err := s.work(ctx)
	if err != nil {
		reply.Text = fmt.Sprintf("kuberow: %v\n", err)
	} else if !s.progress().Solved {
		reply.Text = "The scenario is not solved. The submission shows which checks have passed.\n"
	}
	return reply.WithWork(work)
}
