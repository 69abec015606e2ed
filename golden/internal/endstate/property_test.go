package endstate

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/golden/internal/varying"
)

// A workload generates a random end state. Its shape depends on one seed, and is the same in every run. Its noise
// depends on another, and is all that the manual lists as ignored.
type workload struct {
	shape, noise *rand.Rand
	points       int // places so far where a change is possible
	changeAt     int // which of them to change, or 0
	change       string
	references   []string // values that differ between runs, and that a field may copy
}

// changes reports whether to make the described change here. Callers must draw from shape in either case.
func (w *workload) changes(description string) bool {
	w.points++
	if w.points == w.changeAt {
		w.change = description
	}
	return w.points == w.changeAt
}

func (w *workload) random() string {
	const letters = "bcdfghjklmnpqrstvwxz2456789"
	var text []byte
	for range 5 {
		text = append(text, letters[w.noise.IntN(len(letters))])
	}
	return string(text)
}

// constants include what could be mistaken for each other, or for something generated.
var constants = []string{
	`{}`, `[]`, `[{}]`, `[[]]`, `null`, `[null]`, `""`, `"{}"`, `"null"`,
	`0`, `1`, `"1"`, `0.5`, `true`, `"true"`, `"no"`,
	`9007199254740992`, `9007199254740993`, `"<varies>"`, `"<optional>"`, `"\\<varies>"`, `"a\nb: c"`, `"192.0.2.1"`,
	`"192.0.2.2"`, `"11111111-1111-1111-1111-111111111111"`, `"21111111-1111-1111-1111-111111111111"`,
	`"1999-01-01T00:00:00Z"`, `"1999-01-02T00:00:00Z"`,
}

func (w *workload) constant() string {
	i := w.shape.IntN(len(constants))
	other := (i + 1 + w.shape.IntN(len(constants)-1)) % len(constants)
	switch {
	case w.changes("replace " + constants[i] + " with " + constants[other]):
		return constants[other]
	case w.changes("replace " + constants[i] + " with a random value"):
		return `"` + w.random() + `"`
	}
	return constants[i]
}

func (w *workload) value(depth int) string {
	switch choice := w.shape.IntN(9); {
	case choice == 0:
		return `"` + w.random() + `"`
	case choice == 1:
		reference := w.references[w.shape.IntN(len(w.references))]
		if w.changes("drop a reference") {
			reference = "other"
		}
		return `"see ` + reference + `"`
	case depth == 0 || choice < 5:
		return w.constant()
	case choice == 5:
		return w.object(depth - 1)
	case choice == 6:
		return fmt.Sprintf(`{%q: %s}`, w.random(), w.constant())
	case choice == 7:
		return w.list(`"one"`, `"two"`, w.value(depth-1))
	}
	return w.list(`{"name": "a", "value": `+w.value(depth-1)+`}`, `{"name": "b"}`)
}

func (w *workload) list(items ...string) string {
	switch {
	case w.changes("swap two items"):
		items[0], items[1] = items[1], items[0]
	case w.changes("remove an item"):
		items = items[1:]
	case w.changes("add an empty item"):
		items = append(items, "{}")
	}
	return "[" + strings.Join(items, ", ") + "]"
}

func (w *workload) object(depth int) string {
	members := []string{`"size": 1`}
	for _, key := range []string{"ip", "nodeName", "example.com/key", "a[0]", ""} {
		if w.shape.IntN(2) == 0 {
			continue
		}
		removed := w.changes("remove the field " + key)
		value := w.value(depth)
		if !removed {
			members = append(members, fmt.Sprintf("%q: %s", key, value))
		}
	}
	if extra := constants[w.shape.IntN(len(constants))]; w.changes("add a field with " + extra) {
		members = append(members, `"extra": `+extra)
	}
	return "{" + strings.Join(members, ", ") + "}"
}

func (w *workload) shuffled(items ...string) []string {
	w.noise.Shuffle(len(items), func(i, j int) { items[i], items[j] = items[j], items[i] })
	return items
}

func (w *workload) writes() []string {
	namespace := "test-" + w.random()
	if w.shape.IntN(2) == 0 {
		namespace = "shop"
	}
	uid := "uid-" + w.random()
	address := fmt.Sprint("10.96.0.", w.noise.IntN(2)) // the clean runs often agree by chance
	pod := "p-" + w.random()
	volume := varying.TokenVolumePrefix + w.random()
	now := today.Add(time.Duration(w.noise.IntN(2)) * time.Second).Format(time.RFC3339)
	w.references = []string{namespace, uid, address, pod, volume, now}
	prelude := []string{
		fmt.Sprintf(`script namespaces/%s {"metadata": {"uid": %q}}`, namespace, uid),
		fmt.Sprintf(`operator services/%s/s {"spec": {"clusterIPs": [%q]}}`, namespace, address),
		fmt.Sprintf(`operator pods/%s/%s {"metadata": {"generateName": "p-"}, "spec": {"volumes": [{"name": %q}]}}`,
			namespace, pod, volume),
	}
	var writes []string
	for i := range 1 + w.shape.IntN(4) {
		name := fmt.Sprint("fixed", i)
		prefix := ""
		switch w.shape.IntN(3) {
		case 0:
			prefix = "w-"
			name = prefix + w.random()
		case 1:
			name = "random" + w.random()
		}
		removed := w.changes("remove an object")
		spec := w.object(2)
		conditions := strings.Join(w.shuffled(`{"type": "A", "at": "`+now+`"}`, `{"type": "B"}`), ", ")
		write := fmt.Sprintf(`operator widgets/%s/%s {"metadata": {"generateName": %q, "generation": %d},
			"spec": %s, "status": {"conditions": [%s]}}`, namespace, name, prefix, w.noise.IntN(2), spec, conditions)
		if !removed {
			writes = append(writes, write)
		}
	}
	if w.changes("add an object") {
		writes = append(writes, `operator widgets/`+namespace+`/extra {}`)
	}
	return slices.Concat(prelude, w.shuffled(writes...))
}

func TestOneChangeIsNoticedAndNoiseIsNot(t *testing.T) {
	for seed := range uint64(80) {
		var last *workload
		runs := func(firstNoise uint64, changeAt int) (all []*Snapshot) {
			for i := range uint64(3) {
				last = &workload{
					shape: rand.New(rand.NewPCG(seed, 0)), noise: rand.New(rand.NewPCG(seed, firstNoise+i)),
					changeAt: changeAt,
				}
				all = append(all, play(t, last.writes()...))
			}
			return all
		}
		ref := NewReference(runs(10, 0))
		golden := savedGolden(t, ref)
		differences := func(runs []*Snapshot) (fromRun, fromGolden []string) {
			all := golden.Compare(goldenOf(NewReference(runs)))
			return lines(ref.Differences(runs[0])), lines(all)
		}
		if fromRun, fromGolden := differences(runs(20, 0)); len(fromRun)+len(fromGolden) > 0 {
			t.Fatalf("seed %d: a clean run has the differences %q, and the golden file %q", seed, fromRun, fromGolden)
		}
		changeAt := 1 + last.noise.IntN(last.points)
		if fromRun, fromGolden := differences(runs(30, changeAt)); len(fromRun) == 0 || len(fromGolden) == 0 {
			t.Fatalf("seed %d: %s: the run has the differences %q, and the golden file %q",
				seed, last.change, fromRun, fromGolden)
		}
	}
}
