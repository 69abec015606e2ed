//go:build unix

package drill

import (
	"fmt"
	"io"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"kuberow/server"
	"kuberow/server/datadir"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/inspect/diagnose"
)

const benchmarkApp = `metadata: {name: app%[1]d}
spec:
  replicas: 10
  selector: {matchLabels: {app: app%[1]d}}
  template:
    metadata: {labels: {app: app%[1]d}}
    spec: {containers: [{name: c, image: nginx, env: [{name: URL, value: "http://app%[2]d"}]}]}`

// BenchmarkDiagnoseHistory has 500 pods in one namespace, and 10,000 revisions. Each application calls another.
func BenchmarkDiagnoseHistory(b *testing.B) {
	ctx := b.Context()
	desk, err := play.Open(ctx, play.Options{PodSimulation: server.SimulateFull, Config: func(c *server.Config) {
		c.UnsafeNoFsync = true
		c.Nodes = 6
	}})
	must(b, err)
	defer func() { must(b, desk.Close()) }()
	c, err := newClient(desk.Cluster().Kubeconfig())
	must(b, err)
	edit := func(app int, fields string) {
		patch := "spec: {template: {spec: {containers: [{name: c, " + fields + "}]}}}"
		must(b, c.patch(ctx, ref(fmt.Sprint("Deployment/app", app)), patch))
		must(b, desk.Settle(ctx))
	}
	for i := range 50 {
		const service = "metadata: {name: app%[1]d}\nspec: {selector: {app: app%[1]d}, ports: [{port: 80}]}"
		must(b, c.create(ctx, "", "Service", fmt.Sprintf(service, i)))
		must(b, c.create(ctx, "", "Deployment", fmt.Sprintf(benchmarkApp, i, i^1)))
	}
	for i := 0; desk.Cluster().Store().Revision() < 10000; i++ {
		edit(i%50, fmt.Sprintf("env: [{name: ROUND, value: r%d}]", i))
	}
	measureDiagnosis(b, desk, "healthy", 0)

	edit(0, "image: 'nginx:typo'")
	edit(2, "readinessProbe: {httpGet: {path: /healthz, port: 80}}")
	must(b, c.create(ctx, "", "NetworkPolicy",
		"metadata: {name: deny}\nspec: {podSelector: {matchLabels: {app: app4}}}"))
	for i := range 6 {
		edit(i, "env: [{name: LOG_LEVEL, value: debug}]")
	}
	measureDiagnosis(b, desk, "faults", 3)
}

// measureDiagnosis includes opening the database. It reports CPU time, which hardly depends on other programs.
func measureDiagnosis(b *testing.B, desk *play.Desk, name string, findings int) {
	must(b, datadir.Clock(b.Context(), desk.Cluster().DataDir(), 30*time.Second, io.Discard))
	dir := b.TempDir()
	must(b, desk.Cluster().Store().Backup(b.Context(), filepath.Join(dir, "cluster.db")))
	b.Run(name, func(b *testing.B) {
		start := cpuTime(b)
		for b.Loop() {
			db, err := datadir.OpenToRead(dir)
			must(b, err)
			report, err := diagnose.Run(b.Context(), db, diagnose.Options{Logs: true})
			must(b, err)
			must(b, db.Close())
			if len(report.Findings) != findings {
				b.Fatalf("got %v, want %d findings", report.Findings, findings)
			}
		}
		b.ReportMetric(float64((cpuTime(b)-start).Milliseconds())/float64(b.N), "cpu-ms/op")
	})
}

func cpuTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
