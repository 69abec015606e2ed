package scenarios

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"kuberow/test/e2e"
)

var (
	firstSeed = flag.Int("seed", 1, "the first seed of the differential runs")
	sequences = flag.Int("sequences", 24, "the number of random sequences")
	layouts   = flag.Int("layouts", 5, "the number of random sets of nodes on which pods are placed")
	steps     = flag.Int("steps", 20, "the random steps per sequence, and the placements per layout")
	repeats   = flag.Int("repeats", 8, "how often upstream repeats a sequence that differs")
	shrinking = flag.Bool("shrink", true, "shrink a sequence that differs")
	patience  = flag.Duration("patience", 45*time.Second, "how long states must stay unchanged to count as different")
	saveDir   = flag.String("save", "", "a directory that receives upstream's history of each run, as a script")
)

// TestDifferential replays the recorded histories. With -upstream, it instead runs their commands on both sides, and
// random ones too.
func TestDifferential(t *testing.T) {
	// Without the node lifecycle controller, nodes need no heartbeats, which a busy machine could delay.
	own := watchCluster(t, serve(t, "-node-lifecycle-controller", "-volume-provisioner"))
	if *upstream == "" {
		var running sync.WaitGroup // not t.Parallel: the replays mostly wait, so the number of cores is no limit
		for name, h := range recorded(t) {
			running.Go(func() { t.Run(name, func(t *testing.T) { checkReplay(t, own, h) }) })
		}
		running.Wait()
		return
	}
	if *saveDir != "" {
		e2e.Must(t, os.MkdirAll(*saveDir, 0o755))
	}
	p := pair{upstream: watchCluster(t, *upstream), own: own}
	p.upstream.isUpstream = true
	counts := &tally{counts: map[verdict]int{}}
	t.Cleanup(func() { t.Log("verdicts:", counts) })
	start := func(name string, commands func() plan) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			v := p.check(t, name, commands())
			counts.add(v)
			t.Log("verdict:", v)
			if v == verdictTiming || v == verdictDifferent {
				t.Fail()
			}
		})
	}
	for name, h := range recorded(t) {
		start(name, func() plan { return plan{start: h.commands()} })
	}
	for i := range *layouts {
		start(fmt.Sprint("layout-", *firstSeed+i), func() plan { return placements(*firstSeed + i) })
	}
	for i := range *sequences {
		start(fmt.Sprint("sequence-", *firstSeed+i), func() plan { return sequence(*firstSeed + i) })
	}
}

func recorded(t *testing.T) map[string]history {
	files, err := os.ReadDir("testdata/recorded")
	e2e.Must(t, err)
	histories := map[string]history{}
	for _, file := range files {
		text, err := os.ReadFile(filepath.Join("testdata/recorded", file.Name()))
		e2e.Must(t, err)
		h, err := parseHistory(string(text))
		if err != nil {
			t.Fatalf("%s: %v", file.Name(), err)
		}
		histories[strings.TrimSuffix(file.Name(), ".txt")] = h
	}
	return histories
}

func checkReplay(t *testing.T, own *cluster, h history) {
	difference, err := own.replay(h)
	e2e.Must(t, err)
	if difference != "" {
		t.Errorf("the recording (-) and kuberow (+) differ after %s", difference)
	}
}

// A verdict is the result of one run. test/README.md describes them.
type verdict string

const (
	verdictEqual      verdict = "equal"
	verdictDocumented verdict = "documented"
	verdictVaries     verdict = "varies"
	verdictTiming     verdict = "timing"
	verdictDifferent  verdict = "different"
)

// A tally counts verdicts. make measure publishes its text.
type tally struct {
	mu     sync.Mutex
	counts map[verdict]int
}

func (t *tally) add(v verdict) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.counts[v]++
}

func (t *tally) String() string {
	var parts []string
	for _, v := range []verdict{verdictEqual, verdictDocumented, verdictVaries, verdictTiming, verdictDifferent} {
		parts = append(parts, fmt.Sprint(t.counts[v], " ", v))
	}
	return strings.Join(parts, ", ")
}

func (p pair) check(t *testing.T, name string, commands plan) verdict {
	o, err := p.compare(commands)
	e2e.Must(t, err)
	save := func() {
		if *saveDir != "" {
			e2e.Must(t, os.WriteFile(filepath.Join(*saveDir, name+".txt"), []byte(o.upstream.String()), 0o644))
		}
	}
	save()
	v := p.judge(t, o)
	if v == verdictDifferent && *shrinking {
		o, err = shrink(o, p.compare)
		e2e.Must(t, err)
		save()
		t.Logf("after shrinking:\n%s\nthe script for testdata/recorded:\n%s", o.difference, o.upstream)
	}
	return v
}

func (p pair) judge(t *testing.T, o outcome) verdict {
	for _, entry := range o.stalls {
		t.Log("upstream needed another sync:", entry)
	}
	if o.difference == "" {
		t.Logf("compared all %d steps", len(o.own))
		if len(o.stalls) > 0 {
			return verdictDocumented
		}
		return verdictEqual
	}
	t.Logf("upstream (-) and kuberow (+) after step %d: %s\n%s", len(o.own), o.own[len(o.own)-1].command, o.difference)
	if entry := o.documented(); entry != "" {
		t.Log("the manual says:", entry)
		return verdictDocumented
	}
	varies, err := p.upstream.reproduces(o.own, *repeats)
	e2e.Must(t, err)
	if varies {
		return verdictVaries
	}
	// The run has failed. Repeating it only tells a race, which cannot be shrunk, from a constant difference.
	races, err := p.own.reproduces(o.upstream, min(2, *repeats))
	e2e.Must(t, err)
	if races {
		return verdictTiming
	}
	return verdictDifferent
}
