package ripple

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
)

// Row is one row of kv, with the request that wrote it. Its value is not here: of a thousand rows few are looked at.
type Row struct {
	ID       int64  `db:"id"`
	Revision int64  `db:"revision"`
	Sub      int64  `db:"sub"`
	Version  int64  `db:"version"` // 0: it is gone, 1: it is new
	PrevID   int64  `db:"prev_id"`
	At       int64  `db:"at"` // unix nanoseconds
	User     string `db:"user"`
	Agent    string `db:"agent"`
	Command  string `db:"command"`
	Verb     string `db:"verb"`
	Path     string `db:"path"`
	Cause    int64  `db:"cause_revision"`
	Step     int64  `db:"step"`
	Origin   int64  `db:"origin"` // of the ripple that it belongs to; only Read and Since set it
	Key      string `db:"key"`
	Object   string `db:"object"` // pods/default/web-1
	Kind     string `db:"kind"`   // Pod
	Status   string `db:"status"` // of a pod that a kubelet wrote: what kubectl prints
	Ready    bool   `db:"ready"`  // of such a pod: its Ready condition

	Restart string `db:"restart"` // if such a write counts a restart: restart 2 after exit code 1

	Inferred bool   `db:"cause_inferred"` // Cause is a guess
	Reason   string `db:"cause_reason"`   // what prompted the write if no change did, such as a schedule
	LabSetup bool   `db:"lab_setup"`      // it was written before the student's work began

	LessonSetup bool `db:"lesson_setup"` // likewise; unlike a lab's, it keeps the users that it acted as

	// Only Read sets these, for Fold.
	Scaled     int64  `db:"scaled"`     // the change in a workload's spec.replicas
	Counts     string `db:"counts"`     // what a status update says of ready pods, for comparison
	Disruption string `db:"disruption"` // evicted or preempted, for the request to delete a pod
	Routine    bool   `db:"routine"`    // a Job's finalizer is removed, or a kubelet repeats a disrupted pod's state

	Impersonated bool `db:"impersonated"` // as with kubectl --as; set for a ripple and its summary

	// Only Explain sets these, for PrintWhy.
	note, shortNote string // see Change
	requested       string // see RequestedBy
}

// foldColumns are what Fold must know of the values. They parse only workloads and a few rows of pods.
const foldColumns = `q.origin, q.impersonator <> '' AS impersonated,
	coalesce(CASE WHEN r.resource IN ('replicasets', 'deployments', 'statefulsets', 'replicationcontrollers')
		AND q.path NOT GLOB '*/status' AND json_valid(kv.value) AND json_valid(p.value)
		THEN CAST((kv.value ->> '$.spec.replicas') - (p.value ->> '$.spec.replicas') AS INTEGER) END, 0) AS scaled,
	CASE WHEN r.resource IN ('replicasets', 'deployments') AND q.path GLOB '*/status' AND json_valid(kv.value)
		THEN json_array(kv.value ->> '$.spec.replicas', kv.value ->> '$.status.readyReplicas',
			(kv.value ->> '$.status.replicas') - (kv.value ->> '$.status.updatedReplicas'),
			instr(kv.value, '"ProgressDeadlineExceeded"') > 0)
	WHEN r.resource = 'endpointslices' AND json_valid(kv.value) THEN (
		SELECT json_group_array(e.value -> 'addresses') FROM json_each(kv.value, '$.endpoints') AS e
		WHERE iif(e.type = 'object', e.value ->> '$.conditions.ready', 0))
	ELSE '' END AS counts,
	coalesce(CASE WHEN r.resource = 'pods' AND q.verb = 'delete' AND q.user NOT LIKE 'system:node:%'
		AND json_valid(kv.value) THEN (
			SELECT CASE c.atom WHEN 'PreemptionByScheduler' THEN 'preempted' ELSE 'evicted' END
			FROM json_tree(kv.value, '$.status.conditions') AS c
			WHERE c.atom IN ('PreemptionByScheduler', 'EvictionByEvictionAPI', 'DeletionByTaintManager'))
		END, '') AS disruption,
	coalesce(CASE WHEN r.resource = 'pods' AND q.user GLOB '*:job-controller'
		THEN instr(p.value, '/job-tracking"') AND NOT instr(kv.value, '/job-tracking"')
	WHEN r.resource = 'pods' AND q.user LIKE 'system:node:%' AND q.verb <> 'delete'
		AND instr(p.value, '"DisruptionTarget"') AND json_valid(kv.value) AND json_valid(p.value)
		THEN json_extract(kv.value, '$.status.phase', '$.status.containerStatuses', '$.status.initContainerStatuses')
			= json_extract(p.value, '$.status.phase', '$.status.containerStatuses', '$.status.initContainerStatuses')
	END, 0) AS routine`

// Read gives the rows of the ripple that began at a revision, in the order in which they were written.
func Read(ctx context.Context, db sqlx.QueryerContext, origin int64) ([]Row, error) {
	return ReadAfter(ctx, db, origin, 0)
}

// ReadAfter gives those after a revision, for who has the others.
func ReadAfter(ctx context.Context, db sqlx.QueryerContext, origin, revision int64) ([]Row, error) {
	var rows []Row
	err := sqlx.SelectContext(ctx, db, &rows, `
		SELECT `+columns()+`, `+foldColumns+` FROM request AS q JOIN kv ON kv.mod_revision = q.revision `+joined+`
		WHERE q.origin = ? AND q.revision > ? AND `+notMarker+` ORDER BY kv.id`, origin, revision)
	if err != nil {
		return nil, fmt.Errorf("read the ripple of revision %d: %w", origin, err)
	}
	return named(rows), nil
}

// Of gives what one request wrote.
func Of(ctx context.Context, db sqlx.QueryerContext, request int64) ([]Row, error) {
	var rows []Row
	err := sqlx.SelectContext(ctx, db, &rows, `SELECT `+columns()+` FROM request AS q JOIN kv ON kv.mod_revision = q.revision `+joined+` WHERE q.id = ? ORDER BY kv.id`, request)
	if err != nil {
		return nil, fmt.Errorf("read what request %d wrote: %w", request, err)
	}
	return named(rows), nil
}

// Newest is the origin of the last ripple that a person or a foreign client began.
func Newest(ctx context.Context, db sqlx.QueryerContext) (origin int64, err error) {
	err = sqlx.GetContext(ctx, db, &origin, `SELECT coalesce(max(origin), 0) FROM (
		SELECT origin FROM request WHERE revision > 0 AND step = 0 AND `+foreign+` ORDER BY revision DESC LIMIT 1)`)
	if err == nil && origin == 0 {
		err = ErrNobody
	}
	return origin, err
}

// ErrNobody: there is no ripple yet.
var ErrNobody = errors.New("no client has changed the cluster yet; try kubectl create configmap hello")

// localAdmin is the user of SQL proposals and of --insecure-port. Despite its prefix, it is a client.
const localAdmin = "system:admin"

const byClient = `(user NOT LIKE 'system:%' OR user = '` + localAdmin + `')`

// foreign is what of request begins a ripple that is somebody's: not the server's own, not a node's,
// and not a controller's leader election.
const foreign = `(` + byClient + ` OR impersonator <> '') AND agent <> 'node-fleet'
	AND (command <> '' OR key NOT LIKE '/registry/leases/%')`

// Foreign tells the same of a row.
func (r *Row) Foreign() bool {
	return r.Step == 0 && (!strings.HasPrefix(r.User, "system:") || r.User == localAdmin)
}

// OriginOf finds the ripple that a revision belongs to.
func OriginOf(ctx context.Context, db sqlx.QueryerContext, revision int64) (origin int64, err error) {
	err = sqlx.GetContext(ctx, db, &origin, `SELECT coalesce((SELECT origin FROM request WHERE revision = ?), 0)`, revision)
	if err == nil && origin == 0 {
		err = fmt.Errorf("revision %d not found: it is in the future or was compacted; see kuberow history", revision)
	}
	return origin, err
}

// The writers of the commands that prepared an exercise. They use the student's credentials.
const labSetup, lessonSetup = "lab-setup", "lesson-setup"

// Writer is who wrote the row, in a word: you, scheduler, deployment-controller, or the name of a program that does not say what was typed.
func (r *Row) Writer() string {
	if r.Foreign() && r.LabSetup {
		return labSetup
	}
	if r.Foreign() && r.Command != "" {
		if r.Impersonated {
			return r.User
		}
		if r.LessonSetup {
			return lessonSetup
		}
		return "you"
	}
	agent, _, _ := strings.Cut(r.Agent, "/")
	switch agent { // upstream's components get the names of their built-in counterparts
	case "kube-scheduler":
		return "scheduler"
	case "kube-controller-manager":
		if account, ok := strings.CutPrefix(r.User, "system:serviceaccount:kube-system:"); ok {
			return account
		}
		if parts := strings.Split(r.Agent, "/"); len(parts) == 5 { // NAME/VERSION (OS/ARCH) kubernetes/COMMIT/CONTROLLER
			return parts[4]
		}
	}
	return strings.TrimPrefix(agent, "default-")
}

const notReady = "Running, not ready"

// state is the status of a pod that a kubelet wrote. A pod can run for a long time before it is ready.
func (r *Row) state() string {
	switch {
	case r.Status != "Running":
		return r.Status
	case r.Ready:
		return "Running, ready"
	}
	return notReady
}

// inferredMark follows a cause that the server inferred.
const inferredMark = "(inferred)"

// reasonColumn is Row.Reason of the request q.
const reasonColumn = `iif(q.session GLOB 'reason:*', substr(q.session, 8), '') AS cause_reason`

// reasonMark follows the description of a write that has a reason.
func (r *Row) reasonMark() string {
	if r.Reason == "" {
		return ""
	}
	return " (" + screen.Plain(r.Reason) + ")"
}

// Event tells of a note for people: half of all rows are such.
func (r *Row) Event() bool { return r.Kind == "Event" }

// name is the object without its namespace.
func (r *Row) name() string { return r.Object[strings.LastIndexByte(r.Object, '/')+1:] }

// time is when it was asked for.
func (r *Row) time() time.Time { return time.Unix(0, r.At) }
