package lms

import (
	"slices"
	"strings"
	"unicode"
)

// An Index narrows a search among people to those who can match, so that matching a class takes linear time.
// It decides nothing: callers compare the few that it returns.
type Index[T any] struct {
	personOf func(T) Person
	items    []T
	byTerm   map[string][]int // positions in items
}

// NewIndex indexes items by the names and accounts of their persons.
func NewIndex[T any](items []T, personOf func(T) Person) *Index[T] {
	x := &Index[T]{personOf: personOf, byTerm: map[string][]int{}}
	for _, item := range items {
		x.Add(item)
	}
	return x
}

// IndexPeople is NewIndex for a list of persons.
func IndexPeople(people []Person) *Index[Person] {
	return NewIndex(people, func(p Person) Person { return p })
}

// Add appends an item, which can be found by more terms than its person has.
func (x *Index[T]) Add(item T, moreTerms ...string) {
	terms := append(x.personOf(item).terms(), moreTerms...)
	slices.Sort(terms)
	for _, term := range slices.Compact(terms) {
		x.byTerm[term] = append(x.byTerm[term], len(x.items))
	}
	x.items = append(x.items, item)
}

// Like returns the items that may be related to p, in their order. Those include all that share an account with p,
// whose name differs only in case, or for which IsCalled or SameName holds in either direction.
func (x *Index[T]) Like(p Person) []T { return x.find(p.terms()...) }

// find returns the items that have any of the terms, in their order.
func (x *Index[T]) find(terms ...string) (found []T) {
	var positions []int
	for _, term := range terms {
		positions = append(positions, x.byTerm[term]...)
	}
	slices.Sort(positions)
	for _, i := range slices.Compact(positions) {
		found = append(found, x.items[i])
	}
	return found
}

// terms returns every text by which a comparison can recognize p.
func (p Person) terms() []string {
	terms := append(p.keys(), caseless(p.Name), key(p.Name), caseless(p.Email), caseless(p.Login), caseless(p.Number))
	if plain := p.plainName(); plain != p.Name {
		terms = append(terms, Person{Name: plain}.terms()...)
	}
	return slices.DeleteFunc(terms, func(term string) bool { return term == "" })
}

// caseless returns the same for two texts exactly if strings.EqualFold holds for them.
func caseless(text string) string {
	return strings.Map(func(r rune) rune {
		least := r
		for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
			least = min(least, other)
		}
		return least
	}, text)
}
