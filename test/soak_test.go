package test

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TestWhatGrowsLevelsOff lets a busy cluster live for hours in minutes: pods come and go, CronJobs fire, nodes send heartbeats, events
// expire, history is compacted. It prints what the file, the memory and the chains of causes grow to, and in the second half
// they no longer do. KUBEROW_SOAK says how long it lives: 2h is the whole (make soak), 10m a sample of a smaller one (make test-all).
func TestWhatGrowsLevelsOff(t *testing.T) {
	span, err := time.ParseDuration(os.Getenv("KUBEROW_SOAK"))
	if err != nil {
		t.Skip("KUBEROW_SOAK is not set: make soak and make test-all run this")
	}
	t.Setenv("GOGC", "") // the memory is that of the server's own tuning
	s := &soak{killed: newKilled(t), span: span, pods: 20, perSample: 100}
	flags := []string{"--nodes=50", "--event-ttl=2m", "--retain-revisions=2000"}
	whole := span >= time.Hour
	if whole {
		s.pods, s.perSample = 50, 1500
		flags = []string{"--nodes=200", "--event-ttl=30m", "--retain-revisions=20000"}
	}
	s.start(flags...)
	defer s.kill()
	s.live()
	s.kill()
	s.check()
	for _, f := range figures {
		if err := f.levels(s.samples); err != nil {
			t.Error(err)
		}
	}
	slowest, limit := slices.Max(s.latencies), stallLimit(s.latencies)
	t.Logf("the slowest of %d writes took %v; the limit is %v", len(s.latencies), slowest, limit)
	if whole && slowest > limit {
		t.Errorf("a write stalled for %v, want at most %v", slowest, limit)
	}
}

// stallLimit is the latency above which a write counts as stalled, as by an unbounded compaction.
// The load saturates a small machine, so the limit scales with the run's 95th percentile.
func stallLimit(latencies []time.Duration) time.Duration {
	sorted := slices.Sorted(slices.Values(latencies))
	p95 := sorted[len(sorted)*95/100]
	return max(200*time.Millisecond, 10*p95)
}

func TestStallLimitTellsAStallFromASlowMachine(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for mean := 5 * time.Millisecond; mean < time.Second; mean *= 2 {
		latencies := make([]time.Duration, 10000)
		for i := range latencies {
			latencies[i] = time.Duration(random.ExpFloat64() * float64(mean))
		}
		if slowest, limit := slices.Max(latencies), stallLimit(latencies); slowest > limit {
			t.Errorf("mean %v: an ordinary write of %v exceeds the limit of %v", mean, slowest, limit)
		}
		stall := 50 * mean
		for range 100 {
			latencies[random.IntN(len(latencies))] = stall
		}
		if limit := stallLimit(latencies); stall <= limit {
			t.Errorf("mean %v: stalls of %v are within the limit of %v", mean, stall, limit)
		}
	}
}

type soak struct {
	*killed
	span time.Duration // of the cluster's time
	pods int           // made, and deleted, in a second of this machine's
	// perSample fixes the work in each part of the span. Otherwise a machine that slows down would look like growth.
	perSample int
	samples   []sample
	slowest   atomic.Int64    // write since the last sample
	latencies []time.Duration // of all the probe's writes; read only after it has stopped
}

// sample is what is measured at a moment, in the order of figures.
type sample []float64

const slowestWrite = 8

// figure is one thing that is measured.
type figure struct {
	name  string
	query string  // what the file tells; "" for what soak.measure adds
	slack float64 // that the second half may be above the first; 0: it may grow
}

var figures = []figure{
	{"minutes", `SELECT sum(gone) / 60.0 FROM clock_step`, 0},
	{"revision", `SELECT current_revision FROM store`, 0},
	{"file MB", `SELECT page_count * page_size / 1e6 FROM pragma_page_count, pragma_page_size`, 16},
	{"WAL MB", "", 16},
	{"memory MB", "", 16},
	{"history", `SELECT count(*) FROM kv`, 2000},
	// A minute's events share a lease and expire together, so a sample can fall just before or after that.
	{"events", `SELECT count(*) FROM live WHERE key >= '/registry/events/' AND key < '/registry/events0'`, 1100},
	{"longest why", `SELECT max(step) FROM request`, 5},
	{"slowest write ms", "", 0},
}

// levels compares the last quarter with the one before it: what grows with time is higher by a third.
func (f figure) levels(samples []sample) error {
	if f.slack == 0 {
		return nil
	}
	i := slices.IndexFunc(figures, func(other figure) bool { return other.name == f.name })
	top := func(of []sample) float64 {
		return slices.MaxFunc(of, func(a, b sample) int { return cmp.Compare(a[i], b[i]) })[i]
	}
	n := len(samples)
	before, after := top(samples[n/2:n*3/4]), top(samples[n*3/4:])
	if after > before*1.15+f.slack {
		return fmt.Errorf("%s grows: %.1f in the third quarter, %.1f in the last", f.name, before, after)
	}
	return nil
}

// live is the whole life: load, and a clock that goes forward as fast as the cluster can follow.
func (s *soak) live() {
	ctx, cancel := context.WithCancel(s.t.Context())
	defer cancel()
	s.makePods()
	s.schedule()
	var load sync.WaitGroup
	load.Go(func() { s.probe(ctx) })
	defer load.Wait()
	defer cancel()
	db, err := sql.Open("sqlite", "file:"+filepath.Join(s.dir, "cluster.db")+"?_pragma=query_only(1)&_pragma=busy_timeout(300000)")
	if err != nil {
		s.t.Fatal(err)
	}
	defer db.Close()
	const samples = 20
	fmt.Fprintln(s.t.Output(), headings())
	for i := range samples {
		began := time.Now()
		churned := make(chan struct{})
		load.Go(func() { s.churn(ctx, i*s.perSample); close(churned) })
		out, err := exec.CommandContext(ctx, s.binary, "clock", "--data-dir", s.dir, "+"+(s.span/samples).String()).CombinedOutput()
		if err != nil {
			s.t.Fatalf("kuberow clock: %v\n%s", err, out)
		}
		<-churned
		m := s.measure(db)
		s.samples = append(s.samples, m)
		fmt.Fprintf(s.t.Output(), "%s  in %.0f s\n", m, time.Since(began).Seconds())
	}
}

// schedule makes ten CronJobs that fire each minute.
func (s *soak) schedule() {
	for i := range 10 {
		body := fmt.Sprintf(`{"apiVersion":"batch/v1","kind":"CronJob","metadata":{"name":"tick-%d"},"spec":{"schedule":"* * * * *","jobTemplate":{"spec":
			{"template":{"spec":{"restartPolicy":"Never","containers":[{"name":"c","image":"x:1","command":["true"]}]}}}}}}`, i)
		if err := s.client.Post().AbsPath("/apis/batch/v1/namespaces/default/cronjobs").Body([]byte(body)).Do(s.t.Context()).Error(); err != nil {
			s.t.Fatal(err)
		}
	}
}

// churn makes the pods of one sample, and deletes as many older ones.
func (s *soak) churn(ctx context.Context, first int) {
	tick := time.NewTicker(time.Second / time.Duration(s.pods))
	defer tick.Stop()
	second := int64(1)
	var writes sync.WaitGroup
	defer writes.Wait()
	for i := first; i < first+s.perSample; i++ {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		writes.Go(func() {
			pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprintf("churn-%d", i)},
				Spec: corev1.PodSpec{TerminationGracePeriodSeconds: &second, Containers: []corev1.Container{{Name: "c", Image: "x:1"}}}}
			if err := s.client.Post().Namespace(killNamespace).Resource("pods").Body(pod).Do(ctx).Error(); err != nil && ctx.Err() == nil {
				s.t.Errorf("create a pod: %v", err)
			}
		})
		if old := i - 10*s.pods; old >= 0 {
			writes.Go(func() {
				if err := s.client.Delete().Namespace(killNamespace).Resource("pods").Name(fmt.Sprintf("churn-%d", old)).Do(ctx).Error(); err != nil && ctx.Err() == nil {
					s.t.Errorf("delete a pod: %v", err)
				}
			})
		}
	}
}

// probe writes one object again and again, as somebody would who notices when it takes long.
func (s *soak) probe(ctx context.Context) {
	if err := s.write("probe", 1); err != nil {
		s.t.Error(err)
	}
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for i := 0; ctx.Err() == nil; i++ {
		began := time.Now()
		err := s.client.Patch("application/merge-patch+json").Namespace(killNamespace).Resource("configmaps").Name("probe").
			Body(fmt.Appendf(nil, `{"data":{"at":"%d"}}`, i)).Do(ctx).Error()
		if err != nil && ctx.Err() == nil {
			s.t.Errorf("write: %v", err)
		}
		took := time.Since(began)
		s.latencies = append(s.latencies, took)
		if ctx.Err() == nil && int64(took) > s.slowest.Load() {
			s.slowest.Store(int64(took))
		}
		<-tick.C
	}
}

func (s *soak) measure(db *sql.DB) sample {
	m := make(sample, len(figures))
	for i, f := range figures {
		if f.query != "" {
			if err := db.QueryRowContext(s.t.Context(), f.query).Scan(&m[i]); err != nil {
				s.t.Fatalf("%s: %v", f.name, err)
			}
		}
	}
	if wal, err := os.Stat(filepath.Join(s.dir, "cluster.db-wal")); err == nil {
		m[3] = float64(wal.Size()) / 1e6
	}
	m[4] = privateMemory(s.server.PID())
	m[slowestWrite] = float64(s.slowest.Swap(0)) / 1e6
	return m
}

// privateMemory is RssAnon in MB; 0 where there is no /proc.
func privateMemory(pid int) float64 {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0
	}
	_, after, _ := strings.Cut(string(text), "RssAnon:")
	var kb float64
	fmt.Sscanf(after, "%f", &kb)
	return kb / 1e3
}

func headings() string {
	var b strings.Builder
	for _, f := range figures {
		fmt.Fprintf(&b, "%*s", width(f), f.name)
	}
	return b.String()
}

// String is a line of the table.
func (m sample) String() string {
	var b strings.Builder
	for i, f := range figures {
		fmt.Fprintf(&b, "%*.0f", width(f), m[i])
	}
	return b.String()
}

func width(f figure) int { return max(len(f.name), 8) + 2 }
