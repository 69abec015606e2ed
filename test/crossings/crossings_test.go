package crossings

import (
	"flag"
	"fmt"
	"hash/fnv"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kuberow/server/feature"
	"kuberow/test/e2e"
)

var (
	seeds      = flag.Int("seeds", 0, "run the seeds from 1 to this number, instead of the sample")
	onlySeed   = flag.Uint64("seed", 0, "run only this seed")
	pairs      = flag.Bool("pairs", false, "run every valid pair of features, instead of a sample")
	eventCount = flag.Int("events", 6, "number of events in a run")
	patience   = flag.Duration("wait", 2*time.Minute, "timeout for each condition")
)

// The samples run in CI. Any change to the table, the events or the workload changes what a seed does.
var (
	sampleSeeds = []uint64{
		12, // members lose their key, and are killed
		13, // Docker
		19, // an upgrade, and kill -9 after a restore on the control plane node
		36, // values are put back through the etcd API while the key is missing
		50, // a fork whose key is missing, and restores on its control plane node
	}
	samplePairs = []pair{{feature.Encryption, feature.Import}}
)

func TestSeeds(t *testing.T) {
	requireBinary(t)
	for _, seed := range chosenSeeds() {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			r := newRun(t, seed, fmt.Sprintf("make crossings SEED=%d", seed))
			r.features = randomCombination(r.random)
			if r.has(feature.Docker) && !engineAnswers(t) {
				t.Log("left Docker out, because no engine is reachable; the pods are simulated")
				r.features = r.features.without(feature.Docker, feature.SeparateNodes).with(feature.Simulated)
			}
			r.play()
		})
	}
}

func chosenSeeds() (chosen []uint64) {
	switch {
	case *onlySeed != 0:
		return []uint64{*onlySeed}
	case *seeds == 0:
		return sampleSeeds
	}
	for seed := range uint64(*seeds) {
		chosen = append(chosen, seed+1)
	}
	return chosen
}

// TestValidPairs gives each pair that the table accepts a cluster with no other optional feature.
func TestValidPairs(t *testing.T) {
	requireBinary(t)
	for _, p := range allPairs() {
		if feature.Conflict(p[0], p[1]) != "" || !*pairs && !slices.Contains(samplePairs, p) {
			continue
		}
		t.Run(p.String(), func(t *testing.T) {
			t.Parallel()
			r := newRun(t, p.seed(), "make crossings PAIR="+p.String())
			r.features = combination{}.with(p[:]...).withRuntime()
			if r.has(feature.Docker) && !engineAnswers(t) {
				t.Skip("needs a Docker engine")
			}
			r.play()
		})
	}
}

// TestConflictingPairs checks that the binary rejects what the table rejects.
func TestConflictingPairs(t *testing.T) {
	requireBinary(t)
	r := newRun(t, 0, "make crossings")
	dirs := r.prepareOrigins()
	for _, p := range allPairs() {
		if feature.Conflict(p[0], p[1]) == "" || !p.canBeExpressed() {
			continue
		}
		r.step("start %s", p)
		r.features = combination{}.with(p[:]...)
		r.expectRejection(dirs)
	}
}

func TestEveryFeatureHasARecipe(t *testing.T) {
	for _, f := range feature.All() {
		if _, found := recipes[f.Name]; !found {
			t.Errorf("the feature %s has no recipe in features_test.go", f.Name)
		}
	}
	for name := range recipes {
		if _, found := feature.Find(name); !found {
			t.Errorf("the recipe %s has no row in the table of features", name)
		}
	}
}

func requireBinary(t *testing.T) {
	e2e.Kuberow(t)
	e2e.Optional(t, "KUBEROW_RELEASE")
	if runtime.GOOS == "windows" {
		t.Skip("needs signals to stop a server")
	}
}

type pair [2]feature.Name

func allPairs() (all []pair) {
	rows := feature.All()
	for i, first := range rows {
		for _, second := range rows[i+1:] {
			all = append(all, pair{first.Name, second.Name})
		}
	}
	return all
}

func (p pair) String() string { return fmt.Sprintf("%s,%s", p[0], p[1]) }

func (p pair) seed() uint64 {
	hash := fnv.New32a()
	hash.Write([]byte(p.String()))
	return uint64(hash.Sum32())
}

// canBeExpressed is false for two values of one flag, and for two origins of one data directory.
func (p pair) canBeExpressed() bool {
	bothIn := func(names []feature.Name) bool { return slices.Contains(names, p[0]) && slices.Contains(names, p[1]) }
	return !bothIn(runtimes) && !bothIn(origins)
}

// prepareOrigins returns a data directory of each origin.
func (r *run) prepareOrigins() map[feature.Name]string {
	dirs := map[feature.Name]string{}
	for _, origin := range origins {
		r.features = combination{}.with(origin, feature.Simulated)
		r.model = model{}
		r.prepareDirectory()
		dirs[origin] = r.members[0].dir
	}
	return dirs
}

func (r *run) expectRejection(dirs map[feature.Name]string) {
	dir := r.newPath("rejected")
	for origin, prepared := range dirs {
		if r.has(origin) {
			dir = prepared
		}
	}
	args := append([]string{"serve", "--secure-port=0"}, r.flags(firstStart)...)
	if !r.has(feature.Ephemeral) || r.features.hasAny(origins...) {
		args = append(args, "--data-dir", dir)
	}
	if r.has(feature.Members) {
		args = append(args, "--listen-peer-urls", r.newPeerURL())
	}
	server := r.launch(r.dir, args...)
	r.await("the server to exit or start", func() error {
		return expect(server.exited() || strings.Contains(server.output(), "ready;"), "it is still starting")
	})
	if !server.exited() {
		r.t.Errorf("%s: the table rejects this, but the server started", r.features)
		server.stop()
		return
	}
	// Other failures, such as the missing engine, exit with 1.
	const usageError = 2
	if code := server.cmd.ProcessState.ExitCode(); code != usageError {
		r.t.Errorf("%s: got exit status %d, want %d:\n%s", r.features, code, usageError, server.output())
	}
}
