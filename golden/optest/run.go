package optest

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	"kuberow/internal/base/clusterenv"
	"kuberow/server"
)

// A run is one cluster, with the operator, the script and at most one fault.
type run struct {
	*test
	*template // that the cluster is a copy of
	requests
	reference      *reference     // what the run is compared with; nil for a clean run
	lastingWatches map[string]int // likewise
	fault          fault
	kind           faultKind
	fail           func(error)   // ends the run unless the error is nil
	turn           chan struct{} // releases a write of the script

	home    string // this run's directory
	cluster *server.Cluster
	admin   *rest.Config
	client  dynamic.Interface
	env     []string

	operatorHome, scriptHome *clusterenv.Home // separate, because their kubeconfigs have different users

	// Only the run's own goroutine uses the rest.
	supervisor
	changeLog
	volumes
	current      *release    // of the operator; an upgrade replaces it
	pod          *corev1.Pod // that its process stands for, if it is deployed
	webhookPorts []int       // on which it must listen
	readiness    *readiness  // nil unless the run is waiting for its probes
	script       *child
	cleanups     []*heldCleanup
	restarted    bool  // after the script
	starts       int   // of the operator
	logOffset    int64 // where the output of its current process starts
	up           bool  // the operator has sent a request, serves its webhooks and is ready
	result       result
}

// run performs one run. b is nil for a clean one.
func (t *test) run(ctx context.Context, f fault, b *baseline) (res *result, err error) {
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	home, err := os.MkdirTemp(t.dir, "run-")
	if err != nil {
		return nil, err
	}
	defer func() {
		if res == nil || res.home == "" {
			_ = os.RemoveAll(home)
		}
	}()
	r := &run{test: t, template: t.template, fault: f, kind: kindOf(f), home: home, turn: make(chan struct{})}
	if f.kind == upgrade {
		r.template = t.old
	}
	r.current = &r.template.release
	r.pod = r.firstPod
	r.result = result{fault: f, baseline: b}
	r.watches = newWatchSet()
	r.supervisor = newSupervisor(t.Timeout, 0)
	if !r.isClean() {
		r.reference = b.reference
		r.lastingWatches = b.lastingWatches
	}
	if !r.isClean() && f.kind != upgrade { // the old operator meets no fault, so it must keep running
		r.allowedExits = maxExits
	}
	r.seen = map[write]bool{}
	r.rejections.ever = map[rejectionKind]bool{}
	r.loops = newLoopDetector(!r.isClean())
	r.locks = map[objectRef]bool{}
	r.fail = func(err error) {
		if err != nil {
			cancel(err)
		}
	}
	config := r.config(filepath.Join(home, "cluster"))
	config.RecordRequests = true
	config.FaultInjection = true
	config.Intercept = r.intercept
	config.DialPod = r.dialPod
	if err := os.CopyFS(config.DataDir, os.DirFS(filepath.Join(r.dir, "template"))); err != nil {
		return nil, err
	}
	operators := clusterenv.Commands{Lines: []string{t.Operator, t.UpgradeFrom}}
	dir, _ := os.Getwd() // without it, tests only share a folder for their leftovers
	operators.Test = fmt.Sprintf("%q %q %q", dir, t.Operator, t.Script)
	if r.operatorHome, err = clusterenv.OpenHome(os.Environ(), operators, noteWriter{t}); err != nil {
		return nil, err
	}
	defer r.operatorHome.Close()
	script := clusterenv.Commands{Lines: []string{clusterenv.Line(t.Script)}}
	script.Test = operators.Test
	if r.scriptHome, err = clusterenv.OpenHome(os.Environ(), script, noteWriter{t}); err != nil {
		return nil, err
	}
	defer r.scriptHome.Close()
	began := time.Now()
	var outcome error
	err = withCluster(ctx, config, func(c *server.Cluster, admin *rest.Config) error {
		r.cluster = c
		r.client = dynamic.NewForConfigOrDie(admin)
		if err := r.connect(ctx, admin); err != nil {
			return err
		}
		outcome = r.perform(ctx)
		r.fail(r.checkReach())
		r.mu.Lock()
		r.result.openWatches = maps.Clone(r.watches.open)
		r.mu.Unlock()
		r.script.kill()
		r.operator.kill()
		return nil
	})
	if err := cmp.Or(context.Cause(ctx), err); err != nil {
		return nil, err
	}
	r.result.homeAdvice = cmp.Or(r.operatorHome.Advice(""), r.scriptHome.Advice(""))
	r.mu.Lock() // a request may have outlasted the shutdown
	r.result.took = time.Since(began)
	r.result.target = r.target
	r.result.writes = r.writes
	r.result.rejections = maps.Clone(r.rejections.ever)
	r.result.locks = len(r.locks)
	r.result.watches = r.watches.ever
	r.result.skipped = r.missed
	r.mu.Unlock()
	return r.conclude(ctx, outcome)
}

func (r *run) isClean() bool { return r.fault.kind == clean }
