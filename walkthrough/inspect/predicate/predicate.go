// Package predicate implements the operators with which labs' criteria and recordings' assertions test one value.
package predicate

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"kuberow/api/wire"
	"kuberow/internal/base/lazyregexp"
)

// The operators. Present stands alone, and is left to the caller, who knows what an absent value looks like.
const (
	AtLeast = "atLeast"
	AtMost  = "atMost"
	Matches = "matches"
	Present = "present"
)

// IsOperator reports whether a key can be in a [Test].
func IsOperator(key string) bool { return key == AtLeast || key == AtMost || key == Matches }

// A Test has the operand of each operator that must accept a value.
type Test map[string]string

// Check returns an error if no value can pass.
func (t Test) Check() error {
	for _, operator := range slices.Sorted(maps.Keys(t)) {
		operand := t[operator]
		if operator == Matches {
			if _, err := regexp.Compile(operand); err != nil {
				return err
			}
		} else if _, isAmount := CompareAmounts(operand, operand); !isAmount {
			return fmt.Errorf("%s needs a number or quantity, not %.80q%s", operator, operand, WhyNoAmount(operand))
		}
	}
	if t[AtLeast] != "" && t[AtMost] != "" {
		if order, comparable := CompareAmounts(t[AtLeast], t[AtMost]); !comparable || order > 0 {
			return fmt.Errorf("nothing is %s", t)
		}
	}
	return nil
}

// Accepts takes decoded JSON. Only a scalar can pass.
func (t Test) Accepts(value any) bool {
	switch value.(type) {
	case nil, map[string]any, []any:
		return false
	}
	for operator, operand := range t {
		if operator == Matches {
			if found, err := regexp.MatchString(operand, fmt.Sprint(value)); err != nil || !found {
				return false
			}
			continue
		}
		order, comparable := CompareAmounts(value, operand)
		if !comparable || operator == AtLeast && order < 0 || operator == AtMost && order > 0 {
			return false
		}
	}
	return true
}

// String returns words such as "at least 2 and at most 5".
func (t Test) String() string {
	words := map[string]string{AtLeast: "at least ", AtMost: "at most ", Matches: "a match for "}
	var parts []string
	for _, operator := range slices.Sorted(maps.Keys(t)) {
		parts = append(parts, words[operator]+t[operator])
	}
	return strings.Join(parts, " and ")
}

// amountSyntax requires a digit, because Kubernetes reads a suffix alone, such as Mi, as zero.
var amountSyntax = lazyregexp.New(`^[-+]?(\d+\.?\d*|\.\d+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?\d+)?$`)

var errNoAmount = errors.New("not a number or quantity")

// ParseAmount has the API's limits, because a huge exponent would take hours.
func ParseAmount(text string) (resource.Quantity, error) {
	if !amountSyntax().MatchString(text) {
		return resource.Quantity{}, errNoAmount
	}
	return wire.ParseQuantity(text)
}

// WhyNoAmount returns a remark for a value that looks like an amount, but is past the limits.
func WhyNoAmount(value any) string {
	_, err := ParseAmount(strings.TrimSuffix(fmt.Sprint(value), "%"))
	if err == nil || errors.Is(err, errNoAmount) {
		return ""
	}
	return " (a quantity can have at most 5,000 digits, and an exponent of three digits)"
}

// CompareAmounts compares two numbers or quantities, or two percentages.
func CompareAmounts(a, b any) (order int, comparable bool) {
	textA, isPercentA := strings.CutSuffix(fmt.Sprint(a), "%")
	textB, isPercentB := strings.CutSuffix(fmt.Sprint(b), "%")
	amountA, errA := ParseAmount(textA)
	amountB, errB := ParseAmount(textB)
	if errA != nil || errB != nil || isPercentA != isPercentB {
		return 0, false
	}
	return amountA.Cmp(amountB), true
}
