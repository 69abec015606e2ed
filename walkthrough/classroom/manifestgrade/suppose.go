package manifestgrade

// If the exit of a container is unknown, the grader tries another one. The results that change rest on that exit.

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kuberow/internal/model/imagemodel"
)

// A supposition is another exit for one kind of container. In the run that counts, a Job or an init container
// succeeds, and the others keep running.
type supposition struct {
	kind     imagemodel.GuessKind
	exitCode int
	doubts   func(Result) bool
	question string
}

var suppositions = []supposition{
	{imagemodel.GuessedResult, 1, always, "succeeds"},
	{imagemodel.GuessedSetting, 1, always, "starts"},
	{imagemodel.GuessedEnd, 0, isFailed, "completes"}, // a placeholder's readiness is part of the lab's contract
}

func always(Result) bool { return true }

// assumeExit is the cluster's AssumeExit.
func (t *planTrial) assumeExit(g imagemodel.Guess) (code int, exits bool) {
	t.guesses.add(g)
	code, exits = t.exits[g.Kind]
	return code, exits || g.Kind == imagemodel.GuessedResult
}

// markSuppositions starts a cluster for each kind of unknown exit that the trial met.
func (t *planTrial) markSuppositions(ctx context.Context, l *Lab) error {
	for _, s := range suppositions {
		guesses := t.guesses.withHidden().where(s.kind)
		isOpen := func(r Result) bool { return r.Review == "" && s.doubts(r) && !slices.Contains(t.lost, r.Criterion) }
		if guesses == nil || !slices.ContainsFunc(t.results, isOpen) {
			continue
		}
		other, err := t.regrade(ctx, l, premise{exits: map[imagemodel.GuessKind]int{s.kind: s.exitCode}})
		if err != nil {
			return err
		}
		t.mark(s.reason(guesses), func(r Result) bool { return isOpen(r) && other.disagrees(r) })
	}
	return nil
}

// reason names one of the replicas that have the same unknown.
func (s supposition) reason(guesses []imagemodel.Guess) string {
	var questions []string
	for i, g := range guesses {
		isSame := func(earlier imagemodel.Guess) bool { return earlier.Image == g.Image && earlier.What == g.What }
		if !slices.ContainsFunc(guesses[:i], isSame) {
			questions = append(questions,
				fmt.Sprintf("decide whether %s %s, since %s is not simulated", containerOf(g), s.question, g.What))
		}
	}
	return strings.Join(questions, "; ")
}
