package criteria

import (
	"encoding/json"
	"fmt"

	"kuberow/walkthrough/inspect/predicate"
)

// isPresence reports whether a node is {present: true} or {present: false}.
func isPresence(n *node) bool {
	if len(n.fields) != 1 || n.fields["present"] == nil {
		return false
	}
	_, isBool := n.fields["present"].value.(bool)
	return isBool
}

// testsPresence is isPresence, unless an object has a field with that name.
func testsPresence(n *node, s shape) bool {
	if !isPresence(n) {
		return false
	}
	_, isField := s.fields()["present"]
	return !isField
}

// hasOperators reports whether a node has only the operators that can stand in place of a scalar, each with a scalar.
func hasOperators(n *node) bool {
	for key, operand := range n.fields {
		if !predicate.IsOperator(key) || operand.form != scalar {
			return false
		}
	}
	return len(n.fields) > 0
}

// testOf takes a node that has operators.
func testOf(operators *node) predicate.Test {
	test := predicate.Test{}
	for operator, operand := range operators.fields {
		test[operator] = fmt.Sprint(operand.value)
	}
	if pattern := operators.fields[predicate.Matches]; pattern != nil {
		test[predicate.Matches] = pattern.text
	}
	return test
}

// equal compares two scalars.
func equal(a, b any, s shape) bool {
	_, isNumberA := a.(json.Number)
	_, isNumberB := b.(json.Number)
	if isNumberA && s.is == stringType { // a word's port
		return fmt.Sprint(a) == b
	}
	mayBeQuantity := s.is == quantityType || s.is == intOrStringType && s.schema != nil
	if isNumberA && isNumberB || mayBeQuantity {
		if order, comparable := predicate.CompareAmounts(a, b); comparable {
			return order == 0
		}
	}
	return a == b
}
