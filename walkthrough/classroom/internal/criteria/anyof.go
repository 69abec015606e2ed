package criteria

import (
	"fmt"
	"slices"
	"strings"

	"kuberow/internal/base/fielddiff"
)

// hasAnyOf reports whether a node has the operator anyOf. Where a field of that name could have the node's value,
// it is that field.
func hasAnyOf(n *node, s shape) bool {
	forms := n.fields["anyOf"]
	switch {
	case forms == nil:
		return false
	case s.isScalar() || s.is == listType:
		return true
	case s.is == mapType:
		return forms.form == sequence && s.item().is != listType && s.item().is != anyType
	}
	_, isField := s.field("anyOf")
	return !isField
}

// besideAnyOf returns what a node requires in addition to one of its forms, or nil.
func besideAnyOf(n *node) *node {
	if len(n.fields) == 1 {
		return nil
	}
	return n.with("anyOf", nil)
}

func formsOf(n *node) ([]*node, error) {
	forms := n.fields["anyOf"]
	if len(forms.items) == 0 {
		return nil, forms.errorf("anyOf must be a list of the accepted forms")
	}
	return forms.items, nil
}

func checkAnyOf(n *node, s shape, at fielddiff.Path) error {
	forms, err := formsOf(n)
	if err != nil {
		return err
	}
	if rest := besideAnyOf(n); rest != nil {
		forms = append(slices.Clip(forms), rest)
	}
	for _, form := range forms {
		if err := check(form, s, at); err != nil {
			return err
		}
	}
	return nil
}

// compareAnyOf lists all forms for a value that is shown whole, and otherwise the differences from the closest one.
func (c comparer) compareAnyOf(want *node, s shape, got any, at fielddiff.Path) (all comparison) {
	if rest := besideAnyOf(want); rest != nil {
		all = c.compare(rest, s, got, at)
	}
	forms := want.fields["anyOf"].items
	var results []comparison
	for _, form := range forms {
		results = append(results, c.compare(form, s, got, at))
	}
	_, isMap := got.(map[string]any)
	items, _ := got.([]any)
	hasParts := isMap || len(items) > 0 && !isOrdered(at)
	switch {
	case slices.ContainsFunc(results, comparison.ok):
		all.matches++
	case hasParts && len(forms) > 0:
		closest := slices.MinFunc(results, byCloseness)
		closest.differences[len(closest.differences)-1].Text += closestOf(len(forms))
		all.add(closest)
	default:
		text := fmt.Sprintf("%s is %s, expected %s", at, c.describe(got, want, s, at), describeForms(forms, s))
		all.add(differs(Difference{at, got, !s.isUnset(got), text}))
	}
	return all
}

func closestOf(forms int) string {
	if forms == 1 {
		return ""
	}
	return fmt.Sprintf(" (in the closest of %d accepted forms)", forms)
}

func describeForms(forms []*node, s shape) string {
	var parts []string
	for _, form := range forms {
		parts = append(parts, describe(form, s))
	}
	return strings.Join(parts, " or ")
}

// inEachForm returns the nested fields that a node or any of its forms has. No object on the way may have a field
// named anyOf that is a list.
func (n *node) inEachForm(keys ...string) (found []*node) {
	if n == nil {
		return nil
	}
	if len(keys) == 0 {
		found = []*node{n}
	} else {
		found = n.fields[keys[0]].inEachForm(keys[1:]...)
	}
	if forms := n.fields["anyOf"]; forms != nil {
		for _, form := range forms.items {
			found = append(found, form.inEachForm(keys...)...)
		}
	}
	return found
}
