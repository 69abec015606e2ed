package manifestgrade

// A mark makes a criterion undecided, and so withholds the student's grade. It needs something that the simulator could
// not run and the lab does not describe, and a result that rests on it. What the lab's cluster lacks is no such thing.

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/model/imagemodel"
	"kuberow/walkthrough/classroom/internal/criteria"
	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/submission"
	"kuberow/walkthrough/inspect/diagnose"
)

// A review reads one trial, whose cluster has stopped.
type review struct {
	*planTrial
	lab *Lab
	db  *sqlx.DB
}

const reviewFailed = submission.CheckerFailed + "review the results: %w"

// openReview opens the trial's database, once for the marks and the feedback, since each connection parses the schema.
func (t *planTrial) openReview(ctx context.Context, l *Lab) (*review, error) {
	db, err := openForGrading(ctx, databaseIn(t.dir))
	if err != nil {
		return nil, fmt.Errorf(reviewFailed, err)
	}
	return &review{t, l, db}, nil
}

func (r *review) close() { _ = r.db.Close() } // nothing was written

// A failure is what made a criterion of lab.yaml fail.
type failure struct {
	steps     int  // those of the trial up to its first command that failed, or else before its commands
	isCertain bool // the manifests do not state what it expects, whatever their programs do
}

// controlledKinds can be missing because a pod does not work, unless they have a manifest.
var controlledKinds = strings.Fields("Pod Job ReplicaSet PersistentVolumeClaim Endpoints EndpointSlice Event")

// failsForCertain reports whether objects are missing or differ outside their status. They may be alternatives, so
// that must hold for all.
func (t *planTrial) failsForCertain(outcomes []criteria.Outcome) (isCertain bool) {
	isControlled := func(e *criteria.Expectation) bool { return slices.Contains(controlledKinds, e.Kind) }
	isStated := func(d criteria.Difference) bool { return len(d.Path) > 0 && d.Path[0].Name != "status" }
	for _, o := range outcomes {
		defines := func(m manifests.Object) bool { return o.Object != nil && m.Ref() == o.Object.String() }
		switch {
		case o.Passed || o.Object == nil && o.Wanted == nil:
		case slices.ContainsFunc(o.Wanted, isControlled) && !slices.ContainsFunc(t.applied, defines):
			return false
		case o.Object != nil && !slices.ContainsFunc(o.Differences, isStated):
			return false
		default:
			isCertain = true
		}
	}
	return isCertain
}

// markUndecided marks the results of the best of some trials. The most specific reasons come first.
func (r *review) markUndecided(ctx context.Context, set *manifests.Set, trials []*planTrial) error {
	if err := r.markGuesses(ctx); err != nil {
		return err
	}
	for _, trial := range trials { // if a failure is undecided there, that plan might have been the best
		if trial == r.planTrial || !slices.ContainsFunc(r.results, isPlainFailure) {
			continue
		}
		other, err := trial.openReview(ctx, r.lab)
		if err != nil {
			return err
		}
		err = other.markGuesses(ctx)
		other.close()
		if err != nil {
			return err
		}
		for _, marked := range other.results {
			r.mark(marked.Review, func(own Result) bool { return isFailed(own) && own.Criterion == marked.Criterion })
		}
	}
	if reason := set.Unfinished(); reason != "" {
		r.mark(reason+"; decide what it would have applied", isFailed)
	}
	return nil
}

func (r *review) markGuesses(ctx context.Context) error {
	if err := r.markStepsAndPods(ctx); err != nil {
		return fmt.Errorf(reviewFailed, err)
	}
	return r.markSuppositions(ctx, r.lab)
}

func (r *review) markStepsAndPods(ctx context.Context) error {
	notRun, err := manifests.NotSimulated(ctx, r.db)
	if err != nil {
		return err
	}
	r.findings = append(r.findings, notRun...)
	for i := range r.steps {
		if r.entersPod(i) { // otherwise, its guesses come from the pods that it started
			r.markGuessedStep(i)
		}
	}
	if !slices.ContainsFunc(r.results, r.mayRestOnPrograms) {
		return ctx.Err()
	}
	var stuck []imagemodel.Guess
	if err := r.db.SelectContext(ctx, &stuck, stuckSQL); err != nil {
		return err
	}
	for _, c := range r.crashes {
		stuck = append(stuck, imagemodel.Guess{
			Namespace: c.pod.Namespace, Pod: c.pod.Name, Container: c.status.Name, What: c.run.ContainerID,
		})
	}
	broken := r.brokenAmong(stuck)
	r.markStuckContainers(stuck, broken)
	return r.markMissingFiles(ctx, broken)
}

// mayRestOnPrograms reports whether a result is a failure without a mark, which another program could avoid.
func (r *review) mayRestOnPrograms(result Result) bool {
	return isPlainFailure(result) && !r.failures[result.Criterion].isCertain
}

// markReaders marks the criteria that read a step, unless they fail for another reason.
func (r *review) markReaders(reason string, applies func(Result) bool, step int) {
	r.mark(reason, func(result Result) bool {
		f, isKnown := r.failures[result.Criterion]
		hasOtherCause := isKnown && (f.isCertain || step >= f.steps) || slices.Contains(r.lost, result.Criterion)
		failsAnyway := isFailed(result) && hasOtherCause
		return applies(result) && !failsAnyway && r.reads(result, step)
	})
}

// markGuessedStep marks the results that depend on what the simulator guessed during a step.
func (r *review) markGuessedStep(step int) {
	guesses := r.guesses.during(step)
	slices.SortStableFunc(guesses, func(a, b imagemodel.Guess) int { return int(a.Kind - b.Kind) })
	for _, g := range guesses {
		if reason := guessedResult(g); reason != "" {
			r.markReaders(reason, always, step)
		}
		if g.Kind == imagemodel.ReadLog {
			r.markLogReaders(g, step)
		}
	}
}

// guessedResult returns why a guess makes a step's result unknown, or "".
func guessedResult(g imagemodel.Guess) string {
	switch {
	case g.Probe:
		return ""
	case g.What != "" && (g.Kind == imagemodel.GuessedResponse || g.Kind == imagemodel.GuessedClosedPort):
		return fmt.Sprintf("%s is not simulated; decide how %s responds", g.What, containerOf(g))
	case g.Kind == imagemodel.GuessedResponse:
		return fmt.Sprintf("the response for %s came from a placeholder for %s; decide what the real server sends",
			g.Path, containerOf(g))
	case g.Kind == imagemodel.GuessedClosedPort:
		return fmt.Sprintf("decide whether %s listens on port %d, which it does not declare", containerOf(g), g.Port)
	case g.Kind == imagemodel.GuessedOpenPort && g.AnyPort:
		return fmt.Sprintf("decide whether %s listens on port %d; it declares none", containerOf(g), g.Port)
	case g.Kind == imagemodel.GuessedCommand:
		return fmt.Sprintf("%s is not simulated in %s; decide what it does", g.What, containerOf(g))
	}
	return ""
}

func containerOf(g imagemodel.Guess) string {
	return fmt.Sprintf("%s in Pod %s/%s", g.Image, g.Namespace, g.Pod)
}

func isSamePod(a, b imagemodel.Guess) bool { return a.Namespace == b.Namespace && a.Pod == b.Pod }

func isSameContainer(a, b imagemodel.Guess) bool {
	return isSamePod(a, b) && a.Container == b.Container
}

// guessOf returns a guess of some kinds about the same container as another.
func (r *review) guessOf(container imagemodel.Guess, kinds ...imagemodel.GuessKind) (imagemodel.Guess, bool) {
	for _, g := range r.guesses.withHidden().where(kinds...) {
		if isSameContainer(g, container) {
			return g, true
		}
	}
	return imagemodel.Guess{}, false
}

func (r *review) didNotRun(container imagemodel.Guess) bool {
	_, found := r.guessOf(container, imagemodel.GuessedProgram, imagemodel.DescribedProgram)
	return found
}

// markLogReaders marks the readers of a log that lacks what a program would have written, or may quote a placeholder.
func (r *review) markLogReaders(log imagemodel.Guess, step int) {
	const decide = "; decide what its log would say"
	if g, met := r.guessOf(log, imagemodel.GuessedPeer); met {
		r.markReaders(fmt.Sprintf("%s needs %s, which is not simulated", containerOf(g), g.What)+decide, always, step)
	}
	if r.didNotRun(log) {
		r.markReaders("the program of "+containerOf(log)+" did not run"+decide, isFailed, step)
	}
}

// stuckSQL finds the containers that have started, and are neither ready nor done. what is the ID of the last run.
const stuckSQL = `
	SELECT pod.namespace, pod.name AS pod, s.value ->> 'name' AS container,
		coalesce(s.value ->> 'containerID', '') AS what
	FROM all_objects AS pod, json_each(pod.json, '$.status') AS list,
		json_each(iif(list.key LIKE '%containerStatuses', list.value, '[]')) AS s
	WHERE pod.resource = 'pods' AND NOT s.value ->> 'ready' AND s.value ->> '$.state.terminated.exitCode' IS NOT 0
		AND (s.value -> '$.state.waiting' IS NULL OR s.value -> '$.lastState.terminated' IS NOT NULL)
	ORDER BY 1, 2, 3`

// markStuckContainers marks the failures if a container that the simulator ran does not work, and got less than its
// real counterpart would have. A described server gets no excuse, because the lab states how it responds.
func (r *review) markStuckContainers(stuck, broken []imagemodel.Guess) {
	for _, c := range stuck {
		if slices.Contains(broken, c) || r.didNotRun(c) {
			continue
		}
		question := fmt.Sprintf("; decide whether container %s of Pod %s/%s works", c.Container, c.Namespace, c.Pod)
		if g, met := r.guessOf(c, imagemodel.GuessedPeer); met {
			r.mark(g.What+" is not simulated"+question, r.mayRestOnPrograms)
		}
		for _, g := range r.guesses.where(imagemodel.GuessedFiles) {
			if g.Namespace == c.Namespace && (g.Pod == c.Pod || g.Shared) {
				r.mark(missingFiles(g)+question, r.mayRestOnPrograms)
			}
		}
	}
}

// brokenAmong returns the stuck containers whose last run failed without input from others. One whose own download or
// hook was guessed may lack files outside its volumes.
func (r *review) brokenAmong(stuck []imagemodel.Guess) (broken []imagemodel.Guess) {
	failures := append(r.guesses.where(imagemodel.FailedAlone), r.failedAhead...)
	for _, c := range stuck {
		isLastRun := func(g imagemodel.Guess) bool { return isSameContainer(g, c) && g.What == c.What }
		_, lacksFiles := r.guessOf(c, imagemodel.GuessedFiles)
		if !lacksFiles && slices.ContainsFunc(failures, isLastRun) {
			broken = append(broken, c)
		}
	}
	return broken
}

func missingFiles(g imagemodel.Guess) string {
	return fmt.Sprintf("%s is not simulated, so the files of %s may be missing", g.What, containerOf(g))
}

// markMissingFiles marks the failures of the steps that entered a pod, if a program did not write its files.
// A step that failed is left out if the cluster has a known fault, such as a broken container in that program's pod.
func (r *review) markMissingFiles(ctx context.Context, broken []imagemodel.Guess) error {
	guesses := r.guesses.where(imagemodel.GuessedFiles)
	if guesses == nil {
		return nil
	}
	if err := r.diagnose(ctx); err != nil {
		return err
	}
	isKnown := func(f diagnose.Finding) bool { return f.Certain && !isOfProgram(f) }
	isInBrokenPod := func(g imagemodel.Guess) bool {
		return slices.ContainsFunc(broken, func(b imagemodel.Guess) bool { return isSamePod(b, g) })
	}
	hasFault := slices.ContainsFunc(r.causes, isKnown) || slices.ContainsFunc(guesses, isInBrokenPod)
	for i, s := range r.steps {
		if r.entersPod(i) && (s.Status == 0 || !hasFault) {
			r.markReaders(missingFiles(guesses[0])+"; decide what they hold", isFailed, i)
		}
	}
	return nil
}
