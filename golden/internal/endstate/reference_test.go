package endstate

import (
	"slices"
	"testing"
)

func TestOnlyWhatCleanRunsShareIsCompared(t *testing.T) {
	ref := NewReference([]*Snapshot{
		play(t, `operator a/n/x {"same": 1, "random": 1, "rare": 1}`, `operator b/n/rare {}`, `operator c/y {}`),
		play(t, `operator a/n/x {"same": 1, "random": 2}`, `server pods/n/p {}`, `operator c/y {}`),
	})
	wantLines(t, ref.Differences(play(t, `operator a/n/x {"same": 1, "random": 3, "rare": 2}`, `operator c/y {}`)))
	wrong := play(t, `operator a/n/x {"same": 2, "new": {"k": true}}`, `operator b/n/v {}`, `operator b/n/w {}`,
		`operator c/z {}`)
	wantLines(t, ref.Differences(wrong),
		"a/n/x new.k: true instead of unset", "a/n/x random: unset instead of <varies>", "a/n/x same: 2 instead of 1",
		"c/y: missing", "c/z: should not exist", "b/n/*: 2 with names that vary, instead of 1")
}

func TestPairsOfValues(t *testing.T) {
	const chosenPort = `"managedFields": [{"fieldsV1": {"f:spec": {"f:ports": {
		"k:{\"port\":80,\"protocol\":\"TCP\"}": {"f:nodePort": {}}}}}}]`
	const nodePort = `"spec": {"ports": [{"port": 80, "protocol": "TCP", "nodePort": $}]}`
	const allocated = `operator services/n/s {` + nodePort + `}`
	const chosen = `operator services/n/s {` + nodePort + `,` + chosenPort + `}`
	const chosenIP = `"managedFields": [{"fieldsV1": {"f:spec": {"f:clusterIP": {}}}}]`
	nodes := []string{`server nodes/n1 {}`, `server nodes/n2 {}`}
	for name, c := range map[string]struct {
		writes []string
		a, b   string
		differ bool
	}{
		"empty rule":   {[]string{`operator a/x {"spec": {"ingress": $}}`}, `[]`, `[{}]`, true},
		"empty list":   {[]string{`operator a/x {"spec": $}`}, `{"a": 1}`, `{"a": 1, "b": []}`, true},
		"empty labels": {[]string{`operator a/x {"metadata": $}`}, `{}`, `{"labels": {}}`, false},
		"order of env": {[]string{`operator a/x {"spec": {"env": [$]}}`},
			`{"name": "a"}, {"name": "b"}`, `{"name": "b"}, {"name": "a"}`, true},
		"order of conditions": {[]string{`operator a/x {"status": {"conditions": [$]}}`},
			`{"type": "a"}, {"type": "b"}`, `{"type": "b"}, {"type": "a"}`, false},
		"order of finalizers": {[]string{`operator a/x {"metadata": {"finalizers": [$]}}`},
			`"f", "g"`, `"g", "f"`, false},
		"generation": {[]string{`operator a/x {"metadata": {"generation": $}, "status": {"observedGeneration": $}}`},
			"1", "5", false},
		"old generation": {
			[]string{`operator a/x {"metadata": {"generation": $}, "status": {"observedGeneration": 1}}`},
			"1", "5", true},
		"constant UUID": {[]string{`operator a/x {"tenant": "$"}`},
			"11111111-1111-1111-1111-111111111111", "21111111-1111-1111-1111-111111111111", true},
		"expiry":         {[]string{`operator a/x {"until": "$T00:00:00Z"}`}, "2027-03-01", "2027-03-02", false},
		"constant date":  {[]string{`script a/x {"until": "$T00:00:00Z"}`}, "2027-03-01", "2027-03-02", true},
		"zero time":      {[]string{`operator a/x {"at": "$T00:00:00Z"}`}, "2026-03-01", "0001-01-01", true},
		"field named ip": {[]string{`operator a/x {"spec": {"ip": "$"}}`}, "10.0.0.1", "10.0.0.2", true},
		"allocated IP and its copy": {
			[]string{`operator services/n/s {"spec": {"clusterIPs": ["$"]}}`, `operator a/x {"url": "http://$:80"}`},
			"10.0.0.1", "10.0.0.2", false},
		"chosen IP": {[]string{`operator services/n/s {"spec": {"clusterIPs": ["$"]}, ` + chosenIP + `}`},
			"10.0.0.1", "10.0.0.2", true},
		"allocated port": {[]string{allocated}, "30001", "30002", false},
		"allocated port, applied later": {
			[]string{allocated, chosen},
			"30001", "30002", false},
		"chosen port": {[]string{chosen}, "30001", "30002", true},
		"scheduled pod": {
			append(nodes, `operator pods/n/p {}`, `server pods/n/p {"spec": {"nodeName": "$"}}`), "n1", "n2", false},
		"zone of a scheduled pod": {[]string{`operator pods/n/p {}`, `server pods/n/p {"spec": {"nodeName": "n1"},
			"metadata": {"labels": {"topology.kubernetes.io/zone": "$"}}}`}, "a", "b", false},
		"number of a revision": {[]string{`operator controllerrevisions/n/r {"revision": $}`}, "1", "3", false},
		"pinned pod":           {append(nodes, `operator pods/n/p {"spec": {"nodeName": "$"}}`), "n1", "n2", true},
		"token volume": {[]string{`operator pods/n/p {"spec": {"volumes": [{"name": "kube-api-access-$"}],
			"containers": [{"name": "c", "volumeMounts": [{"name": "kube-api-access-$"}]}]}}`},
			"bbbbb", "ccccc", false},
		"generated name": {
			[]string{`operator a/x-$ {"metadata": {"generateName": "x-"}}`, `operator b/y {"of": "x-$"}`},
			"bbbbb", "ccccc", false},
		"name and prefix": {[]string{`operator a/x-$ {"metadata": {"generateName": "x-"}}`}, "alpha", "gamma", true},
		"copy of the CA": {
			[]string{`server configmaps/n/kube-root-ca.crt {"data": {"ca.crt": "$"}}`, `operator a/x {"ca": "$"}`},
			"one", "two", false},
		"text of a wildcard": {[]string{`operator a/x {"v": "$"}`}, "<varies>", "other", true},
	} {
		t.Run(name, func(t *testing.T) {
			ref := NewReference([]*Snapshot{playWith(t, c.a, c.writes...)})
			other := playWith(t, c.b, c.writes...)
			fromGolden := savedGolden(t, ref).Compare(goldenOf(NewReference([]*Snapshot{other})))
			fromRun := ref.Differences(other)
			if (len(fromRun) > 0) != c.differ || (len(fromGolden) > 0) != c.differ {
				t.Errorf("the run has the differences %q, and the golden file %q", lines(fromRun), lines(fromGolden))
			}
		})
	}
}

func TestObjectsInARandomNamespaceAreCompared(t *testing.T) {
	writes := []string{`script namespaces/test-$ {}`, `operator configmaps/test-$/out {"host": "db.test-$.svc"}`}
	ref := referenceOf(t, writes...)
	wantLines(t, ref.Differences(playWith(t, "new", writes...)))
	wantLines(t, ref.Differences(playWith(t, "new", writes[0])), "configmaps/<namespace>/out: missing")
	wantLines(t, ref.Differences(playWith(t, "new", writes[0], `operator configmaps/test-$/out {"host": "db"}`)),
		`configmaps/<namespace>/out host: "db" instead of "db.<namespace>.svc"`)
}

func TestABorrowedNameIsNotRandom(t *testing.T) {
	writes := []string{`script sites/n/shop {}`, `operator jobs/n/$ {}`}
	withTemporaryJob := append(writes, `operator jobs/n/shop {}`, `operator jobs/n/shop`)
	wantLines(t, referenceOf(t, writes...).Differences(playWith(t, "other", withTemporaryJob...)))
}

func TestWhatHappenedIsCompared(t *testing.T) {
	const (
		claim    = `operator persistentvolumeclaims/n/data {}`
		noClaim  = `operator persistentvolumeclaims/n/data`
		version1 = `operator deployments/n/web {"spec": {"template": {"v": 1}}}`
		version2 = `operator deployments/n/web {"spec": {"template": {"v": 2}}}`
		first    = `operator secrets/n/s-bbbbb {"metadata": {"generateName": "s-"}}`
		second   = `operator secrets/n/s-ccccc {"metadata": {"generateName": "s-"}}`
		noFirst  = `operator secrets/n/s-bbbbb`
		job      = `operator jobs/n/j {}`
		noJob    = `operator jobs/n/j`
		child    = `operator jobs/n/j {"metadata": {"ownerReferences": [{"uid": "uid-1"}]}}`
	)
	ownerReplaced := []string{`script sites/n/s {}`, child, `script sites/n/s`, `server jobs/n/j`}
	for name, c := range map[string]struct{ clean, faulted, want []string }{
		"claim replaced": {[]string{claim}, []string{claim, noClaim, claim},
			[]string{"persistentvolumeclaims/n/data: deleted and created again"}},
		"claim replaced before the cleanup": {[]string{claim, noClaim}, []string{claim, noClaim, claim, noClaim},
			[]string{"persistentvolumeclaims/n/data: deleted and created again"}},
		"replaced once more": {[]string{job, noJob, job}, []string{job, noJob, job, noJob, job},
			[]string{"jobs/n/j: deleted and created again 2 times instead of 1"}},
		"generated name replaced": {[]string{first}, []string{first, noFirst, second},
			[]string{"secrets/n/s-*: deleted and created again"}},
		"rolled and back": {[]string{version1}, []string{version1, version2, version1},
			[]string{"deployments/n/web spec.template: its pods were rolled"}},
		"rollout skipped":        {[]string{version1, version2}, []string{version2}, nil},
		"replacement skipped":    {[]string{job, noJob, job}, []string{job}, nil},
		"duplicate removed":      {[]string{first}, []string{first, second, noFirst}, nil},
		"temporary job repeated": {[]string{job, noJob}, []string{job, noJob, job, noJob}, nil},
		"deleted by the script":  {[]string{job}, []string{job, `script jobs/n/j`, job}, nil},
		"created for a deleted owner": {
			slices.Concat(ownerReplaced, []string{job}),
			slices.Concat(ownerReplaced, []string{child, `server jobs/n/j`, job}), nil},
	} {
		t.Run(name, func(t *testing.T) {
			wantLines(t, referenceOf(t, c.clean...).Differences(play(t, c.faulted...)), c.want...)
		})
	}
}

func TestARefreshIsNotProgress(t *testing.T) {
	const write = `operator a/x {"at": "2026-03-01T12:00:0$Z", "request": "$1111111-1111-1111-1111-111111111111"}`
	wantLines(t, Progress(playWith(t, "1", write), playWith(t, "2", write)))
	wantLines(t, Progress(play(t, `operator a/x {"v": 1}`), play(t, `operator a/x {"v": 2}`)), "a/x v: 2 instead of 1")
}

func TestObjectThatOnlyTheCleanRunsReplace(t *testing.T) {
	const (
		create = `script sites/a {}`
		edit   = `script sites/a {"size": 2}`
		start  = `operator pods/a {}`
		stop   = `operator pods/a`
	)
	replacing := referenceOf(t, create, start, edit, stop, start)
	wantLines(t, replacing.Unreplaced(play(t, create, start, edit)),
		"pods/a: not replaced after the script's last write")
	wantLines(t, replacing.Unreplaced(play(t, create, start, edit, stop, start)))
	wantLines(t, replacing.Unreplaced(play(t, create, edit, start)))

	earlier := referenceOf(t, create, start, stop, start, edit)
	wantLines(t, earlier.Unreplaced(play(t, create, start, edit)))
	sometimes := NewReference([]*Snapshot{play(t, create, start, edit, stop, start), play(t, create, start, edit)})
	wantLines(t, sometimes.Unreplaced(play(t, create, start, edit)))
}

func TestOrderOfPlainValuesCountsOnlyOutsideAStatus(t *testing.T) {
	members := func(part, list string) string { return `operator a/x {"` + part + `": {"members": ` + list + `}}` }
	status := referenceOf(t, members("status", `["a", "b", "$"]`))
	wantLines(t, status.Differences(play(t, members("status", `["z", "a", "b"]`))))
	wantLines(t, status.Differences(play(t, members("status", `["a", "a", "z"]`))),
		`a/x status.members[1]: "a" instead of "b"`)
	wantLines(t, referenceOf(t, members("spec", `[1, 2]`)).Differences(play(t, members("spec", `[2, 1]`))),
		"a/x spec.members[0]: 2 instead of 1", "a/x spec.members[1]: 1 instead of 2")
}
