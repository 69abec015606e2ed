package varying

import (
	"math"
	"slices"
	"strings"
)

// A Field is what runs agree on about the texts in one place. Unlike a [Numbering], it allows any number of texts in a
// run, in any order, as objects with generated names have them.
type Field struct {
	Pattern Pattern
	Limit   string // a result of [Limit] for the whole text
	random  []randomHole
}

type randomHole struct {
	index    int // in the pattern
	shortest int // of its values
}

// LearnField takes the texts of each run. There must be at least one text.
func LearnField(runs [][]string) Field {
	samples := slices.Concat(runs...)
	if arePermutations(samples) {
		return Field{Pattern: Pattern(holeFor(samples).Kind), Limit: Limit(samples)}
	}
	f := Field{Pattern: Learn(samples), Limit: Limit(samples)}
	_, holes := f.Pattern.Split()
	for i := range holes {
		values := f.valuesOf(i, runs)
		if len(values) < len(runs) || !Random(values) {
			continue
		}
		hole := randomHole{index: i, shortest: math.MaxInt}
		for _, value := range values {
			hole.shortest = min(hole.shortest, len(value))
		}
		f.random = append(f.random, hole)
		if mayHaveSpaces(values) && f.Limit != "" {
			longest := slices.MaxFunc(samples, func(a, b string) int { return len(a) - len(b) })
			f.Limit = characterLimit(len(longest) + margin(hole.shortest))
		}
	}
	return f
}

// arePermutations recognizes a list in the order of a hash map. A few runs often agree on one position by chance.
func arePermutations(samples []string) bool {
	var sorted []string
	for _, sample := range samples {
		sorted = append(sorted, string(slices.Sorted(slices.Values([]byte(sample)))))
	}
	return Agree(sorted)
}

// valuesOf returns what fills a hole, without the repetitions within a run.
func (f Field) valuesOf(hole int, runs [][]string) (all []string) {
	for _, texts := range runs {
		var distinct []string
		for _, text := range texts {
			values, ok := f.Pattern.Match(text)
			if ok && !slices.Contains(distinct, values[hole]) {
				distinct = append(distinct, values[hole])
			}
		}
		all = append(all, distinct...)
	}
	return all
}

// RandomParts returns how many of the pattern's holes are [Random].
func (f Field) RandomParts() int { return len(f.random) }

// parts returns the random parts of a text, or nil if it does not fit the pattern.
func (f Field) parts(text string) (all []string) {
	values, ok := f.Pattern.Match(text)
	if !ok {
		return nil
	}
	for _, hole := range f.random {
		all = append(all, values[hole.index])
	}
	return all
}

// Copied reports whether one random part of each text appears in another place. It skips texts that do not fit.
func (f Field) Copied(part int, texts, elsewhere []string) bool {
	for _, text := range texts {
		parts := f.parts(text)
		hasIt := func(other string) bool { return strings.Contains(other, parts[part]) }
		if parts != nil && !slices.ContainsFunc(elsewhere, hasIt) {
			return false
		}
	}
	return true
}

// Lost reports whether a change removed what stood in the place of a random part. The text around it may change too.
func (f Field) Lost(before, after string) bool {
	return slices.ContainsFunc(f.lost(before, after), func(old string) bool { return Random([]string{old}) })
}

// Regenerated is like [Field.Lost], but allows replacing a text that is too short to be such a value, like "pending".
func (f Field) Regenerated(before, after string) bool {
	for i, old := range f.lost(before, after) {
		if len(old) >= f.random[i].shortest*9/10 {
			return true
		}
	}
	return false
}

// lost returns, for each random part, the earlier value if that is gone.
func (f Field) lost(before, after string) []string {
	old := f.parts(before)
	if old == nil {
		for _, part := range f.parts(after) {
			old = append(old, predecessor(part, before, after))
		}
	}
	for i, value := range old {
		if strings.Contains(after, value) {
			old[i] = ""
		}
	}
	return old
}

// predecessor returns what stood in the place of a part of after, if the words before it on its line are unchanged.
func predecessor(part, before, after string) string {
	if strings.Contains(before, part) {
		return part
	}
	const context = 12 // bytes; about the length of a key
	head, _, _ := strings.Cut(after, part)
	lineStart := strings.LastIndexByte(strings.TrimRight(head, "\r\n"), '\n') + 1
	_, rest, _ := strings.Cut(before, head[max(lineStart, len(head)-context):])
	line, _, _ := strings.Cut(rest, "\n")
	return line[:min(len(line), len(part))]
}

// Durable returns a pattern for runs on another day, with another cluster. Its holes cover whole tokens, because
// today's runs agree on the start of a time-based UUID, and on the header of a JSON Web Token.
func (f Field) Durable() Pattern {
	const token = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+-._"
	literals, holes := f.Pattern.Split()
	for i := range holes {
		literals[i] = strings.TrimRight(literals[i], token)
		literals[i+1] = strings.TrimLeft(literals[i+1], token)
	}
	for i := len(holes) - 1; i > 0; i-- {
		if literals[i] == "" && holes[i] == holes[i-1] {
			literals = slices.Delete(literals, i, i+1)
			holes = slices.Delete(holes, i, i+1)
		}
	}
	return Join(literals, holes)
}
