package main

// A fixed sample of mutate's requests guards api/kinds against drift. answers/mutations.txt has a line for each object
// and way of sending it, with a digest of each of upstream's responses. The requests are generated again on each run.

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"flag"
	"fmt"
	"maps"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"sigs.k8s.io/yaml"
)

var recordFrom = flag.String("record", "", "directory with etcd and kube-apiserver; rewrites "+mutationsFile)

const (
	mutationsFile = "answers/mutations.txt"
	mutationSeed  = "1"
)

// createOnly are kinds that the server acts on in the background, so that updating a stored one would be a race.
var createOnly = []string{
	"APIService", "CustomResourceDefinition", "FlowSchema", "ValidatingAdmissionPolicy", "ServiceCIDR", "IPAddress",
}

// trial is one mutation and a server's response to it.
type trial struct {
	id, change string
	answer     answer
}

// digest is the status followed by 24 bits of the response's hash.
func (t trial) digest() string {
	status, hash, _ := strings.Cut(t.answer.line(""), " ")
	return status + hash[:6]
}

// TestMutationsAreUpstreams compares kuberow's responses with the recorded ones, except those in answers/known.txt.
// With -record, it records them first and can then show how a response differs.
func TestMutationsAreUpstreams(t *testing.T) {
	kuberow := os.Getenv("KUBEROW")
	if kuberow == "" {
		t.Skip("KUBEROW names no binary")
	}
	var upstream map[string][]trial
	if *recordFrom != "" {
		upstream = recordMutations(t)
	}
	known := namedExchanges(t, "answers/known.txt")
	got := sendMutations(t, startKuberow(t, kuberow, ""))
	lines := readLinesOf(t, mutationsFile)
	if len(lines) != len(got) {
		t.Errorf("%d series were sent, but %d are recorded: record them again", len(got), len(lines))
	}
	for _, line := range lines {
		series, digests, _ := strings.Cut(line, ": ")
		want := strings.Fields(digests)
		if len(want) != len(got[series]) {
			t.Errorf("%s: %d mutations, want %d: the object or its defaults changed",
				series, len(got[series]), len(want))
			continue
		}
		for i, trial := range got[series] {
			id := "mutations " + series + " " + trial.id
			if want[i] == unstable || want[i] == trial.digest() || known[id] {
				continue
			}
			detail := fmt.Sprintf("upstream's status is %s; got %d %s", want[i][:3], trial.answer.status,
				gist(trial.answer.body))
			if upstream != nil {
				detail = strings.Join(compare(upstream[series][i].answer, trial.answer), "\n")
			}
			t.Errorf("%s\n%s\n%s", id, trial.change, detail)
		}
	}
}

// recordMutations writes the digests on which two new upstream servers agree, and returns the first one's responses.
func recordMutations(t *testing.T) map[string][]trial {
	const port = 17443
	run := func() map[string][]trial {
		p, err := newPlane()
		if err != nil {
			t.Fatal(err)
		}
		defer p.remove()
		p.bin = *recordFrom
		if err := p.upstream(port, p.tokenFile()); err != nil {
			t.Fatal(err)
		}
		return sendMutations(t, &server{url: fmt.Sprintf("https://127.0.0.1:%d", port), token: "admintoken"})
	}
	first := run()
	second := run()
	var text strings.Builder
	for _, series := range slices.Sorted(maps.Keys(first)) {
		if len(first[series]) != len(second[series]) {
			t.Fatalf("%s: the stored object differs between two runs of upstream", series)
		}
		text.WriteString(series + ":")
		for i, trial := range first[series] {
			digest := trial.digest()
			if digest != second[series][i].digest() {
				digest = unstable
			}
			text.WriteString(" " + digest)
		}
		text.WriteString("\n")
	}
	if err := os.WriteFile(mutationsFile, []byte(text.String()), 0o644); err != nil {
		t.Fatal(err)
	}
	return first
}

// mutator sends the sample to one server.
type mutator struct {
	t      *testing.T
	server *server
	series map[string][]trial // by "KIND/NAME WAY"
}

func sendMutations(t *testing.T, s *server) map[string][]trial {
	api, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "k8s.io/api").Output()
	if api = bytes.TrimSpace(api); err != nil || len(api) == 0 {
		t.Fatalf("find the populated objects of k8s.io/api; run go mod download k8s.io/api: %v", err)
	}
	r := &runner{graft: filepath.Join(string(api), "testdata", "HEAD")}
	if r.kinds, err = discover(s); err != nil {
		t.Fatal(err)
	}
	prerequisites, err := readFile("objects/prerequisites.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	m := &mutator{t: t, server: s, series: map[string][]trial{}}
	for _, x := range prerequisites {
		m.send(x)
	}
	files, err := filepath.Glob("objects/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	slices.Reverse(files) // webhooks and policies come last: upstream applies them for a moment after their deletion
	for _, name := range files {
		text := strings.Join(readLinesOf(t, name), "\n") + "\n"
		for document := range strings.SplitSeq(text, "\n---\n") {
			var base map[string]any
			if err := yaml.Unmarshal([]byte(document), &base, useNumber); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			if base != nil {
				m.object(r, base)
			}
		}
	}
	return m.series
}

// object sends mutations of base as dry-run creates, then stores it and sends them as updates.
func (m *mutator) object(r *runner, base map[string]any) {
	name := text(base, "kind") + "/" + text(meta(base), "name")
	for m.series[name+" create"] != nil { // the same name in another version or file
		name += "'"
	}
	k := r.kinds[text(base, "apiVersion")+"/"+text(base, "kind")]
	full := r.populated(base)
	path := k.collection(text(meta(base), "namespace"))
	m.sample(name+" create", "POST", path, base, full)
	if slices.Contains(createOnly, text(base, "kind")) {
		return
	}
	stored := m.send(exchange{Method: "POST", Path: path, Body: encode(base)})
	live, _ := stored.body.(map[string]any)
	m.series[name+" store"] = []trial{{id: "object", answer: stored}}
	if stored.status != 201 {
		return
	}
	path += "/" + text(meta(live), "name")
	if status, ok := base["status"]; ok && k.status {
		put := mutation{path: []any{"status"}, value: status}
		stored = m.send(exchange{Method: "PUT", Path: path + "/status", Body: encode(put.apply(live))})
		m.series[name+" store"] = append(m.series[name+" store"], trial{id: "status", answer: stored})
		if stored.status == 200 {
			live, _ = stored.body.(map[string]any)
		}
	}
	m.sample(name+" update", "PUT", path, live, full)
	if k.status {
		m.sample(name+" status", "PUT", path+"/status", live, full)
	}
	m.send(exchange{Method: "DELETE", Path: path + "?gracePeriodSeconds=0&propagationPolicy=Background"})
}

// candidate is a mutation that may be sent. Its id is its place and its position among the mutations of that place,
// because its value may contain something that the server assigned.
type candidate struct {
	mutation
	id   string
	rank uint64
}

// choose draws a seeded sample whose size is the square root of the number of mutations, so that pods, which have
// thousands, leave time for the other kinds.
func choose(series string, object, full map[string]any) []candidate {
	var all []candidate
	seen := map[string]int{}
	for _, m := range mutations(object, full) {
		place := m.place()
		seen[place]++
		id := fmt.Sprintf("%s#%d", place, seen[place])
		hash := sha256.Sum256([]byte(mutationSeed + series + id))
		rank := uint64(binary.BigEndian.Uint32(hash[:]))
		// Metadata has the same rules in every kind. A write to the status ignores the spec, and the reverse.
		if m.path[0] == "metadata" || (m.path[0] == "status") != strings.HasSuffix(series, " status") {
			rank *= 16
		}
		if !has(object, m.path) { // most grafts are the same for each object of a kind
			rank *= 4
		}
		if !mistypes(m, object) {
			all = append(all, candidate{m, id, rank})
		}
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return cmp.Compare(a.rank, b.rank) })
	return all[:int(math.Sqrt(float64(len(all))))]
}

func (m *mutator) sample(series, method, path string, object, full map[string]any) {
	chosen := choose(series, object, full)
	trials := make([]trial, len(chosen))
	const workers = 4
	var all sync.WaitGroup
	for w := range workers {
		all.Go(func() {
			for i := w; i < len(chosen); i += workers {
				x := exchange{Method: method, Path: path + "?dryRun=All", Body: encode(chosen[i].apply(object))}
				trials[i] = trial{chosen[i].id, chosen[i].String(), m.send(x)}
			}
		})
	}
	all.Wait()
	m.series[series] = trials
}

// mistypes reports whether a mutation changes a value's JSON type. The decoder rejects those before any kind's rules.
func mistypes(m mutation, v any) bool {
	if m.value == nil || !has(v, m.path) {
		return false
	}
	for _, step := range m.path {
		if i, ok := step.(int); ok {
			v = v.([]any)[i]
		} else {
			v = v.(map[string]any)[step.(string)]
		}
	}
	return v != nil && reflect.TypeOf(v) != reflect.TypeOf(m.value)
}

func (m *mutator) send(x exchange) answer {
	a, err := m.server.send(x)
	if err != nil {
		m.t.Errorf("%s %s: %v", x.Method, x.Path, err)
	}
	return a
}
