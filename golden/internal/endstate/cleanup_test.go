package endstate

import (
	"slices"
	"testing"
)

func TestWhichDeletionsAreCleanups(t *testing.T) {
	const (
		createNamespace = `script namespaces/n {}`
		deleteNamespace = `script namespaces/n`
		create          = `script sites/n/a {}`
		remove          = `script sites/n/a`
	)
	for name, c := range map[string]struct {
		writes []string
		want   []Cue
	}{
		"objects, then their namespace": {
			[]string{createNamespace, create, `script secrets/n/b {}`, `script secrets/n/b`, remove, deleteNamespace},
			[]Cue{{"secrets", 3, 0}, {"namespaces", 3, 2}},
		},
		"only the namespace": {
			[]string{createNamespace, create, deleteNamespace, `server sites/n/a`}, []Cue{{"namespaces", 2, 0}},
		},
		"two tests in one namespace": {
			[]string{create, remove, create, remove}, []Cue{{"sites", 1, 0}, {"sites", 2, 1}},
		},
		"concurrent tests": {
			[]string{create, `script sites/m/a {}`, remove, `script sites/m/a {"x": 1}`, `script sites/m/a`},
			[]Cue{{"sites", 1, 0}, {"sites", 1, 0}},
		},
		"a cluster-scoped object": {[]string{`script zones/a {}`, `script zones/a`}, []Cue{{"zones", 1, 0}}},
		"after deleting what the operator created": {
			[]string{create, `operator pods/n/a {}`, `script pods/n/a`, remove}, []Cue{{"sites", 1, 0}},
		},
		"after a deletion that leaves something": {
			[]string{create, `script secrets/n/b {}`, `script secrets/n/b`, `script sites/n/a {"x": 1}`, remove},
			[]Cue{{"sites", 2, 1}},
		},
		"created again":          {writes: []string{create, remove, create}},
		"another object remains": {writes: []string{create, `script sites/n/b {}`, remove}},
		"an object of the setup": {writes: []string{`setup sites/n/a {}`, remove}},
	} {
		if got := play(t, c.writes...).Cleanups(); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestDeletingHasTheCueOfTheFinishedRun(t *testing.T) {
	writes := []string{`script sites/n/a {}`, `script sites/n/b {}`, `script sites/n/b`, `script sites/n/a`}
	want := play(t, writes...).Cleanups()[0]
	for _, name := range []string{"sites/n/b", "sites/n"} {
		if cue, scope, ok := play(t, writes[:2]...).Deleting(name); cue != want || scope != "namespaces/n" || !ok {
			t.Errorf("%s: got %v in %q, %t", name, cue, scope, ok)
		}
	}
	if _, _, ok := play(t, writes[:3]...).Deleting("sites/n/a"); ok {
		t.Error("the second deletion begins a cleanup too")
	}
}

func TestScopeOfAClusterScopedObjectHasItsDependents(t *testing.T) {
	zone := `script zones/a {}`
	got := play(t, zone, `operator pods/n/a {"metadata": {"ownerReferences": [{"uid": "uid-1"}]}}`,
		`operator pods/n/unrelated {}`, `script zones/b {}`)
	wantLines(t, referenceOf(t, zone).Differences(got.Within("zones/a")), "pods/n/a: should not exist")
}

// suite returns the checkpoints of three clean runs, in which two similar tests finish in varying order.
func suite(t *testing.T, smallPage string) Checkpoints {
	var ends []*Snapshot
	var runs [][]Checkpoint
	for i, random := range []string{"bbbbb", "ccccc", "ddddd"} {
		state := playWith(t, random,
			`script namespaces/x$ {}`, `script sites/x$/a {"size": 1}`, `operator pages/x$/a `+smallPage,
			`script namespaces/y$ {}`, `script sites/y$/a {"size": 2}`, `operator pages/y$/a {"size": 2}`)
		cue := Cue{resource: "sites"}
		run := []Checkpoint{{cue, state.Within("namespaces/x" + random)}, {cue, state.Within("namespaces/y" + random)}}
		if i == 1 {
			slices.Reverse(run)
		}
		ends = append(ends, state)
		runs = append(runs, run)
	}
	return NewCheckpoints(ends, runs)
}

func TestGoldenFileHasTheStateBeforeEachCleanup(t *testing.T) {
	goldenWith := func(smallPage string) *Golden {
		g := goldenOf(referenceOf(t))
		g.Add(suite(t, smallPage), func(string) bool { return false })
		return g
	}
	text, err := goldenWith(`{"size": 1}`).Marshal()
	must(t, err)
	saved, err := ParseGolden(text)
	must(t, err)
	differences := saved.Compare(goldenWith(`{"size": 1}`))
	wantLines(t, differences)
	differences = saved.Compare(goldenWith(`{"size": 0}`))
	wantLines(t, differences, "pages/<namespace>/a size: 0 instead of 1 (before the cleanup)")

	wantLines(t, (&Golden{FirstFormat: true}).Compare(goldenWith(`{"size": 1}`))) // it has only the end state
}

func TestClaimInAnotherRandomNamespaceIsNotARecreation(t *testing.T) {
	start := []string{`script namespaces/x$ {}`, `script namespaces/y$ {}`, `server persistentvolumeclaims/x$/a {}`}
	create := `server persistentvolumeclaims/y$/a {}`
	remove := `server persistentvolumeclaims/x$/a`
	overlapping := referenceOf(t, slices.Concat(start, []string{create, remove})...)
	wantLines(t, overlapping.Differences(playWith(t, "fffff", slices.Concat(start, []string{remove, create})...)))
}
