package criteria

// With "as: APP", later criteria refer to the object that a criterion found, whatever the student named it.

import (
	"regexp"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

var (
	// The names of most kinds cannot have capitals, so such a word is not mistaken for one.
	asSyntax = lazyregexp.New(`^[A-Z][A-Z0-9_]*$`)
	// A hyphen or dot ends a word, as in APP-0 and APP.shop.
	referenceSyntax = lazyregexp.New(`(\w+)(\.namespace\b|\.kind\b)?`)
)

func parseAs(n *node, o Options) (string, error) {
	switch {
	case !asSyntax().MatchString(n.text):
		return "", n.errorf("as must be a word in capitals, such as APP")
	case slices.Contains(o.Names, n.text):
		return "", n.errorf("%s is already under names", n.text)
	}
	return n.text, nil
}

// linkNames records the words that each criterion uses, and rejects one whose object is not known by then.
func linkNames(all []Criterion, entries []*node) error {
	givers := map[string]int{}
	for i, c := range all {
		if _, isTaken := givers[c.As]; isTaken {
			return entries[i].fields["as"].errorf("two criteria name their object %s", c.As)
		}
		if c.As != "" {
			givers[c.As] = i
		}
	}
	for i := range all {
		c := &all[i]
		for _, key := range []string{"run", "output", "expect"} {
			n := entries[i].fields[key]
			for _, word := range n.words() {
				giver, isName := givers[word]
				switch {
				case !isName || slices.Contains(c.uses, word):
				case giver >= i:
					return n.errorf("%s can only be used after the criterion that has \"as: %[1]s\"", word)
				case all[giver].Hidden && !c.Hidden:
					return n.errorf("%s comes from a hidden criterion, so only hidden ones can use it", word)
				default:
					c.uses = append(c.uses, word)
				}
			}
		}
	}
	return nil
}

// words returns those of a node's keys and texts. It accepts a nil node.
func (n *node) words() (words []string) {
	if n == nil {
		return nil
	}
	add := func(text string) {
		for _, m := range referenceSyntax().FindAllStringSubmatch(text, -1) {
			words = append(words, m[1])
		}
	}
	add(n.text)
	for _, item := range n.items {
		words = append(words, item.words()...)
	}
	for _, key := range n.keys() {
		add(key)
		words = append(words, n.fields[key].words()...)
	}
	return words
}

// named has the object for each word of as.
type named map[string]*Object

// replace puts the objects' names, namespaces and kinds into a text or a regular expression.
func (objects named) replace(text string, isPattern bool) string {
	if len(objects) == 0 {
		return text
	}
	return referenceSyntax().ReplaceAllStringFunc(text, func(reference string) string {
		word, property, _ := strings.Cut(reference, ".")
		o := objects[word]
		if o == nil {
			return reference
		}
		value := map[string]string{"": o.Name, "namespace": o.Namespace, "kind": o.Kind}[property]
		if isPattern {
			return regexp.QuoteMeta(value)
		}
		return value
	})
}
