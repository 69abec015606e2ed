package manifestgrade

// What the feedback reports once the points and marks are final. Nothing here can change them.

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/server"
	"kuberow/tables"
	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/inspect/diagnose"
)

// explain adds the findings that no points depend on.
func (r *review) explain(ctx context.Context) error {
	r.reportFailedSteps()
	if err := r.reportHostPaths(ctx); err != nil {
		return err
	}
	r.reportProxiedErrors()
	var seconds int // queried before the diagnosis, after which SQLite parses the schema again
	if err := r.db.GetContext(ctx, &seconds, probeTimeSQL); err != nil {
		return err
	}
	if err := r.reportCauses(ctx); err != nil {
		return err
	}
	if err := r.reportUnreadyTargets(ctx); err != nil {
		return err
	}
	wait := min(time.Duration(seconds)*time.Second, maxProbeTime)
	if wait == 0 || r.rests && wait <= minUptime {
		return nil
	}
	later, err := r.databaseAfter(ctx, r.lab, wait)
	if err != nil {
		return err
	}
	defer func() { _ = later.Close() }()
	return r.reportFailedProbes(ctx, later)
}

// databaseAfter opens a cluster that has run for some time after the lab's steps.
func (t *planTrial) databaseAfter(ctx context.Context, l *Lab, wait time.Duration) (*sqlx.DB, error) {
	if t.ahead != "" && wait <= minUptime {
		return openForGrading(ctx, t.ahead)
	}
	later, err := t.replay(ctx, l.preparation(), func(_ *planTrial, d *play.Desk) error {
		return server.Advance(d.Cluster(), wait)
	})
	if err != nil {
		return nil, err
	}
	return openForGrading(ctx, databaseIn(later.dir))
}

func (t *planTrial) report(kind, subject, message string) {
	t.findings = append(t.findings, manifests.NewFinding(kind, subject, message))
}

// reportFailedSteps reports the steps that only prepare for others. One with a name may be meant to fail.
func (r *review) reportFailedSteps() {
	for i, s := range r.steps[:len(r.lab.Steps)] {
		isRead := slices.ContainsFunc(r.results, func(result Result) bool { return r.reads(result, i) })
		prepares := s.Name == "" || !isRead && slices.ContainsFunc(r.results, isFailed)
		if s.Status != 0 && prepares {
			r.report(manifests.Failing, "the step `"+s.quoted+"`", fmt.Sprintf("status %d: %s", s.Status, s.Output))
		}
	}
}

// hostPathsSQL finds the volumes whose path a kubelet does not create. For a pod's own, the simulator has an event.
const hostPathsSQL = `
	SELECT name, coalesce('hostPath ' || (json ->> '$.spec.hostPath.path'),
		'local path ' || (json ->> '$.spec.local.path')) AS path
	FROM all_objects
	WHERE resource = 'persistentvolumes' AND key IN (` + createdSQL + `)
		AND (json ->> '$.spec.hostPath.type' NOT IN ('', 'DirectoryOrCreate', 'FileOrCreate')
			OR json -> '$.spec.local' IS NOT NULL)`

func (r *review) reportHostPaths(ctx context.Context) error {
	var volumes []struct{ Name, Path string }
	if err := r.db.SelectContext(ctx, &volumes, hostPathsSQL); err != nil {
		return err
	}
	for _, v := range volumes {
		r.report(manifests.Assumed, "PersistentVolume "+v.Name,
			"its "+v.Path+" exists on the node; a kubelet does not create it, and starts no pod without it")
	}
	return nil
}

// maxProbeTime is on the cluster's clock.
const maxProbeTime = 15 * time.Minute

// probedSQL finds the student's containers that have started, and have a liveness probe.
const probedSQL = `
	SELECT pod.key, pod.uid, pod.namespace, pod.name AS pod, container, c.json -> 'livenessProbe' AS probe,
		coalesce(pod.json ->> '$.metadata.ownerReferences[0].uid', pod.uid) AS owner
	FROM container_specs AS c JOIN all_objects AS pod USING (key)
	WHERE c.kind = 'Pod' AND probe IS NOT NULL AND pod.json ->> '$.status.phase' = 'Running'
		AND pod.key IN (` + createdSQL + `)`

// probeTimeSQL returns the seconds within which each of those probes can restart its container.
const probeTimeSQL = `
	SELECT coalesce(max(coalesce(probe ->> 'initialDelaySeconds', 0)
		+ (probe ->> 'failureThreshold' + 1) * max(probe ->> 'periodSeconds', probe ->> 'timeoutSeconds')), 0)
	FROM (` + probedSQL + `)`

// failedProbesSQL has one row for all replicas of a container.
const failedProbesSQL = `
	SELECT min(p.pod) AS name, p.key, p.namespace, container, trim(failure.message, char(10)) AS message,
		json_remove(coalesce(probe -> 'httpGet', probe -> 'tcpSocket', probe -> 'exec', probe -> 'grpc'),
			'$.scheme') AS probe
	FROM (` + probedSQL + `) AS p JOIN object_events AS kill USING (uid) JOIN object_events AS failure USING (uid)
	WHERE kill.subobject LIKE '%{' || container || '}' AND kill.message LIKE '% failed liveness probe%'
		AND failure.subobject = kill.subobject AND failure.message GLOB 'Liveness probe*'
	GROUP BY owner, container`

// reportFailedProbes reports a probe after its first restart. For diagnose, that is not yet a crash loop.
func (t *planTrial) reportFailedProbes(ctx context.Context, db *sqlx.DB) error {
	var failures []struct{ Key, Namespace, Name, Container, Probe, Message string }
	if err := tables.Select(ctx, db, &failures, failedProbesSQL); err != nil {
		return err
	}
	for _, f := range failures {
		isPod := func(s diagnose.Symptom) bool { return s.Key == f.Key }
		isDiagnosed := slices.ContainsFunc(t.causes, func(cause diagnose.Finding) bool {
			return cause.Rule != "probe" && isOfProgram(cause) &&
				(isPod(cause.Symptom) || slices.ContainsFunc(cause.Affects, isPod))
		})
		if !isDiagnosed {
			pod := diagnose.Symptom{Kind: "Pod", Namespace: f.Namespace, Name: f.Name, Symptom: "restarts"}
			t.report(manifests.Failing, diagnose.Finding{Symptom: pod}.Title(), fmt.Sprintf(
				"Container %s is restarted, because its livenessProbe %s fails. %s", f.Container, f.Probe, f.Message))
		}
	}
	return nil
}
