package recording

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/inspect/predicate"
)

// An assertion is a field of a response that the user wrote. Its value is exact, or operators such as {atLeast: 2}.

const assertionNote = "  This is an assertion, which --update does not change."

var operatorSyntax = lazyregexp.New(`^\{\s*(` +
	strings.Join([]string{predicate.Present, predicate.AtLeast, predicate.AtMost, predicate.Matches}, "|") + `)\s*:`)

// parseOperators returns nil for a plain value.
func parseOperators(text string) (predicate.Test, error) {
	if !operatorSyntax().MatchString(text) {
		return nil, nil
	}
	var test predicate.Test
	if err := yaml.Unmarshal([]byte(text), &test); err != nil {
		return nil, errors.New(`expected operators such as {atLeast: 2} or {matches: '^v\d'}; put a pattern in single quotes`)
	}
	if present, found := test[predicate.Present]; found {
		if len(test) > 1 || present != "true" && present != "false" {
			return nil, errors.New("write {present: true} or {present: false}, without other operators")
		}
		return test, nil
	}
	for operator := range test {
		if !predicate.IsOperator(operator) {
			return nil, errors.New("unknown operator " + strconv.Quote(operator) + "; put a pattern in single quotes")
		}
	}
	return test, test.Check()
}

func diffAssertion(want line, got *request, b varying.Bindings) []string {
	field := dotted(want.key)
	var found []line
	for _, l := range got.body() {
		if key := dotted(l.key); key == field {
			l.key = want.key
			found = []line{l}
			break
		} else if want.test != nil && strings.HasPrefix(key, field+".") {
			found = append(found, l)
		}
	}
	isSet := len(found) > 1 || len(found) == 1 && (!found[0].typed || found[0].text != "null")
	switch present := want.test[predicate.Present]; {
	case present == "false" && !isSet && (!got.exchange.succeeded() || len(got.body()) == 0):
		return append(prefixed(removed, want.fieldLines()), "  The response has no object.")
	case present == strconv.FormatBool(isSet):
		return nil
	case found == nil:
		return append(prefixed(removed, want.fieldLines()), "  The response has no such field.")
	case want.test == nil:
		return diffLine(want, found[0], b, line.fieldLines)
	case present == "" && found[0].key == want.key && want.test.Accepts(found[0].scalar()):
		return nil
	}
	return slices.Concat(prefixed(removed, want.fieldLines()), prefixed(added, found[0].fieldLines()))
}

// scalar returns the unmasked text of a run's field, or nil if it is null or an empty map or list.
func (l line) scalar() any {
	if l.typed && l.raw == "" {
		return nil
	}
	return l.raw
}
