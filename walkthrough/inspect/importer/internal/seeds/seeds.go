// Package seeds gives fuzz targets a corpus of damaged inputs that is the same in every run. go test runs a corpus
// without the instrumented build that fuzzing needs, which for the importer means compiling most of client-go again.
package seeds

import (
	"math/rand/v2"
	"slices"
	"testing"
)

const variantsPerSample = 100

// tokens are inserted because they are significant in JSON or YAML.
var tokens = []string{
	"{", "}", "[", "]", ",", ":", `"`, "\n", "\r", " ", "- ", "---\n", "null", `"null"`, "{}", "[]", "5", "*a", "&a ",
	"items", "List", "\x00", "\xff",
}

// Add adds the samples, and variants of them, to a target that takes one []byte.
func Add(f *testing.F, samples ...string) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, sample := range samples {
		f.Add([]byte(sample))
		for range variantsPerSample {
			f.Add(mutate(random, []byte(sample)))
		}
	}
}

func mutate(random *rand.Rand, text []byte) []byte {
	from := random.IntN(len(text))
	to := min(len(text), from+random.IntN(20))
	switch random.IntN(4) {
	case 0:
		return text[:from]
	case 1:
		return slices.Delete(text, from, to)
	case 2:
		return slices.Insert(text, random.IntN(len(text)), slices.Clone(text[from:to])...)
	}
	return slices.Insert(text, from, []byte(tokens[random.IntN(len(tokens))])...)
}
