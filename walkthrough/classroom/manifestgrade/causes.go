package manifestgrade

// The causes that kuberow diagnose finds, as far as they are the student's.

import (
	"context"
	"slices"
	"strings"
	"time"

	"kuberow/server"
	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/inspect/diagnose"
)

const createdSQL = `SELECT live.key FROM live JOIN kv USING (id) WHERE create_revision > (SELECT revision FROM lab)`

// idleAutoscalersSQL finds those that lack metrics while their target has no ready pod. That is only an effect.
const idleAutoscalersSQL = `
	SELECT a.key FROM all_objects AS a, json_each(a.json, '$.status.conditions') AS c, all_objects AS target
	WHERE a.resource = 'horizontalpodautoscalers' AND c.value ->> 'reason' = 'FailedGetResourceMetric'
		AND target.namespace = a.namespace AND target.name = a.json ->> '$.spec.scaleTargetRef.name'
		AND target.kind = a.json ->> '$.spec.scaleTargetRef.kind' AND target.json -> '$.status.readyReplicas' IS NULL`

// diagnose finds the trial's causes, unless it has them.
func (r *review) diagnose(ctx context.Context) error {
	if r.diagnosed {
		return nil
	}
	var idle []string
	if err := r.db.SelectContext(ctx, &idle, idleAutoscalersSQL); err != nil {
		return err
	}
	report, err := diagnose.Run(ctx, r.db, diagnose.Options{Logs: true})
	if err == nil {
		r.causes, err = r.withDescribedPorts(ctx, report.Findings)
	}
	if err != nil {
		return err
	}
	if len(r.causes) > len(idle) {
		r.causes = slices.DeleteFunc(r.causes, func(f diagnose.Finding) bool { return slices.Contains(idle, f.Key) })
	}
	r.diagnosed = true
	return nil
}

// reportCauses lists each cause that the manifests also have without the lab's commands. A command can break right work
// on purpose, or reveal a fault, so the other causes are listed only if a command's criterion has failed.
func (r *review) reportCauses(ctx context.Context) error {
	if err := r.diagnose(ctx); err != nil || len(r.causes) == 0 {
		return err
	}
	own := r.causes
	if r.lab.hasCommands() {
		var err error
		if own, err = r.causesWithoutCommands(ctx); err != nil {
			return err
		}
	}
	for _, f := range r.causes {
		isSame := func(other diagnose.Finding) bool { return other.Key == f.Key && other.Rule == f.Rule }
		i := slices.IndexFunc(own, isSame)
		var err error
		switch {
		case i >= 0:
			err = r.reportCause(ctx, own[i], "")
		case r.failsAfterCommand():
			err = r.reportCause(ctx, f, "After the lab's commands: ")
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// causesWithoutCommands diagnoses a run that has only the manifests, and waits as long as the trial did.
func (r *review) causesWithoutCommands(ctx context.Context) ([]diagnose.Finding, error) {
	bare := r.lab.preparation()
	bare.Steps = nil
	plain, err := r.replay(ctx, bare, func(_ *planTrial, d *play.Desk) error {
		var now int64
		if err := d.Database().GetContext(ctx, &now, nowSQL); err != nil {
			return err
		}
		var end int64
		if err := r.db.GetContext(ctx, &end, nowSQL); err != nil || end <= now {
			return err
		}
		return server.Advance(d.Cluster(), min(time.Duration(end-now), maxProbeTime))
	})
	if err != nil {
		return nil, err
	}
	db, err := openForGrading(ctx, databaseIn(plain.dir))
	if err != nil {
		return nil, err
	}
	defer func() { _ = db.Close() }()
	err = (&review{plain, r.lab, db}).diagnose(ctx)
	return plain.causes, err
}

// nowSQL returns the time of the last write, in nanoseconds.
const nowSQL = `SELECT at FROM request ORDER BY revision DESC LIMIT 1`

// failsAfterCommand reports whether a visible criterion has failed that can see what a command did.
func (r *review) failsAfterCommand() bool {
	hasRun := r.lab.Steps != nil
	for _, result := range r.visibleResults(r.lab) {
		c := r.lab.criterionOf(result)
		hasRun = hasRun || c != nil && c.Run != nil
		if hasRun && isFailed(result) && !r.failures[result.Criterion].isCertain {
			return true
		}
	}
	return false
}

// reportCause also lists the cause's other workloads, which diagnose reports only once.
func (r *review) reportCause(ctx context.Context, f diagnose.Finding, prefix string) error {
	message := prefix + f.Cause
	for _, d := range f.Details {
		message += " " + d.Topic + ": " + strings.Join(d.Lines, "; ")
	}
	r.report(manifests.Failing, f.Title(), message)
	const rootsSQL = `SELECT key FROM all_objects WHERE json -> '$.metadata.ownerReferences' IS NULL`
	var roots []string
	if err := r.db.SelectContext(ctx, &roots, rootsSQL); err != nil {
		return err
	}
	for _, s := range f.Affects {
		if manifests.IsWorkload(s.Kind) && slices.Contains(roots, s.Key) {
			r.report(manifests.Failing, diagnose.Finding{Symptom: s}.Title(), "It has the same cause as "+f.Object()+".")
		}
	}
	return nil
}

// isOfProgram reports whether a container started, and then failed for a reason that only its program knows.
func isOfProgram(f diagnose.Finding) bool {
	return slices.Contains([]string{"crash", "probe", "liveness", "init-container", "job-failed"}, f.Rule)
}
