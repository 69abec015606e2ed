package manifestgrade

// A mark needs three things: something that the grader guessed or could not apply, evidence that the graded cluster
// needed it, and a criterion that depends on it. criteria.go finds the last.

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/model/imagemodel"
	"kuberow/tables"
	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/inspect/diagnose"
)

// A review marks the results of one trial, whose cluster has stopped. The most specific reasons come first.
type review struct {
	*planTrial
	lab  *Lab
	set  *manifests.Set
	db   *sqlx.DB
	task *Task

	objects []clusterObject
}

type clusterObject struct {
	Kind, Name string
	Created    bool // after the lab's setup
}

const createdSQL = `SELECT live.key FROM live JOIN kv USING (id) WHERE create_revision > (SELECT revision FROM lab)`

// Every namespace gets the two objects that are left out.
const objectsSQL = `
	SELECT kind, name, key IN (` + createdSQL + `) AS created FROM all_objects
	WHERE resource <> 'events' AND kind IS NOT NULL
		AND (kind, name) NOT IN (VALUES ('ServiceAccount', 'default'), ('ConfigMap', 'kube-root-ca.crt'))`

// review explains the trial's failures, and marks its doubtful results.
func (t *planTrial) review(ctx context.Context, task *Task, l *Lab, set *manifests.Set) error {
	db, err := openForGrading(ctx, databaseIn(t.dir))
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	r := &review{planTrial: t, lab: l, set: set, db: db, task: task}
	notRun, err := manifests.NotSimulated(ctx, db)
	if err != nil {
		return err
	}
	t.findings = append(t.findings, notRun...)
	r.markGuessedSteps()
	if !slices.ContainsFunc(t.results, isFailed) && len(t.stuck) == 0 { // there is nothing to mark
		return ctx.Err()
	}
	if err := db.SelectContext(ctx, &r.objects, objectsSQL); err != nil {
		return err
	}
	if err := r.diagnose(ctx); err != nil { // the points still hold, but nothing shows whose the failures are
		r.mark(err.Error(), isFailed)
	}
	r.reportProxiedErrors()
	if err := r.markSuppositions(ctx); err != nil {
		return err
	}
	if err := r.markStuckPods(ctx); err != nil {
		return err
	}
	r.markSelectors()
	r.markWantedObjects()
	if err := r.markMissingContent(ctx); err != nil {
		return err
	}
	if reason := set.Unfinished(); reason != "" && t.score() <= 0 {
		t.mark(reason, isFailed)
	}
	return ctx.Err()
}

// idleAutoscalersSQL finds those that lack metrics while their target has no ready pod. That is only an effect.
const idleAutoscalersSQL = `
	SELECT a.key FROM all_objects AS a, json_each(a.json, '$.status.conditions') AS c, all_objects AS target
	WHERE a.resource = 'horizontalpodautoscalers' AND c.value ->> 'reason' = 'FailedGetResourceMetric'
		AND target.namespace = a.namespace AND target.name = a.json ->> '$.spec.scaleTargetRef.name'
		AND target.kind = a.json ->> '$.spec.scaleTargetRef.kind' AND target.json -> '$.status.readyReplicas' IS NULL`

// diagnose adds the causes that kuberow diagnose finds to the feedback.
func (r *review) diagnose(ctx context.Context) error {
	r.diagnosed = true
	report, err := diagnose.Run(ctx, r.db, diagnose.Options{Logs: true})
	if err == nil {
		r.causes, err = r.withDescribedPorts(ctx, report.Findings)
	}
	if err != nil {
		return err
	}
	var idle []string
	if err := r.db.SelectContext(ctx, &idle, idleAutoscalersSQL); err != nil {
		return err
	}
	for _, f := range r.causes {
		if slices.Contains(idle, f.Key) && len(r.causes) > len(idle) {
			continue
		}
		message := f.Cause
		for _, d := range f.Details {
			message += " " + d.Topic + ": " + strings.Join(d.Lines, "; ")
		}
		r.findings = append(r.findings, manifests.NewFinding(manifests.Failing, f.Title(), message))
	}
	return nil
}

// markGuessedSteps marks the passes and failures that depend on what the simulator guessed during a step.
func (r *review) markGuessedSteps() {
	for i := range r.steps {
		guesses := r.guesses.during(i)
		responses := r.guesses.where(imagemodel.GuessedResponse)
		if responses != nil && r.verb(i) == "logs" { // which may quote an earlier response
			guesses = append(guesses, responses...)
		}
		if guesses != nil && !r.entersPod(i) { // they come from the pods that it started
			continue
		}
		slices.SortStableFunc(guesses, func(a, b imagemodel.Guess) int { return int(a.Kind - b.Kind) })
		for _, g := range guesses {
			if reason := guessedResult(g); reason != "" {
				r.markReaders(reason, func(Result) bool { return true }, i)
				break
			}
		}
	}
}

// guessedResult returns why a guess makes a step's result unknown, or "".
func guessedResult(g imagemodel.Guess) string {
	switch {
	case g.Probe:
		return ""
	case g.Kind == imagemodel.GuessedResponse:
		return fmt.Sprintf("the response for %s came from a placeholder for %s", g.Path, containerOf(g))
	case g.Kind == imagemodel.GuessedClosedPort:
		return fmt.Sprintf("a guessed port decided this: %s does not declare port %d", containerOf(g), g.Port)
	case g.Kind == imagemodel.GuessedOpenPort && g.AnyPort:
		return fmt.Sprintf("a guessed port decided this: %s declares none, and got a connection to %d",
			containerOf(g), g.Port)
	case g.Kind == imagemodel.GuessedCommand:
		return fmt.Sprintf("%s is not simulated in %s", g.What, containerOf(g))
	}
	return ""
}

func containerOf(g imagemodel.Guess) string {
	return fmt.Sprintf("%s in Pod %s/%s", g.Image, g.Namespace, g.Pod)
}

// explain returns why the student's own cluster may have had an object of a kind, or "".
func (r *review) explain(l manifests.Lack) string {
	for _, o := range r.objects {
		if o.Kind == l.Kind {
			l.Existing = append(l.Existing, o.Name)
			l.Created = l.Created || o.Created
		}
	}
	if l.Referenced { // it is missing in its namespace, whatever other namespaces have
		l.Existing = nil
	}
	return r.set.Explain(l)
}

func referenced(kind, name string) manifests.Lack {
	return manifests.Lack{Kind: kind, Names: []string{name}, Referenced: true}
}

// markUsers marks the failures that read a step, or look at objects of some kinds.
func (r *review) markUsers(reason string, kinds ...string) {
	r.markKinds(reason, kinds...)
	r.markReaders(reason, isFailed, r.stepsWhere(func(int) bool { return true })...)
}

func (r *review) markKinds(reason string, kinds ...string) {
	r.mark(reason, func(result Result) bool {
		t := r.termsOf(result)
		return isFailed(result) && slices.ContainsFunc(slices.Concat(t.kinds, t.sources), func(kind string) bool {
			return slices.Contains(kinds, kind) && !manifests.IsWorkload(kind)
		})
	})
}

func (r *review) stepsWhere(matches func(step int) bool) (steps []int) {
	for i := range r.steps {
		if matches(i) {
			steps = append(steps, i)
		}
	}
	return steps
}

// markStuckPods marks all failures if a pod does not work, and lacked something that the simulator cannot provide.
func (r *review) markStuckPods(ctx context.Context) error {
	var unhealthy []string
	err := tables.Select(ctx, r.db, &unhealthy, `SELECT namespace || '/' || pod FROM unhealthy_pods WHERE node <> ''`)
	if err != nil {
		return err
	}
	for _, g := range r.guesses.during(betweenSteps) { // these name the server, not the pod that needs it
		isAnswer := g.Kind == imagemodel.GuessedClosedPort || g.Kind == imagemodel.GuessedResponse
		if isAnswer && !g.Probe && slices.ContainsFunc(r.causes, isOfProgram) {
			r.mark(guessedResult(g), isFailed)
		}
	}
	for _, g := range r.guesses.where(imagemodel.GuessedFiles, imagemodel.GuessedUnknownHost) {
		reason := ""
		switch {
		case !slices.Contains(unhealthy, g.Namespace+"/"+g.Pod):
		case g.Kind == imagemodel.GuessedFiles:
			reason = missingFiles(g)
		case r.isServiceName(g.What):
			service, _, _ := strings.Cut(g.What, ".")
			reason = r.explain(referenced("Service", service))
		default:
			reason = fmt.Sprintf("%s needs %s, which is outside the cluster", containerOf(g), g.What)
		}
		if reason != "" {
			r.mark(reason, isFailed)
		}
	}
	return nil
}

func missingFiles(g imagemodel.Guess) string {
	return fmt.Sprintf("%s is not simulated, so the files of %s may be missing", g.What, containerOf(g))
}

// isServiceName reports whether a host has the form SERVICE, SERVICE.NAMESPACE or SERVICE.NAMESPACE.svc.
func (r *review) isServiceName(host string) bool {
	labels := strings.Split(host, ".")
	return len(labels) == 1 || r.exists("Namespace", labels[1]) || slices.Contains(labels, "svc")
}

// exists accepts any kind for "".
func (r *review) exists(kind, name string) bool {
	return slices.ContainsFunc(r.objects, func(o clusterObject) bool {
		return o.Name == name && (kind == "" || o.Kind == kind)
	})
}

// markSelectors marks the failures that may follow from a Service whose pods were not applied.
func (r *review) markSelectors() {
	for _, f := range r.causes {
		if f.Rule != "selector" {
			continue
		}
		if reason := r.explain(manifests.Lack{Kind: "Pod", Names: []string{f.Name}}); reason != "" {
			r.markUsers(reason, "Service")
		}
	}
}

// markWantedObjects marks the failures of criteria and steps that look for an object which was not applied.
// Any failure may follow from a workload, so that reason comes last.
func (r *review) markWantedObjects() {
	var workloads []string
	for _, result := range r.results {
		if isFailed(result) {
			workloads = append(workloads, r.forEachLack(r.termsOf(result), func(reason string) {
				r.mark(reason, func(other Result) bool { return other.Criterion == result.Criterion })
			})...)
		}
	}
	for i := range r.steps {
		markReaders := func(reason string) { r.markReaders(reason, isFailed, i) }
		workloads = append(workloads, r.forEachLack(r.termsOfStep(i), markReaders)...)
	}
	if workloads != nil {
		r.mark(workloads[0], isFailed)
	}
}

// forEachLack calls mark for each missing object that has an explanation, but returns the reasons for workloads.
func (r *review) forEachLack(t terms, mark func(reason string)) (workloads []string) {
	names := slices.DeleteFunc(t.names, func(name string) bool {
		isStep := slices.ContainsFunc(r.steps, func(s StepResult) bool { return s.Name == name })
		isKind := manifests.KindOf(name) != "" // which is next to other kinds in every script
		return isStep && !r.exists("", name) || isKind || r.exists("Namespace", name)
	})
	for _, kind := range t.kinds {
		lack := manifests.Lack{Kind: kind, Names: t.namesOf(kind)}
		if lack.Names == nil {
			lack.Names = slices.Concat(names, t.hosts)
		}
		switch reason := r.explain(lack); {
		case reason == "":
		case manifests.IsWorkload(kind):
			workloads = append(workloads, reason)
		default:
			mark(reason)
		}
	}
	return workloads
}

const deadEndsSQL = `
	SELECT name FROM all_objects AS s WHERE kind = 'Service' AND json ->> '$.spec.type' <> 'ExternalName'
	EXCEPT SELECT json ->> '$.metadata.labels."kubernetes.io/service-name"' FROM all_objects
	WHERE kind = 'EndpointSlice' AND json -> '$.endpoints[0]' IS NOT NULL`

// markMissingContent marks the failures that read a step which may have missed a file or a log.
// A step that reached no pod has missed neither.
func (r *review) markMissingContent(ctx context.Context) error {
	var deadEnds []string
	if err := r.db.SelectContext(ctx, &deadEnds, deadEndsSQL); err != nil {
		return err
	}
	// An empty stand-in can itself be behind a cause.
	hasCause := r.standIns == nil && slices.ContainsFunc(r.causes, func(f diagnose.Finding) bool { return f.Certain })
	readers := r.stepsWhere(func(i int) bool {
		isExplained := r.steps[i].Status != 0 && (hasCause || r.reachesNoPod(i, deadEnds))
		return !isExplained && len(r.termsOfStep(i).hosts) == 0 && r.entersPod(i)
	})
	markUnknown := func(reason string) {
		if slices.ContainsFunc(r.causes, isOfProgram) {
			r.mark(reason, isFailed)
		}
		r.markReaders(reason, isFailed, readers...)
	}
	for _, s := range r.standIns {
		r.markKinds(s.reason, s.kind)
		markUnknown(s.reason)
	}
	if reason := r.set.NodeFiles(r.plan); reason != "" {
		markUnknown(reason)
	}
	if guesses := r.guesses.where(imagemodel.GuessedFiles); guesses != nil {
		r.markReaders(missingFiles(guesses[0]), isFailed, readers...)
	}
	if guesses := r.guesses.where(imagemodel.GuessedProgram, imagemodel.GuessedFiles); guesses != nil {
		logs := r.stepsWhere(func(i int) bool { return r.verb(i) == "logs" })
		r.markReaders(containerOf(guesses[0])+" did not run, so it has no log", isFailed, logs...)
	}
	return nil
}

// isOfProgram reports whether a container started, and then failed for a reason that only its program knows.
func isOfProgram(f diagnose.Finding) bool {
	return slices.Contains([]string{"crash", "probe", "liveness", "init-container", "job-failed"}, f.Rule)
}
