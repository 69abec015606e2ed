package endstate

import (
	"compress/gzip"
	"encoding/json"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
)

func TestFirstFormat(t *testing.T) {
	for name, c := range map[string]struct {
		file, value string
		differences int
	}{
		"same":                {`{v: 1}`, `{"v": 1}`, 0},
		"other value":         {`{v: 1}`, `{"v": 2}`, 1},
		"random value":        {`{v: "1"}`, `{"v": "$"}`, 1},
		"asterisk":            {`{v: get}`, `{"v": "*"}`, 1},
		"added by the server": {`{}`, `{"spec": {"podSelector": {}, "securityContext": {}}}`, 0},
		"allow all":           {`{}`, `{"spec": {"ingress": [{}]}}`, 0},
		"select all":          {`{}`, `{"spec": {"selector": {}}}`, 0},
		"other empty object":  {`{}`, `{"emptyDir": {}}`, 0},
		"order":               {`{"e[a].name": a, "e[b].name": b}`, `{"e": [{"name": "a"}, {"name": "b"}]}`, 0},
		"constant UUID":       {`{v: <uid>}`, `{"v": "11111111-1111-1111-1111-111111111111"}`, 0},
		"random UUID":         {`{v: <uid>}`, `{"v": "$111-1111-1111-1111-111111111111"}`, 0},
		"field named ip":      {`{spec.ip: <assigned>}`, `{"spec": {"ip": "10.0.0.1"}}`, 0},

		"rule emptied":                 {`{"ingress[0].port": 1}`, `{"ingress": [{}]}`, 1},
		"value emptied":                {`{v: <varies>}`, `{"v": {}}`, 0},
		"empty rule added to the file": {`{"ingress[0]": {}}`, `{"ingress": [{}]}`, 0},
		"that rule removed":            {`{"ingress[0]": {}}`, `{}`, 1},
		"rounded number":               {`{v: 9007199254740992}`, `{"v": 9007199254740993}`, 0},
		"bracket in a key":             {`{"m.a[0]": 1}`, `{"m": {"a[0]": 1}}`, 0},
		"random key":                   {`{m.zzzzz: <optional>}`, `{"m": {"$": 1}}`, 0},
		"value of some runs":           {`{v: ccccc}`, `{"v": "$"}`, 1},
		"unsorted ports":               {`{"s.ports[0]": 2, "s.ports[1]": 1}`, `{"s": {"ports": [2, 1]}}`, 0},
		"reordered ports":              {`{"s.ports[0]": 1, "s.ports[1]": 2}`, `{"s": {"ports": [2, 1]}}`, 2},
		"added field":                  {`{}`, `{"v": 1}`, 1},
		"headless":                     {`{spec.clusterIP: <assigned>}`, `{"spec": {"clusterIP": "None"}}`, 1},
		"reordered arguments":          {`{"args[0]": 1, "args[1]": 2}`, `{"args": [2, 1]}`, 2},
		"lost reference":               {`{"owners[w-*].name": w-*}`, `{}`, 1},
		"keys with one placeholder": {`{m.<time>: 2}`,
			`{"m": {"2026-03-01T00:00:00Z": 1, "2026-03-01T00:00:01Z": 2}}`, 0},
	} {
		t.Run(name, func(t *testing.T) {
			golden, err := ParseGolden([]byte("a/x: " + c.file))
			must(t, err)
			differences := golden.Compare(goldenOf(referenceOf(t, "operator a/x "+c.value)))
			if len(differences) != c.differences {
				t.Errorf("got %q", lines(differences))
			}
		})
	}
}

func TestFirstFormatWithACopiedAddress(t *testing.T) {
	got := goldenOf(referenceOf(t,
		`server services/n/s {"spec": {"clusterIPs": ["10.96.0.7"]}}`, `operator a/x {"url": "http://10.96.0.7:80"}`))
	for url, want := range map[string]int{"http://10.96.3.4:80": 0, "http://10.96.0.7:81": 1, "http://db:80": 1} {
		golden, err := ParseGolden([]byte("a/x:\n  url: " + url))
		must(t, err)
		if differences := golden.Compare(got); len(differences) != want {
			t.Errorf("%s: got %q", url, lines(differences))
		}
	}
}

func TestFirstFormatWithSecrets(t *testing.T) {
	got := goldenOf(referenceOf(t, `server configmaps/n/kube-root-ca.crt {"data": {"ca.crt": "new"}}`,
		`operator secrets/n/x {"data": {"ca": "bmV3", "user": "YQ=="}}`))
	for user, want := range map[string]int{"YQ==": 0, "Yg==": 1} {
		golden, err := ParseGolden([]byte("secrets/n/x: {data.ca: " + hash("b2xk") + ", data.user: " + hash(user) + "}"))
		must(t, err)
		if differences := golden.Compare(got); len(differences) != want {
			t.Errorf("%s: got %q", user, lines(differences))
		}
	}
}

func TestFirstFormatLacksOnlyRandomObjects(t *testing.T) {
	golden, err := ParseGolden([]byte("a/x: {}\nb/<uid>: {}"))
	must(t, err)
	differences := golden.Compare(goldenOf(referenceOf(t, `setup a/gone {}`, `operator a/gone`,
		`operator a/x {"args": [], "ingress": [{}]}`, `operator c/$ {}`, `operator d/new {}`)))
	wantLines(t, differences, "b/<uid>: missing", "d/new: should not exist")
}

// For each seed of workload, the fixture has the file that the code of d4a9d98 wrote, and the changes for which that
// code then reported a difference. It is only valid as long as a seed keeps its shape.
func TestReleasedGoldenFilesKeepTheirVerdicts(t *testing.T) {
	file, err := os.Open("testdata/workloads-d4a9d98.json.gz")
	must(t, err)
	defer file.Close()
	text, err := gzip.NewReader(file)
	must(t, err)
	var cases []struct {
		Seed    uint64
		File    string
		Noticed []int
	}
	must(t, json.NewDecoder(text).Decode(&cases))
	for _, c := range cases {
		golden, err := ParseGolden([]byte(c.File))
		must(t, err)
		for _, changeAt := range slices.Concat([]int{0}, c.Noticed) {
			var runs []*Snapshot
			var w *workload
			for i := range uint64(3) {
				w = &workload{
					shape: rand.New(rand.NewPCG(c.Seed, 0)), noise: rand.New(rand.NewPCG(c.Seed, 20+i)),
					changeAt: changeAt,
				}
				runs = append(runs, play(t, w.writes()...))
			}
			differences := golden.Compare(goldenOf(NewReference(runs)))
			if (len(differences) > 0) != (changeAt > 0) {
				t.Errorf("seed %d with the change %q: got %q", c.Seed, w.change, lines(differences))
			}
		}
	}
}
