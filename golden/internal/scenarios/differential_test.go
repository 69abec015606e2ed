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

	"kuberow/golden/internal/e2e"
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
	start := func(name string, commands func() plan) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p.check(t, name, commands())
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

func (p pair) check(t *testing.T, name string, commands plan) {
	o, err := p.compare(commands)
	e2e.Must(t, err)
	save := func() {
		if *saveDir != "" {
			e2e.Must(t, os.WriteFile(filepath.Join(*saveDir, name+".txt"), []byte(o.upstream.String()), 0o644))
		}
	}
	save()
	if o.difference == "" {
		t.Logf("equal: %d steps", len(o.own))
		return
	}
	t.Logf("upstream (-) and kuberow (+) after step %d: %s\n%s", len(o.own), o.own[len(o.own)-1].command, o.difference)
	if reason := p.explain(t, o); reason != "" {
		t.Log(reason)
		return
	}
	t.Errorf("different: upstream did not reach kuberow's state in %d repeats", *repeats)
	if *shrinking {
		o, err = shrink(o, p.compare)
		e2e.Must(t, err)
		save()
		t.Logf("after shrinking:\n%s\nthe script for testdata/recorded:\n%s", o.difference, o.upstream)
	}
}

// explain returns the reason why a difference is no failure, or "" if there is none.
func (p pair) explain(t *testing.T, o outcome) string {
	if entry := o.documented(); entry != "" {
		return "documented: " + entry
	}
	varies, err := p.upstream.reproduces(o.own, *repeats)
	e2e.Must(t, err)
	if varies {
		return "varies: upstream also reaches kuberow's state"
	}
	varies, err = p.own.reproduces(o.upstream, min(2, *repeats))
	e2e.Must(t, err)
	if varies {
		return "timing: kuberow also reaches upstream's state"
	}
	return ""
}
