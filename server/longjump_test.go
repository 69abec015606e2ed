package server_test

import (
	"context"
	"io"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/api/simulate"
	"kuberow/internal/base/dbfile"
	"kuberow/internal/base/filelock"
	"kuberow/server/datadir"
)

const sleeper = `"template":{"metadata":{"labels":{"app":"a"}},"spec":{"restartPolicy":"Never",
	"containers":[{"name":"c","image":"busybox","command":["sleep","1000"]}]}}`

// jumpObjects have timers that are far apart. The node fails at once, and its pods are evicted five minutes later.
var jumpObjects = [][2]string{
	{"/apis/apps/v1/namespaces/default/deployments/web", `{"apiVersion":"apps/v1","kind":"Deployment",
		"metadata":{"name":"web"},"spec":{
		"replicas":3,"selector":{"matchLabels":{"app":"web"}},"template":{"metadata":{"labels":{"app":"web"}},
		"spec":{"containers":[{"name":"web","image":"nginx"}]}}}}`},
	{"/apis/batch/v1/namespaces/default/cronjobs/hourly", `{"apiVersion":"batch/v1","kind":"CronJob","metadata":{"name":"hourly"},
		"spec":{"schedule":"25 * * * *","jobTemplate":{"spec":{"ttlSecondsAfterFinished":700,` + sleeper + `}}}}`},
	{"/api/v1/nodes/node-2", `{"apiVersion":"v1","kind":"Node",
		"metadata":{"name":"node-2","annotations":{"` + simulate.NodeFailure + `":"` + simulate.Silent + `"}}}`},
}

// writesSQL describes each write but a heartbeat, without the generated names.
const writesSQL = `
	SELECT printf('%d %s %s %s', at / 1000000000, verb, coalesce(value ->> 'kind', ''), coalesce(value ->> 'reason', ''))
	FROM request JOIN kv ON mod_revision = revision
	WHERE kv.key NOT GLOB '/registry/leases/*' AND (kv.key NOT GLOB '/registry/minions/*' OR path NOT GLOB '*/status'
		OR user NOT GLOB 'system:node:*')
	ORDER BY 1`

// jump returns the writes, and the number of rows.
func jump(t *testing.T, moves ...time.Duration) (writes []string, rows int) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	running, err := startSeeded(t, dir, "jump")
	check(err)
	defer func() { check(running.Stop()) }()
	config, err := clientcmd.BuildConfigFromFlags("", running.Kubeconfig())
	check(err)
	client, err := kubernetes.NewForConfig(config)
	check(err)
	for _, o := range jumpObjects {
		check(client.RESTClient().Patch(types.ApplyPatchType).AbsPath(o[0]).Param("fieldManager", "test").
			Body([]byte(o[1])).Do(t.Context()).Error())
	}
	db, err := sqlx.Open("sqlite", dbfile.URI(filepath.Join(dir, "cluster.db"), "mode=rw&_pragma=busy_timeout(60000)"))
	check(err)
	defer func() { check(db.Close()) }()
	for _, move := range moves {
		_, err := db.ExecContext(t.Context(), `INSERT INTO clock_step (seconds) VALUES (?)`, int64(move.Seconds()))
		check(err)
	}
	check(wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, 10*time.Minute, true,
		func(ctx context.Context) (done bool, err error) {
			err = db.GetContext(ctx, &done, `SELECT min(gone = seconds) FROM clock_step`)
			return done, err
		}))
	check(db.SelectContext(t.Context(), &writes, writesSQL))
	check(db.GetContext(t.Context(), &rows, `SELECT count(*) FROM kv`))
	return writes, rows
}

// The reference is the same time in moves that are short enough to write every heartbeat.
func TestALongJumpSkipsOnlyHeartbeats(t *testing.T) {
	want, allRows := jump(t, slices.Repeat([]time.Duration{10 * time.Minute}, 12)...)
	got, rows := jump(t, 2*time.Hour)
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			t.Fatalf("write %d is %q, want %q", i, got[i:min(len(got), i+5)], want[i:min(len(want), i+5)])
		}
	}
	if len(got) != len(want) || rows > allRows/2 {
		t.Errorf("got %d writes in %d rows, want %d in far fewer than %d", len(got), rows, len(want), allRows)
	}
}

func TestAJumpEndsWithItsCommand(t *testing.T) {
	dir := t.TempDir()
	running, err := startSeeded(t, dir, "jump")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = running.Stop() }()
	db := sqlx.MustOpen("sqlite", dbfile.URI(filepath.Join(dir, "cluster.db"), "mode=rw&_pragma=busy_timeout(60000)"))
	defer func() { _ = db.Close() }()
	lock, err := filelock.Own(filepath.Join(dir, ".clock-7.lock"))
	if err != nil {
		t.Fatal(err)
	}
	_ = lock.Close() // as a kill would
	db.MustExecContext(t.Context(), `INSERT INTO clock_step (id, seconds) VALUES (7, 1000000)`)
	if err := datadir.ClockWithProgress(t.Context(), dir, time.Minute, io.Discard, func(time.Duration) {}); err != nil {
		t.Fatal(err)
	}
	var gone int64
	left, _ := filepath.Glob(filepath.Join(dir, ".clock-*"))
	if err := db.GetContext(t.Context(), &gone, `SELECT sum(gone) FROM clock_step`); err != nil || gone != 60 || left != nil {
		t.Errorf("the clock went %d seconds, and left %q: %v", gone, left, err)
	}
}

func TestAJumpEndsWithItsServer(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	running, err := startSeeded(t, dir, "jump")
	if err != nil {
		t.Fatal(err)
	}
	stop := sync.OnceValue(running.Stop)
	err = datadir.ClockWithProgress(t.Context(), dir, 100_000*time.Hour, io.Discard, func(gone time.Duration) {
		if gone > 0 {
			_ = stop() // checked below
		}
	})
	if err == nil || stop() != nil {
		t.Fatalf("the jump returned %v, and the server %v", err, stop())
	}
	db, err := datadir.OpenToRead(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = db.Close() }()
	var left int64
	if err := db.GetContext(t.Context(), &left, `SELECT sum(seconds - gone) FROM clock_step`); err != nil || left != 0 {
		t.Errorf("the next server would go on for %d seconds: %v", left, err)
	}
}
