package drill

import (
	"context"
	"fmt"

	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
)

const (
	factSolved  = "requests succeed"
	factUnaided = "the student did not give up"
)

// Unaided is the criterion of the [Rubric] that viewing the solution fails.
const Unaided = factUnaided

// Name identifies the drill in submissions.
func (o Options) Name() string {
	name := "drill-" + o.Seed
	if o.Admin { // a prefix, because any suffix could be part of a seed
		name = "admin-" + name
	}
	if o.Faults == 0 {
		return name
	}
	return fmt.Sprintf("%s-faults-%d", name, o.Faults)
}

// Rubric returns what lab.FromRubric needs to grade the drill with a name from [Options.Name].
func Rubric(name string) submission.Rubric {
	return submission.Rubric{Name: name, Checks: []submission.Check{{Fact: factSolved}, {Fact: factUnaided}}}
}

// work returns the drill's history and result. The caller holds s.mu.
func (s *session) work(ctx context.Context) (*submission.Work, error) {
	r := submission.Receipt{Exercise: s.options.Name(), Start: s.broken.revision, Results: map[string]submission.Result{
		factSolved:  {Passed: s.solved(), Seen: describe(s.result)},
		factUnaided: {Passed: !s.gaveUp},
	}}
	r.Hints = s.diagnoses
	for _, i := range s.incidents {
		r.Hints += i.hintsShown
	}
	changes, err := s.changesSince(ctx, s.broken)
	if err != nil {
		return nil, err
	}
	for _, c := range changes {
		if c.isOnNode() {
			r.NodeFiles = append(r.NodeFiles, c.by.Key)
		}
	}
	return submission.NewWork(ctx, s.desk.Databases(), r)
}

// keepSolved saves the work of a solved drill, and returns a line that says how to submit it.
func (s *session) keepSolved(ctx context.Context) string {
	work, err := s.work(ctx)
	if err == nil {
		err = work.Keep(string(play.Drill))
	}
	if err != nil {
		return fmt.Sprintf("Your work could not be saved for kuberow drill submit: %v\n", err)
	}
	s.finished = true
	return "If a teacher assigned this drill, run: kuberow drill submit\n"
}

// submit replies with the drill's work, after sending requests once more.
func (s *session) submit(ctx context.Context, r play.Request) play.Reply {
	reply := s.checkNow(ctx, r)
	s.mu.Lock()
	defer s.mu.Unlock()
	work, err := s.work(ctx)
	if err != nil {
		reply.Text += fmt.Sprintf("kuberow: %v\n", err)
	} else if !s.solved() {
		reply.Text += "The shop is still down. The submission shows how far you are.\n"
	}
	reply.Output = ""
	return reply.WithWork(work)
}
