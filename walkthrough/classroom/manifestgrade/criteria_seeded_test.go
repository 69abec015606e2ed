package manifestgrade_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	yamlv3 "go.yaml.in/yaml/v3"
)

var changeSeeds = flag.Uint64("change-seeds", 2, "how many sets of changes each of the example's answers gets")

// The example has no quantity, and no list with several items, so its answers get these fields and this criterion.
const (
	moreFields = `image: nginx:1.27
          env:
            - name: MODE
              value: live
            - name: COLOR
              value: blue
            - name: SIZE
              value: large
          resources:
            limits:
              cpu: 500m
              memory: 1Gi`
	moreCriteria = `criteria:
  - name: configured
    points: 1
    expect:
      kind: Deployment
      spec:
        template:
          spec:
            containers:
              - image: {matches: "^nginx:1.27$"}
                env: [{name: COLOR, value: blue}, {name: MODE, value: live}]
                resources: {limits: {cpu: 500m, memory: {atLeast: 1Gi, atMost: 1Gi}}}
  - name: published
    points: 1
    expect: {kind: Service, metadata: {name: web, namespace: shop}, spec: {ports: [{port: 8080}]}}
`
)

var equivalents = map[string][]string{"500m": {"500m", "0.5", "5e-1"}, "1Gi": {"1Gi", "1024Mi", "1073741824"}}

// shuffle reorders every list and map, and respells the quantities.
func shuffle(r *rand.Rand, n *yamlv3.Node) {
	size := map[yamlv3.Kind]int{yamlv3.SequenceNode: 1, yamlv3.MappingNode: 2}[n.Kind]
	if size > 0 {
		entries := slices.Collect(slices.Chunk(n.Content, size))
		r.Shuffle(len(entries), func(i, j int) { entries[i], entries[j] = entries[j], entries[i] })
		n.Content = slices.Concat(entries...)
	}
	if spellings := equivalents[n.Value]; spellings != nil {
		n.Value = spellings[r.IntN(len(spellings))]
		n.Tag = ""
	}
	for _, child := range n.Content {
		shuffle(r, child)
	}
}

// rearranged returns one of the example's answers with its documents shuffled, and dealt out to new files.
func rearranged(t *testing.T, r *rand.Rand, answer string) tree {
	files := tree{}
	var documents []string
	names, err := filepath.Glob(filepath.Join(manifestLab, answer, "*"))
	must(t, err)
	for _, name := range names {
		text := strings.Replace(string(readAll(t, name)), "image: nginx:1.27", moreFields, 1)
		if !strings.Contains(text, "apiVersion") {
			files[filepath.Base(name)] = text
			continue
		}
		documents = append(documents, strings.Split(text, "---\n")...)
	}
	resources := map[string]bool{}
	for _, i := range r.Perm(len(documents)) {
		var root yamlv3.Node
		must(t, yamlv3.Unmarshal([]byte(documents[i]), &root))
		shuffle(r, &root)
		text, err := yamlv3.Marshal(&root)
		must(t, err)
		name := []string{"a.yaml", "b.yml", "more/c.yaml"}[r.IntN(3)]
		files[name] += strings.Repeat("# A comment\n", r.IntN(3)) + "---\n" + string(text)
		resources[name] = true
	}
	if text, found := files["kustomization.yaml"]; found {
		list := strings.Join(slices.Sorted(maps.Keys(resources)), "\n  - ")
		files["kustomization.yaml"] = strings.Replace(text, "web.yaml", list, 1)
	}
	return files
}

// A plantedFault replaces the line that starts with old.
type plantedFault struct{ old, replacement, outcome, message string }

var plantedFaults = []plantedFault{
	{"replicas: ", "replicas: 3", "++-++", "spec.replicas is 3, expected 2"},
	{"image: ", "image: nginx:1.26", "-++++", ".image is nginx:1.26"},
	{"value: blue", "value: red", "-++++", ".env[COLOR].value is red, expected blue"},
	{"cpu: ", "cpu: 0.6", "-++++", ".resources.limits.cpu is 600m, expected 500m"},
	{"memory: ", "memory: 1G", "-++++", ".resources.limits.memory is 1G, expected at least 1Gi"},
	{"port: 8080", "port: 8081", "+-+-+", "spec.ports[0].port is 8081, expected 8080"},
}

// plant returns the changed files, and the place of the change.
func (f plantedFault) plant(files tree) (_ tree, place string) {
	files = maps.Clone(files)
	for name, text := range files {
		lines := strings.Split(text, "\n")
		for i, line := range lines {
			if field := strings.TrimLeft(line, " -"); strings.HasPrefix(field, f.old) {
				lines[i] = strings.TrimSuffix(line, field) + f.replacement
				place = fmt.Sprintf("%s:%d: ", name, i+1)
			}
		}
		files[name] = strings.Join(lines, "\n")
	}
	return files, place
}

func TestSeededChangesToTheExample(t *testing.T) {
	l := editedExample(t, "lab.yaml", "criteria:\n", moreCriteria)
	cases := map[string]gradeCase{}
	places := map[string]string{}
	for a, answer := range l.Right {
		for seed := range *changeSeeds {
			files := rearranged(t, rand.New(rand.NewPCG(seed, uint64(a))), answer)
			name := fmt.Sprint(path.Base(answer), "-", seed)
			cases[name] = gradeCase{files, "+++++", ""}
			for i, f := range plantedFaults {
				if uint64(i+a)%2 == seed%2 { // two seeds cover them all
					faulty, place := f.plant(files)
					cases[fmt.Sprint(name, "-", i)] = gradeCase{faulty, f.outcome, f.message}
					places[fmt.Sprint(name, "-", i)] = place
				}
			}
		}
	}
	for name, h := range gradeCases(t, l, cases) {
		want := cases[name]
		isNamed := slices.ContainsFunc(strings.Split(printed(h), "\n"), func(line string) bool {
			return strings.HasPrefix(strings.TrimSpace(line), places[name]) && strings.Contains(line, want.feedback)
		})
		if outcome(h) != want.outcome || !isNamed {
			t.Errorf("%s: got %s, want %s with %s%s\n%s",
				name, outcome(h), want.outcome, places[name], want.feedback, printed(h))
		}
	}
	t.Logf("%d harmless sets of changes, and %d faults", len(cases)-len(places), len(places))
}
