//go:build unix

package diagnose

import (
	"syscall"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"
)

// cpuTime is what the process has used so far. Unlike elapsed time, it hardly depends on other programs.
func cpuTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// BenchmarkDiagnose includes opening the database, as the command does.
func BenchmarkDiagnose(b *testing.B) {
	small := populate(b, 500)
	large := populate(b, 5000)
	for name, key := range map[string]string{
		"cluster": "", "failing": failingDeployment, "healthy": "/registry/deployments/team0/app3",
		"configmap": "/registry/configmaps/team0/app0", "policy": "/registry/networkpolicies/team0/app0",
		"namespace": "/registry/namespaces/team0", "pending": "/registry/deployments/team0/app1",
	} {
		b.Run(name, func(b *testing.B) {
			elapsed := map[*store]time.Duration{}
			for b.Loop() {
				for _, s := range []*store{small, large} {
					start := cpuTime(b)
					fresh := &store{DB: sqlx.MustOpen("sqlite", s.path), t: b}
					fresh.run(Options{Key: key, Logs: true})
					elapsed[s] += cpuTime(b) - start
					_ = fresh.Close()
				}
			}
			b.ReportMetric(elapsed[large].Seconds()*1000/float64(b.N), "ms/5000pods")
			b.ReportMetric(float64(elapsed[large])/float64(elapsed[small]), "x500pods")
		})
	}
}
