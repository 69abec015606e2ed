package manifestgrade

// A mark makes a criterion undecided, and so withholds the student's grade. A criterion gets one if its own commands
// reached something that did not run (here), or if its result changes with an assumption about that (suppose.go).

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	corev1 "k8s.io/api/core/v1"

	"kuberow/internal/model/imagemodel"
	"kuberow/simulator"
	"kuberow/walkthrough/classroom/internal/criteria"
	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/submission"
)

// A doubt is the reason for a mark.
type doubt struct{ reason, remedy string }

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

	review string // set if the only cause is a file that could not be read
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
	notRun, err := manifests.NotSimulated(ctx, r.db)
	if err != nil {
		return fmt.Errorf(reviewFailed, err)
	}
	r.findings = append(r.findings, notRun...)
	if err := r.markGuesses(ctx); err != nil {
		return err
	}
	for _, trial := range trials { // if a failure is undecided there, that plan might have been the best
		if trial == r.planTrial || !slices.ContainsFunc(r.results, isPlainFailure) {
			continue
		}
		if err := (&review{planTrial: trial, lab: r.lab}).markGuesses(ctx); err != nil {
			return err
		}
		for _, marked := range trial.results {
			isSame := func(own Result) bool { return isFailed(own) && own.Criterion == marked.Criterion }
			r.mark(doubt{marked.Review, marked.Remedy}, isSame)
		}
	}
	if reason := set.Unfinished(); reason != "" {
		r.mark(doubt{reason: reason + "; decide what it would have applied"}, isFailed)
	}
	return nil
}

// markGuesses needs no database.
func (r *review) markGuesses(ctx context.Context) error {
	r.markSteps()
	if err := r.markSuppositions(ctx, r.lab); err != nil {
		return err
	}
	return r.markStuckContainers(ctx)
}

func (r *review) markSteps() {
	for step := range r.steps {
		if !r.entersPod(step) { // its guesses come from the pods that it started
			continue
		}
		guesses := r.guesses.during(step)
		slices.SortStableFunc(guesses, func(a, b imagemodel.Guess) int { return int(a.Kind - b.Kind) })
		for _, g := range guesses {
			if d := guessedResult(g); d.reason != "" {
				r.markReaders(d, always, step)
			}
			if g.Kind == imagemodel.ReadLog {
				r.markLogReaders(g, step)
			}
			if g.Kind == imagemodel.ReadLog || g.Kind == imagemodel.Entered || g.Kind == imagemodel.Connected {
				r.markMissingFiles(g, step)
			}
		}
	}
}

// markReaders marks the criteria that read a step, unless they fail for another reason.
func (r *review) markReaders(d doubt, applies func(Result) bool, step int) {
	r.mark(d, func(result Result) bool {
		f, isKnown := r.failures[result.Criterion]
		hasOtherCause := isKnown && (f.isCertain || step >= f.steps) || slices.Contains(r.lost, result.Criterion)
		failsAnyway := isFailed(result) && hasOtherCause
		return applies(result) && !failsAnyway && r.reads(result, step)
	})
}

// guessedResult returns why a guess makes a step's result unknown, or the zero value.
func guessedResult(g imagemodel.Guess) doubt {
	server := containerOf(g)
	var reason string
	switch {
	case g.Probe:
		return doubt{}
	case g.Kind == imagemodel.GuessedCommand:
		return doubt{reason: fmt.Sprintf("%s is not simulated in %s; decide what it does", g.What, server)}
	case g.What != "" && (g.Kind == imagemodel.GuessedResponse || g.Kind == imagemodel.GuessedClosedPort):
		reason = fmt.Sprintf("%s is not simulated; decide how %s responds", g.What, server)
	case g.Kind == imagemodel.GuessedResponse:
		reason = fmt.Sprintf("the response for %s came from a placeholder for %s; decide what the real server sends",
			g.Path, server)
	case g.Kind == imagemodel.GuessedClosedPort:
		reason = fmt.Sprintf("decide whether %s listens on port %d, which it does not declare", server, g.Port)
	case g.Kind == imagemodel.GuessedOpenPort && g.AnyPort:
		reason = fmt.Sprintf("decide whether %s listens on port %d; it declares none", server, g.Port)
	default:
		return doubt{}
	}
	return doubt{reason, serverEntry(g.Image)}
}

// serverEntry returns an entry of images, with capitals for what only the teacher knows.
func serverEntry(image string) string {
	return entryFor(image, `ports: [PORT], declaredPorts: true, paths: {"/*": {body: TEXT}}`)
}

func taskEntry(image string) string { return entryFor(image, "taskExitCode: 0") }

// entryFor leaves out the account and the tag, in which students differ.
func entryFor(image, fields string) string {
	name, _ := imagemodel.Split(image)
	if strings.Contains(name, "/") {
		name = "*/" + path.Base(name)
	}
	return fmt.Sprintf("{name: %q, %s}", name, fields)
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
		reason := fmt.Sprintf("%s needs %s, which is not simulated", containerOf(g), g.What)
		r.markReaders(doubt{reason: reason + decide}, always, step)
	}
	if r.didNotRun(log) {
		r.markReaders(doubt{reason: "the program of " + containerOf(log) + " did not run" + decide}, isFailed, step)
	}
}

// markMissingFiles marks the readers of a step that reached a pod in which something did not run, and so wrote no
// files. If the lab describes that image, a result that passes without them counts.
func (r *review) markMissingFiles(reached imagemodel.Guess, step int) {
	for _, g := range r.missingFilesIn(reached) {
		d := doubt{reason: missingFiles(g) + "; decide what they hold"}
		r.markReaders(d, isFailed, step)
		_, isTask := r.lab.Images.TaskExitCode(g.Image)
		if _, waited := r.guessOf(g, imagemodel.GuessedResult); waited {
			d.remedy = taskEntry(g.Image)
		} else {
			d.remedy = entryFor(g.Image, "ports: []")
		}
		if !isTask && simulator.DescriptionOf(g.Image, r.lab.Images) == nil {
			r.markReaders(d, always, step)
		}
	}
}

// missingFilesIn returns what did not run in a pod, or in another that could have written to its volumes.
func (r *review) missingFilesIn(pod imagemodel.Guess) []imagemodel.Guess {
	i := slices.IndexFunc(r.pods, func(p *corev1.Pod) bool { return p.Namespace == pod.Namespace && p.Name == pod.Pod })
	isShared := func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil || v.HostPath != nil || v.NFS != nil }
	mayShare := i < 0 || slices.ContainsFunc(r.pods[i].Spec.Volumes, isShared)
	return slices.DeleteFunc(r.guesses.withHidden().where(imagemodel.GuessedFiles), func(g imagemodel.Guess) bool {
		return !isSamePod(g, pod) && (!g.Shared || !mayShare || g.Namespace != pod.Namespace)
	})
}

func missingFiles(g imagemodel.Guess) string {
	return fmt.Sprintf("%s is not simulated, so the files of %s may be missing", g.What, containerOf(g))
}
