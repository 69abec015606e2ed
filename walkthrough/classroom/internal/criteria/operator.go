package criteria

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"kuberow/api/wire"
	"kuberow/internal/base/lazyregexp"
)

// scalarOperators can stand in place of a scalar, alone or together. Elsewhere they are names of fields.
var scalarOperators = []string{"atLeast", "atMost", "matches"}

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

// hasOperators reports whether a node has only scalarOperators, each with a scalar.
func hasOperators(n *node) bool {
	for key, operand := range n.fields {
		if !slices.Contains(scalarOperators, key) || operand.form != scalar {
			return false
		}
	}
	return len(n.fields) > 0
}

func satisfies(value any, operators *node) bool {
	switch value.(type) {
	case nil, map[string]any, []any:
		return false
	}
	for operator, operand := range operators.fields {
		if operator == "matches" {
			if found, err := regexp.MatchString(operand.text, fmt.Sprint(value)); err != nil || !found {
				return false
			}
			continue
		}
		order, comparable := compareAmounts(value, operand.value)
		if !comparable || operator == "atLeast" && order < 0 || operator == "atMost" && order > 0 {
			return false
		}
	}
	return true
}

// amountSyntax requires a digit, because Kubernetes reads a suffix alone, such as Mi, as zero.
var amountSyntax = lazyregexp.New(`^[-+]?(\d+\.?\d*|\.\d+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?\d+)?$`)

var errNoAmount = errors.New("not a number or quantity")

// parseAmount has the API's limits, because a huge exponent would take hours.
func parseAmount(text string) (resource.Quantity, error) {
	if !amountSyntax().MatchString(text) {
		return resource.Quantity{}, errNoAmount
	}
	return wire.ParseQuantity(text)
}

// whyNoAmount returns a remark for a value that looks like an amount, but is past the limits.
func whyNoAmount(value any) string {
	_, err := parseAmount(strings.TrimSuffix(fmt.Sprint(value), "%"))
	if err == nil || errors.Is(err, errNoAmount) {
		return ""
	}
	return " (a quantity can have at most 5,000 digits, and an exponent of three digits)"
}

// compareAmounts compares two numbers or quantities, or two percentages.
func compareAmounts(a, b any) (order int, comparable bool) {
	textA, isPercentA := strings.CutSuffix(fmt.Sprint(a), "%")
	textB, isPercentB := strings.CutSuffix(fmt.Sprint(b), "%")
	amountA, errA := parseAmount(textA)
	amountB, errB := parseAmount(textB)
	if errA != nil || errB != nil || isPercentA != isPercentB {
		return 0, false
	}
	return amountA.Cmp(amountB), true
}

// equal compares two scalars.
func equal(a, b any, s shape) bool {
	_, isNumberA := a.(json.Number)
	_, isNumberB := b.(json.Number)
	mayBeQuantity := s.is == quantityType || s.is == intOrStringType && s.schema != nil
	if isNumberA && isNumberB || mayBeQuantity {
		if order, comparable := compareAmounts(a, b); comparable {
			return order == 0
		}
	}
	return a == b
}

func describeOperators(operators *node) string {
	words := map[string]string{"atLeast": "at least ", "atMost": "at most ", "matches": "a match for "}
	var parts []string
	for _, operator := range operators.keys() {
		parts = append(parts, words[operator]+fmt.Sprint(operators.fields[operator].value))
	}
	return strings.Join(parts, " and ")
}
