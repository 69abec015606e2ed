package criteria

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"kuberow/internal/base/fielddiff"
)

// quantifiers can stand in place of a list, alone or together. Elsewhere they are names of fields.
// condition.go applies the same words to the objects of a kind.
var quantifiers = []string{"every", "none", "count", "of"}

var countShape = shape{is: integerType}

func hasQuantifiers(n *node, s shape) bool {
	return s.is == listType && hasOnlyQuantifiers(n)
}

func hasOnlyQuantifiers(n *node) bool {
	for key := range n.fields {
		if !slices.Contains(quantifiers, key) {
			return false
		}
	}
	return len(n.fields) > 0
}

func checkQuantifiers(n *node, s shape, at fielddiff.Path) error {
	for _, key := range n.keys() {
		var err error
		switch operand := n.fields[key]; {
		case key == "count":
			err = checkCount(operand)
		case key == "of" && n.fields["count"] == nil:
			err = operand.errorf("of requires count")
		case operand.form == null || operand.form == sequence && s.item().is != listType:
			err = operand.errorf("%s must be followed by one item of %s; for several, write {anyOf: [a, b]}", key, at)
		default:
			err = check(operand, s.item(), itemPath(at, 0, ""))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func checkCount(n *node) error {
	for _, form := range n.inEachForm() {
		isValid := isWholeNumber(form) || form.form == mapping && len(form.fields) > 0
		for key, operand := range form.fields {
			isBound := key == "atLeast" || key == "atMost"
			isValid = isValid && (key == "anyOf" || isBound && isWholeNumber(operand))
		}
		if !isValid {
			return form.errorf("count must be a whole number, or bounds such as {atLeast: 2}")
		}
	}
	return check(n, countShape, fieldPath(nil, "count"))
}

func isWholeNumber(n *node) bool {
	number, _ := n.value.(json.Number)
	value, err := number.Int64()
	return err == nil && value >= 0
}

func acceptsCount(want *node, count int) bool {
	return comparer{}.compare(want, countShape, json.Number(strconv.Itoa(count)), fieldPath(nil, "count")).ok()
}

// compareQuantified takes the shape of an item. A list that is absent has no items.
func (c comparer) compareQuantified(want *node, s shape, items []any, at fielddiff.Path) (all comparison) {
	paths := itemPaths(at, items)
	if every := want.fields["every"]; every != nil {
		if len(items) == 0 {
			text := fmt.Sprintf("%s has no items, expected at least one, and each to be %s", at, describe(every, s))
			all.add(differs(Difference{Path: at, Text: text}))
		}
		for i, item := range items {
			all.add(c.compare(every, s, item, paths[i]))
		}
	}
	if none := want.fields["none"]; none != nil {
		for i, item := range items {
			if c.compare(none, s, item, paths[i]).ok() {
				text := fmt.Sprintf("%s is not allowed, because it is %s", paths[i], describe(none, s))
				all.add(differs(Difference{paths[i], item, true, text}))
			}
		}
	}
	if count := want.fields["count"]; count != nil {
		all.add(c.compareCount(count, want.fields["of"], s, items, at))
	}
	return all
}

// compareCount counts all items if of is nil.
func (c comparer) compareCount(count, of *node, s shape, items []any, at fielddiff.Path) comparison {
	counted := len(items)
	like := ""
	if of != nil {
		isOther := func(item any) bool { return !c.compare(of, s, item, itemPath(at, 0, "")).ok() }
		counted = len(slices.DeleteFunc(slices.Clone(items), isOther))
		like = " like " + describe(of, s)
	}
	if acceptsCount(count, counted) {
		return comparison{matches: 1}
	}
	const format = "%s is %s, in which the number of items%s is %d, expected %s"
	text := fmt.Sprintf(format, at, summarize(items, s, at), like, counted, describe(count, countShape))
	return differs(Difference{at, items, len(items) > 0, text})
}
