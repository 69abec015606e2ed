package varying

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"sync"
)

// A Numbering gives holes the same number if their values are equal in every run, and different numbers if they are
// equal in none. The zero value is ready to use.
type Numbering struct {
	values [][]string // by number - 1, then by run
}

// Learn is like the function [Learn], but numbers the holes. Each call must list the runs in the same order.
func (n *Numbering) Learn(samples []string) Pattern {
	pattern := Learn(samples)
	if !pattern.HasHoles() {
		return pattern
	}
	literals, holes := pattern.Split()
	byHole := make([][]string, len(holes))
	for _, sample := range samples {
		values, _ := pattern.Match(sample)
		for i, value := range values {
			byHole[i] = append(byHole[i], value)
		}
	}
	for i, values := range byHole {
		if Random(values) {
			holes[i].Number = n.number(values)
		}
	}
	return Join(literals, holes)
}

// number returns "" for values that equal earlier ones in only some runs.
func (n *Numbering) number(values []string) string {
	for i, known := range n.values {
		if slices.Equal(known, values) {
			return strconv.Itoa(i + 1)
		}
		if slices.ContainsFunc(values, func(v string) bool { return slices.Contains(known, v) }) {
			return ""
		}
	}
	n.values = append(n.values, values)
	return strconv.Itoa(len(n.values))
}

var measurement = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^[\d\W]*(\d([nuµm]?s|[mh])[\d\W]*)*$|` + spelledTime)
})

// Random reports whether the values of one hole, one per run, are so unlikely to repeat that an equal value elsewhere
// must be a copy. Two short values, counters or times can be equal by chance.
func Random(values []string) bool {
	const shortest = 5
	for i, value := range values {
		if len(value) < shortest || slices.Contains(values[:i], value) {
			return false
		}
	}
	return slices.ContainsFunc(values, func(v string) bool { return !measurement().MatchString(v) })
}

// Bindings hold the values that numbered holes have in one run. Use maps.Clone to try a match without keeping it.
type Bindings map[Hole]Binding

// A Binding is a hole's value, and the place where it first appeared.
type Binding struct{ Value, Place string }

// Bind takes the values that [Pattern.Match] returned. It returns an error, which shows no value, if a number now has
// two values, or a value has two numbers.
func (b Bindings) Bind(p Pattern, values []string, place string) error {
	if len(values) == 0 {
		return nil
	}
	_, holes := p.Split()
	for i, hole := range holes {
		first, bound := b[hole]
		if bound && first.Value != values[i] {
			return fmt.Errorf("%s no longer has the same value as in %s", hole, first.Place)
		}
		if bound || hole.Number == "" {
			continue
		}
		for other, first := range b {
			if first.Value == values[i] && hole.Kind != Secret && other.Kind != Secret {
				return fmt.Errorf("%s was a new value, but now repeats %s of %s", hole, other, first.Place)
			}
		}
		b[hole] = Binding{Value: values[i], Place: place}
	}
	return nil
}
