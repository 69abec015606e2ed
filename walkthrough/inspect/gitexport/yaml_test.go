package gitexport

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"go.yaml.in/yaml/v2"
)

// The pieces make texts that need quotes, folding, a block or a key on lines of its own.
var pieces = []string{
	"a", "b10", "b9", "true", "1", "null", " ", "  ", "\n", "\n\n", ": ", " #", "- ", "? ", "'", `"`, "\t", "é", "\u2028",
	"\u0085", "\r", "\x00", "---", "2026-01-01", "some words to fold ", strings.Repeat("long ", 14), "",
}

func randomText(r *rand.Rand, most int) (text string) {
	for range r.IntN(most + 1) {
		text += pieces[r.IntN(len(pieces))]
	}
	return text
}

func randomMap(r *rand.Rand, depth int) map[string]any {
	object := map[string]any{}
	for i := range r.IntN(4) {
		// The first letter decides the order, in which the library is not consistent for every set of keys.
		object[string(rune('k'+i))+randomText(r, 3)] = randomValue(r, depth)
	}
	if r.IntN(4) == 0 {
		return map[string]any{randomText(r, 3): object}
	}
	return object
}

func randomValue(r *rand.Rand, depth int) any {
	switch kind := r.IntN(8); {
	case kind < 2 && depth > 0:
		return randomMap(r, depth-1)
	case kind < 4 && depth > 0:
		list := []any{}
		for range r.IntN(3) {
			list = append(list, randomValue(r, depth-1))
		}
		return list
	case kind == 4:
		scalars := []any{nil, true, int64(1), 1.5, 0.0, math.Copysign(0, -1)}
		return scalars[r.IntN(len(scalars))]
	}
	return randomText(r, 5)
}

func TestYAMLEqualsTheLibrarys(t *testing.T) {
	var w yamlWriter
	r := rand.New(rand.NewPCG(1, 2))
	for i := range 3000 {
		object := randomMap(r, 5)
		for range i % 3 * 7 {
			object = map[string]any{"b10": []any{object}, "b9": "x", "B": "y", "_": "z"}
		}
		want, wantErr := yaml.Marshal(object)
		if got, err := w.marshal(object); err != nil || wantErr != nil || string(got) != string(want) {
			t.Fatalf("got %v\n%q\nwant %v\n%q", err, got, wantErr, want)
		}
	}
}

// BenchmarkYAML encodes versions of an object that differ in one field.
func BenchmarkYAML(b *testing.B) {
	object := map[string]any{}
	r := rand.New(rand.NewPCG(1, 2))
	for _, key := range []string{"metadata", "spec", "status"} {
		var items []any
		for range 10 {
			items = append(items, map[string]any{"name": randomText(r, 2), "type": "Ready", "port": int64(80)})
		}
		object[key] = items
	}
	var w yamlWriter
	for name, marshal := range map[string]func() ([]byte, error){
		"library": func() ([]byte, error) { return yaml.Marshal(object) },
		"writer":  func() ([]byte, error) { return w.marshal(object) },
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				object["revision"] = r.Int64()
				if _, err := marshal(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
