//go:build linux

package releasebench

import (
	"os"
	"path/filepath"
	"testing"

	"kuberow/test/e2e"
)

const (
	exportAll     = `kuberow export --git repository`
	updateAll     = `kuberow replay --update draft.txt`
	replayAll     = `kuberow replay recorded.txt`
	labelEveryPod = `UPDATE all_objects SET json = json_set(json, '$.metadata.labels.seen', 'yes') WHERE kind = 'Pod'`
)

// interfaces has the commands that BenchmarkInterfaces times. Each runs in a copy of its fixture, and writes to the
// file out. The check then proves that it did its work. See workspace.shell for what the scripts can use.
var interfaces = []struct {
	name    string
	fixture *fixture
	measure measurement
	check   string
}{
	{"policy-connections", cluster, command(`sqlite "SELECT count(*) FROM policy_connections WHERE NOT allowed"`),
		`has 1 '^0$' && sqlite "SELECT allowed FROM policy_connections LIMIT $PODS" >out && has $PODS '^1$'`},
	{"why-deleted", cluster, command(`sqlite "SELECT * FROM why_deleted"`), `has $PODS '|pods|'`},
	{"sql-changes", cluster, command(`kuberow sql "SELECT * FROM changes"`), `has $PODS Running`},
	{"sql-problems", cluster, command(`kuberow sql "SELECT * FROM object_problems"`), `has 1 unschedulable`},
	{"sql-why", cluster, command(`kuberow sql "SELECT * FROM why"`), `has $PODS replicaset-controller`},
	{"sql-update", cluster, inServer(`kuberow sql "` + labelEveryPod + `"`),
		`sqlite "SELECT label FROM labels WHERE resource = 'pods'" >out && has $PODS seen`},

	{"history", cluster, command(`kuberow history --limit -1`), `has $((PODS * 10)) ' pods/'`},
	{"history-of-one", versions, command(`kuberow history podtemplate/web --limit -1`), `has $((PODS * 10)) web`},
	{"export", cluster, command(exportAll),
		`git -C repository log --oneline >out && has $((PODS * 10)) .`},
	{"export-again", cluster, after(exportAll, command(exportAll)), `has 1 ': 0$'`},
	{"at", cluster, command(`kuberow at $(cat before) -- kuberow kubectl get pods,replicasets -o wide`),
		`has $PODS Running && has $APPS nginx:1.27 && ! has 1 nginx:1.28`},
	{"diff", cluster, command(`kuberow diff $(cat before)`), `has $((PODS * 2)) 'app-'`},
	{"ripple", cluster, command(`kuberow ripple deployment/app-1`), `has 1 'One kubectl apply'`},
	{"diagnose", cluster, command(`kuberow diagnose; [ $? = 1 ]`), `has 2 '^  Cause'`},
	{"diagnose-pending", pending, command(`kuberow diagnose -o json; [ $? = 1 ]`), `has $PODS 'app-'`},
	{"ui-first-page", cluster, inUI("feed", "state?at=NEWEST&kind=pods"), `has 1 '"marks"' && has 1 '"app-1-'`},
	{"ui-save", cluster, inUI("feed", "save"), `has 1 '"ripples":{"' && has 1 nginx:1.28`},
	{"get-pods", cluster, asClient(`kuberow kubectl get pods`), `has $PODS Running`},

	{"check", cluster, command(`kuberow check`), `has 1 '^ok: '`},
	{"compact", cluster, inServer(`kuberow compact`),
		`sqlite "SELECT key FROM kv" >out && has $PODS /pods/ && ! has $((PODS * 2)) /pods/`},
	{"fork", cluster, command(`kuberow fork copy`), `runs copy`},
	{"import", cluster, asClient(`kuberow import --data-dir copy --kubeconfig .kuberow/kubeconfig`), `runs copy`},
	{"snapshot-save", cluster, command(`kuberow snapshot save new.db`),
		`kuberow snapshot restore new.db --data-dir copy && runs copy`},
	{"snapshot-restore", cluster, command(`kuberow snapshot restore saved.db --data-dir copy`), `runs copy`},

	{"update-commands", commands, command(updateAll), `cp draft.txt out && has $APPS 'configmap/.* created'`},
	{"replay-commands", commands, command(replayAll), `replayed $APPS`},
	{"update-chart", chart, command(updateAll), `cp draft.txt out && has $APPS '^> P.*/deployments'`},
	{"replay-chart", chart, command(replayAll), `replayed $((APPS * 2))`},
	{"replay-files", recordings, command(`kuberow replay suite/*.txt`), `has $STUDENTS 'requests are as recorded'`},

	{"lab-grade", submissions, command(`kuberow lab grade ./lab class`), `has 1 "$STUDENTS scored the full"`},
	{"lab-check", criteria, command(`kuberow lab check ./lab work`), `has $PODS 'setting [0-9]'`},
}

// BenchmarkInterfaces reports the CPU time and peak memory of each interface at two sizes, and their ratios to the
// last release. Each build creates its own fixtures. It needs git, sqlite3 and GNU time.
func BenchmarkInterfaces(b *testing.B) {
	fixtures := b.TempDir()
	for _, each := range interfaces {
		b.Run(each.name, func(b *testing.B) {
			for _, size := range sizes {
				b.Run(size.name, func(b *testing.B) {
					current := reportRatios(b, func(b *testing.B, binary string) map[string]float64 {
						w := workspace{b: b, binary: binary, size: size, home: b.TempDir()}
						e2e.Must(b, os.CopyFS(w.home, os.DirFS(each.fixture.prepare(w, fixtures))))
						used := each.measure(w)
						w.verify(each.check)
						return map[string]float64{"cpu": used.cpu.Seconds(), "peak": used.peakMiB}
					})
					b.ReportMetric(current["cpu"], "cpu-s")
					b.ReportMetric(current["peak"], "peak-MiB")
					b.ReportMetric(0, "ns/op") // it would include the fixture and the release
				})
			}
		})
	}
}

func (w workspace) verify(check string) {
	if report, err := w.shell(check).CombinedOutput(); err != nil {
		out, _ := os.ReadFile(filepath.Join(w.home, "out")) // only to explain the failure
		w.b.Fatalf("with %s, the check %s failed: %v\n%s%.2000s", w.binary, check, err, report, out)
	}
}
