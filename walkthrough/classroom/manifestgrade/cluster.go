package manifestgrade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/jmoiron/sqlx"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kuberow/internal/model/imagemodel"
	"kuberow/server"
	"kuberow/walkthrough/classroom/internal/criteria"
	"kuberow/walkthrough/classroom/internal/manifests"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
	"kuberow/walkthrough/inspect/diagnose"
)

const (
	// MaxPods limits the pods that were ever created, so that the result does not depend on when they are counted.
	MaxPods = 300
	// ExitTooManyPods is the exit status of the grading process if there are more.
	ExitTooManyPods = 4

	// These are on the cluster's clock. Within warmUp, a liveness probe with the default period has time to fail.
	warmUp     = time.Minute
	settleStep = 10 * time.Second
	maxSettle  = 5 * time.Minute
)

// A planTrial is one plan on one cluster.
type planTrial struct {
	plan    manifests.Plan
	dir     string
	start   string // the database after the lab's setup
	student string
	premise

	stuck      []string        // the objects that did not settle in time, and are not waited for again
	waited     []time.Duration // by each call of settle
	steps      []StepResult
	guesses    *guessLog
	findings   []manifests.Finding
	rejections []manifests.Object
	applied    []manifests.Object
	session    *criteria.Session
	results    []Result
	doubt      error // the first criteria.Outcome.Doubt

	files    manifests.Files
	unparsed []manifests.Unparsed
	failures map[string]failure // by criterion of lab.yaml

	pods    []*corev1.Pod // after the lab's steps, and after its visible criteria
	hasPods bool
	rests   bool     // after the lab's steps; see isAtRest
	ahead   string   // the database of the run that looked ahead, if there was one
	crashes []crash  // that it found
	lost    []string // the criteria that fail because of those

	diagnosed bool
	causes    []diagnose.Finding
}

// A premise is how a run differs from the one that counts.
type premise struct {
	exits      map[imagemodel.GuessKind]int // the exit codes of containers whose outcome is unknown
	standIns   []place                      // the containers that are assumed to work
	neverReady []crash
	schedule   []time.Duration // if set, how long each call of settle takes
}

func databaseIn(dir string) string { return filepath.Join(dir, ".kuberow", "cluster.db") }

// SetUp calls run on a new cluster in dir, and returns the path of the resulting database, for [Task.Start].
func (l *Lab) SetUp(ctx context.Context, dir string, run func(*play.Desk) error) (string, error) {
	d, err := l.openIsolated(ctx, &planTrial{dir: dir, guesses: newGuessLog()})
	if err != nil {
		return "", err
	}
	err = run(d)
	return databaseIn(dir), errors.Join(err, d.Close())
}

// openIsolated starts a cluster that neither its objects nor its commands can reach out of. It continues from the
// database t.start, unless that is empty.
func (l *Lab) openIsolated(ctx context.Context, t *planTrial) (*play.Desk, error) {
	return play.Open(ctx, play.Options{
		Dir: t.dir, Begin: t.start, PodSimulation: server.SimulateFull, Restricted: true,
		OwnsProcess: t.start != "", // the setup runs in the process of the user's command
		Config: func(c *server.Config) {
			c.Deterministic = "lab"
			c.Isolated = true
			c.UnsafeNoFsync = true
			c.NoHints = true
			c.Images = l.Images
			c.Graded = true
			c.Nodes = cmp.Or(l.Nodes, c.Nodes)
			c.Guessed = t.guesses.add
			c.AssumeExit = t.assumeExit
			c.NeverReady = t.isNeverReady
			c.AssumeWorks = t.isStandIn
			c.AssumeDownload = t.plan.IsPublicHost
		},
	})
}

// play applies the plan, runs the lab's steps, judges its visible criteria, and then calls finish.
// It leaves the cluster stopped.
func (t *planTrial) play(ctx context.Context, l *Lab, finish func(*planTrial, *play.Desk) error) (err error) {
	d, err := l.openIsolated(ctx, t)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	countPods := limitPods(ctx, d.Cluster().Store().TableReader())
	defer func() { t.hasPods = countPods() > 0 }()
	if err := t.apply(ctx, d, l.Name, t.student); err != nil {
		return err
	}
	if err := server.Advance(d.Cluster(), warmUp); err != nil {
		return err
	}
	if err := t.settle(ctx, d); err != nil {
		return err
	}
	t.session = criteria.NewSession(l.Criteria)
	t.session.Files = t.files
	t.results = make([]Result, len(l.Criteria))
	t.failures = map[string]failure{}
	return l.WithFiles(d, func() error {
		if err := t.runSteps(ctx, l, d); err != nil {
			return err
		}
		before, err := readPods(ctx, d)
		if err != nil {
			return err
		}
		t.rests = isAtRest(d, before)
		if err := t.judgeCriteria(ctx, l, d, false); err != nil {
			return err
		}
		after, err := readPods(ctx, d)
		if err != nil {
			return err
		}
		t.pods = slices.Concat(before, after)
		return finish(t, d)
	})
}

// replay plays the plan again on another cluster, so that the query and the diagnosis see none of what finish does.
// The cluster is deterministic, whereas a copy of the stopped one would lack the containers' files.
func (t *planTrial) replay(ctx context.Context, l *Lab, finish func(*planTrial, *play.Desk) error) (*planTrial, error) {
	again, err := t.with(t.premise)
	if err != nil {
		return nil, err
	}
	return again, again.play(ctx, l, finish)
}

// with returns a new trial of the same plan.
func (t *planTrial) with(p premise) (*planTrial, error) {
	dir, err := os.MkdirTemp(filepath.Dir(t.dir), "")
	return &planTrial{
		plan: t.plan, dir: dir, start: t.start, student: t.student, premise: p, unparsed: t.unparsed,
		guesses: newGuessLog(), files: t.files,
	}, err
}

// regrade plays and grades the plan again, on another premise.
func (t *planTrial) regrade(ctx context.Context, l *Lab, p premise) (*planTrial, error) {
	again, err := t.with(p)
	if err == nil {
		err = again.playAll(ctx, l)
	}
	if err != nil {
		return nil, fmt.Errorf(submission.CheckerFailed+"%w", err)
	}
	return again, again.grade(ctx, l)
}

func doNothing(*planTrial, *play.Desk) error { return nil }

// playAll is play with the hidden criteria. If they have commands, they need a replay.
func (t *planTrial) playAll(ctx context.Context, l *Lab) error {
	judgeHidden := func(t *planTrial, d *play.Desk) error { return t.judgeCriteria(ctx, l, d, true) }
	if !l.hidesCommands() {
		return t.play(ctx, l, judgeHidden)
	}
	if err := t.play(ctx, l, doNothing); err != nil {
		return err
	}
	full, err := t.replay(ctx, l, judgeHidden)
	if err != nil {
		return err
	}
	for i, c := range l.Criteria {
		if c.Hidden {
			t.results[i] = full.results[i]
		}
	}
	t.steps = append(t.steps, full.steps[len(t.steps):]...)
	t.guesses.full = full.guesses
	t.failures = full.failures
	t.waited = full.waited
	t.doubt = full.doubt
	return nil
}

func (t *planTrial) apply(ctx context.Context, d *play.Desk, lab, student string) error {
	client, err := manifests.NewClient(d.Cluster().Kubeconfig())
	if err != nil {
		return err
	}
	// These precede the marker, so that a query can tell them from the student's own.
	if err := client.CreateNamespaces(ctx, t.plan); err != nil {
		return err
	}
	marker := &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Name: "lab"}, Data: map[string]string{"lab": lab, "student": student},
	}
	_, err = client.CoreV1().ConfigMaps(metav1.NamespacePublic).Create(ctx, marker, metav1.CreateOptions{})
	if err != nil {
		return fmt.Errorf("mark the end of the setup: %w", err)
	}
	err = client.Apply(ctx, t.plan)
	t.findings = client.Findings
	t.rejections = client.Rejections
	t.applied = client.Applied
	return err
}

// unsettledSQL finds pods that are starting or terminating, workloads that lack pods, and Jobs that have not finished.
// A pod that is terminating has another name here, so that it is waited for even if it never became ready.
const unsettledSQL = `
	SELECT uid || coalesce(doc ->> '$.metadata.deletionTimestamp', '')
	FROM (SELECT uid, (SELECT value FROM kv WHERE kv.key = live.key ORDER BY mod_revision DESC) AS doc FROM live
		WHERE key GLOB '/registry/pods/*' OR key GLOB '/registry/jobs/*'
			OR key GLOB '/registry/deployments/*' OR key GLOB '/registry/statefulsets/*')
	WHERE doc -> '$.metadata.deletionTimestamp' IS NOT NULL OR iif(doc ->> 'kind' IN ('Pod', 'Job'),
		coalesce(doc ->> '$.status.phase', '') NOT IN ('Succeeded', 'Failed') AND NOT EXISTS (
			SELECT * FROM json_each(doc -> '$.status.conditions') WHERE value ->> 'status' = 'True'
				AND value ->> 'type' IN ('Ready', 'Complete', 'Failed', 'Suspended')),
		coalesce(doc ->> '$.status.availableReplicas', 0) <> doc ->> '$.spec.replicas'
			OR coalesce(doc ->> '$.status.replicas', 0) <> doc ->> '$.spec.replicas')`

// settle advances the clock until the workloads are ready, or have had enough time.
func (t *planTrial) settle(ctx context.Context, d *play.Desk) error {
	for waited := time.Duration(0); ; waited += settleStep {
		var unsettled []string
		if err := d.Cluster().Store().TableReader().SelectContext(ctx, &unsettled, unsettledSQL); err != nil {
			return fmt.Errorf("wait for the workloads: %w", err)
		}
		worthWaiting := slices.ContainsFunc(unsettled, func(id string) bool { return !slices.Contains(t.stuck, id) })
		if call := len(t.waited); call < len(t.schedule) {
			worthWaiting = waited < t.schedule[call]
		}
		if !worthWaiting || waited >= maxSettle {
			t.stuck = unsettled
			t.waited = append(t.waited, waited)
			return nil
		}
		if err := server.Advance(d.Cluster(), settleStep); err != nil {
			return err
		}
	}
}

// limitPods exits the process once there are too many pods, because a deterministic cluster creates them all within
// one request. stop counts them a last time.
func limitPods(ctx context.Context, db *sqlx.DB) (stop func() int) {
	const query = `SELECT count(*) FROM kv WHERE key GLOB '/registry/pods/*' AND version = 1`
	check := func() (created int) {
		if db.GetContext(ctx, &created, query) == nil && created > MaxPods {
			os.Exit(ExitTooManyPods)
		}
		return created
	}
	done := make(chan struct{})
	go func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(250 * time.Millisecond):
				check()
			}
		}
	}()
	return func() int {
		done <- struct{}{}
		return check()
	}
}

// grade queries the stopped cluster's own file. This process wrote it, so it needs no validation.
func (t *planTrial) grade(ctx context.Context, l *Lab) error {
	if l.RunQuery == nil {
		return nil
	}
	db, err := openWithSteps(ctx, databaseIn(t.dir), t.steps)
	if err != nil {
		return fmt.Errorf(submission.CheckerFailed+"%w", err)
	}
	defer func() { _ = db.Close() }()
	rows, err := l.RunQuery(ctx, db)
	if err != nil {
		t.results = nil
		return err
	}
	t.results = append(t.results, rows...)
	return nil
}
