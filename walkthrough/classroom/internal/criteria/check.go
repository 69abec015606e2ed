package criteria

import (
	"encoding/base64"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"kuberow/internal/base/fielddiff"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/internal/typo"

	"kuberow/walkthrough/inspect/predicate"
)

// check returns an error if no value of a shape can match a node. It also turns the scalars of built-in string
// fields into strings, so that "value: 80" needs no quotes.
func check(n *node, s shape, at fielddiff.Path) error {
	switch {
	case n.form == null || testsPresence(n, s):
		return nil
	case hasAnyOf(n, s):
		return checkAnyOf(n, s, at)
	case hasQuantifiers(n, s):
		return checkQuantifiers(n, s, at)
	case hasOperators(n) && s.isScalar():
		return checkOperators(n, s, at)
	case n.form == scalar:
		return checkScalar(n, s, at)
	case n.form == mapping && s.isScalar():
		return n.errorf("%s must be %s, {present: true}, or the operators atLeast, atMost, matches and anyOf", at, s.is)
	case n.form == mapping && s.is == listType:
		return n.errorf("%s must be a list, or the operators every, none, count and anyOf", at)
	case s.is != anyType && (n.form == sequence) != (s.is == listType):
		return n.errorf("%s must be %s", at, s.is)
	}
	for i, item := range n.items {
		if item.form == null {
			return item.errorf("%s has an empty item", at)
		}
		if err := check(item, s.item(), itemPath(at, i, "")); err != nil {
			return err
		}
	}
	for _, key := range n.keys() {
		field, known := s.field(key)
		if !known {
			return n.fields[key].errorf("unknown field %s%s", fieldPath(at, key), suggestField(key, s))
		}
		if err := check(n.fields[key], field, fieldPath(at, key)); err != nil {
			return err
		}
	}
	return nil
}

func suggestField(key string, s shape) string {
	if predicate.IsOperator(key) {
		return "; an operator can only stand in place of a scalar"
	}
	if slices.Contains(quantifiers, key) {
		return "; it can only stand in place of a list, or around an object, as in {count: 2, of: {kind: Pod}}"
	}
	return typo.Suggest(key, append(slices.Sorted(maps.Keys(s.fields())), "anyOf"))
}

func checkScalar(n *node, s shape, at fielddiff.Path) error {
	if s.goType != nil && (s.is == stringType || s.is == base64Type) {
		n.value = n.text
	}
	if (s.is == integerType || s.is == intOrStringType) && portSyntax().MatchString(n.text) {
		n.isPort = true
		return nil
	}
	if !fits(n.value, s.is) {
		return n.errorf("%s must be %s, not %s%s", at, s.is, show(n.value, shape{}), predicate.WhyNoAmount(n.value))
	}
	if s.is != stringType {
		return nil
	}
	if values := s.enum(); values != nil && !slices.Contains(values, n.text) && !s.isUnset(n.value) {
		return n.errorf("%s is never %s; its values are %s", at, n.text, show(toList(values), s))
	}
	return nil
}

func toList(values []string) (items []any) {
	for _, value := range values {
		items = append(items, value)
	}
	return items
}

func fits(value any, t valueType) bool {
	switch value := value.(type) {
	case bool:
		return t == anyType || t == boolType
	case json.Number:
		_, err := value.Int64()
		isInteger := err == nil && (t == integerType || t == intOrStringType)
		return isInteger || t == anyType || t == numberType || t == quantityType
	case string:
		_, notBase64 := base64.StdEncoding.DecodeString(value)
		_, notQuantity := predicate.ParseAmount(value)
		isEncoded := t == base64Type && notBase64 == nil || t == quantityType && notQuantity == nil
		return isEncoded || t == anyType || t == stringType || t == intOrStringType
	}
	return false
}

func checkOperators(n *node, s shape, at fielddiff.Path) error {
	for _, operator := range n.keys() {
		operand := n.fields[operator]
		if operator == "matches" {
			operand.value = operand.text
			if _, err := regexp.Compile(operand.text); err != nil {
				return operand.errorf("%s: %v", at, err)
			}
			continue
		}
		_, isAmount := predicate.CompareAmounts(operand.value, operand.value)
		isPercentage := strings.HasSuffix(operand.text, "%")
		canBePercentage := s.is == intOrStringType || s.is == stringType
		if !isAmount || s.is == boolType || s.is == base64Type || isPercentage && !canBePercentage {
			return operand.errorf("%s is %s, which cannot be %s %s%s",
				at, s.is, operator, screen.Cut(operand.text, maxShown), predicate.WhyNoAmount(operand.value))
		}
	}
	if least := n.fields["atLeast"]; least != nil && n.fields["atMost"] != nil {
		if order, comparable := predicate.CompareAmounts(least.value, n.fields["atMost"].value); !comparable || order > 0 {
			return n.errorf("%s cannot be %s", at, testOf(n))
		}
	}
	return nil
}
