package criteria

import (
	"encoding/json"
	"slices"
)

// A Condition is the value of expect, or a part of it. It has all, anyOf, file or forms.
type Condition struct {
	source *node // for packing

	all   []*Condition
	anyOf []*Condition
	file  *fileCondition

	forms      []*Expectation // an object matches if it matches any of them
	quantifier string         // every, none or count; "" if one matching object is enough
	count      *node
}

// parseCondition tells an object from an operator by its kind, so an object's fields can have any name.
func parseCondition(n *node, o Options) (c *Condition, err error) {
	c = &Condition{source: n}
	switch {
	case n.fields["kind"] != nil:
		c.forms, err = parseKinds(n, o)
	case n.fields["file"] != nil:
		c.file, err = parseFile(n, o)
	case len(n.items) > 0:
		c.all, err = parseConditions(n.items, o)
	case n.fields["anyOf"] != nil && len(n.fields) == 1:
		err = c.parseAnyOf(n, o)
	case hasOnlyQuantifiers(n):
		err = c.parseQuantifier(n, o)
	default:
		err = n.errorf("expect must be part of an object with its kind, a file, a list of these, " +
			"or one of anyOf, every, none and count")
	}
	return c, err
}

func parseConditions(nodes []*node, o Options) (all []*Condition, err error) {
	for _, n := range nodes {
		c, err := parseCondition(n, o)
		if err != nil {
			return nil, err
		}
		all = append(all, c)
	}
	return all, nil
}

// parseKinds returns an expectation for each kind of kind: {anyOf: [...]}, or for the only one.
func parseKinds(n *node, o Options) (forms []*Expectation, err error) {
	kinds := []*node{n.fields["kind"]}
	if kind := kinds[0]; kind.fields["anyOf"] != nil && len(kind.fields) == 1 {
		if kinds, err = formsOf(kind); err != nil {
			return nil, err
		}
	}
	if len(kinds) > maxKinds {
		return nil, n.fields["kind"].errorf("anyOf can list at most %d kinds", maxKinds)
	}
	for _, kind := range kinds {
		e, err := parseExpectation(n.with("kind", kind), o)
		if err != nil {
			return nil, err
		}
		forms = append(forms, e)
	}
	return forms, nil
}

// parseAnyOf joins alternatives that each describe one object, so that they can be counted or named together.
func (c *Condition) parseAnyOf(n *node, o Options) error {
	nodes, err := formsOf(n)
	if err != nil {
		return err
	}
	if c.anyOf, err = parseConditions(nodes, o); err != nil {
		return err
	}
	if !slices.ContainsFunc(c.anyOf, func(other *Condition) bool { return !other.isOneObject() }) {
		c.forms = c.Expectations()
		c.anyOf = nil
	}
	return nil
}

func (c *Condition) parseQuantifier(n *node, o Options) error {
	keys := n.keys()
	c.quantifier = keys[0]
	switch {
	case slices.Equal(keys, []string{"count", "of"}):
		c.count = n.fields["count"]
		if err := checkCount(c.count); err != nil {
			return err
		}
	case len(keys) > 1 || c.quantifier == "count" || c.quantifier == "of":
		return n.errorf("write {every: OBJECT}, {none: OBJECT} or {count: NUMBER, of: OBJECT}; to combine them, list them")
	}
	key := keys[len(keys)-1]
	operand, err := parseCondition(n.fields[key], o)
	if err != nil {
		return err
	}
	if !operand.isOneObject() {
		return n.fields[key].errorf("%s must be followed by one object; for several, write {anyOf: [a, b]}", key)
	}
	c.forms = operand.forms
	return nil
}

func (c *Condition) isOneObject() bool { return c != nil && c.forms != nil && c.quantifier == "" }

// Expectations returns each object that a condition describes. It accepts a nil condition.
func (c *Condition) Expectations() []*Expectation {
	if c == nil {
		return nil
	}
	all := slices.Clone(c.forms)
	for _, part := range slices.Concat(c.all, c.anyOf) {
		all = append(all, part.Expectations()...)
	}
	return all
}

// MarshalJSON implements json.Marshaler.
func (c *Condition) MarshalJSON() ([]byte, error) { return json.Marshal(c.source.decoded()) }
