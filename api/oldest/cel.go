package oldest

import (
	"fmt"
	"regexp"
	"slices"

	celast "cel.dev/cel-go/common/ast"
	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apiserver/pkg/cel/environment"
)

// An expression is the CEL source in one field, and the error with which a version rejects it, if any.
type expression struct {
	field, source string
	problem       string
}

// A compiler returns all expressions of an object, always in the same order.
type compiler func(*environment.EnvSet) ([]expression, error)

// celUses returns the expressions in obj that floor rejects.
func celUses(obj runtime.Object, floor Version) ([]use, error) {
	if crd, ok := obj.(*apiextensionsv1.CustomResourceDefinition); ok {
		return rejected(func(envs *environment.EnvSet) ([]expression, error) { return compileCRD(crd, envs) }, floor)
	}
	if policy := policyOf(obj); len(policy.expressions) > 0 {
		return rejected(policy.compile, floor)
	}
	return nil, nil
}

// environmentsOf returns the environments of a server. So that it can be rolled back, a server compiles new
// expressions as its predecessor would, and allows its own additions only in expressions that are already stored.
func environmentsOf(server Version) *environment.EnvSet {
	return environment.MustBaseEnvSet(version.MajorMinor(1, uint(server-1)))
}

// rejected compiles with later and later versions, until each expression has found one that accepts it.
func rejected(compile compiler, floor Version) (uses []use, err error) {
	expressions, err := compile(environmentsOf(floor))
	if err != nil {
		return nil, err
	}
	needs := make([]Version, len(expressions))
	results := expressions
	for v := floor; slices.ContainsFunc(results, func(e expression) bool { return e.problem != "" }); v++ {
		for i, result := range results {
			if result.problem != "" {
				needs[i] = v + 1
			}
		}
		if v == served {
			break
		}
		if results, err = compile(environmentsOf(v + 1)); err != nil {
			return nil, err
		}
	}
	for i, e := range expressions {
		reason := shorten(e.problem)
		if function := unversionedCall(e.source); function != "" && needs[i] < unversionedSince {
			needs[i] = unversionedSince
			reason = fmt.Sprintf("undeclared reference to '%s'", function)
		}
		if needs[i] > floor {
			uses = append(uses, use{e.field, fmt.Sprintf("needs %s: %s", needs[i], reason)})
		}
	}
	return uses, nil
}

// Kubernetes does not pin the version of CEL's optional types. These functions therefore came with the upgrade to
// cel-go 0.23, and today's library offers them at any compatibility version.
var unversionedFunctions = []string{"first", "last", "unwrap", "unwrapOpt"}

const unversionedSince Version = 33

// unversionedCall returns the first of unversionedFunctions that source calls, or "".
func unversionedCall(source string) string {
	parsed, issues := environmentsOf(served).StoredExpressionsEnv().Parse(source)
	if issues.Err() != nil { // the compiler has reported it
		return ""
	}
	root := celast.NavigateAST(parsed.NativeRep())
	for _, call := range celast.MatchDescendants(root, celast.KindMatcher(celast.CallKind)) {
		if name := call.AsCall().FunctionName(); slices.Contains(unversionedFunctions, name) {
			return name
		}
	}
	return ""
}

var celNoise = regexp.MustCompile(`^.*?<input>:-?\d+:-?\d+: | \(in container ''\)`)

// shorten reduces a compiler's output to its first message.
func shorten(problem string) string { return celNoise.ReplaceAllString(firstLine(problem), "") }
