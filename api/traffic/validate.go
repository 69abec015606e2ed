package traffic

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// A test whose rule never fires passes without its fault. So /faults rejects a rule that no request can match, and
// the server reports such a rule if SQL has inserted it.

// A problem is why a rule matches no request.
type problem struct {
	text      string // "" for none
	temporary bool   // a new CRD or an aggregated API server could make the rule match
}

func impossible(format string, args ...any) problem {
	return problem{text: fmt.Sprintf(format, args...)}
}

const maxSeconds = 86400

var (
	allActions      = []string{Fail, Conflict, Throttle, Lose, Delay, Drop, Stale}
	allVerbs        = []string{"get", "list", "watch", "create", "update", "patch", "delete", "deletecollection"}
	collectionVerbs = []string{"list", "watch", "deletecollection"}

	// possibleResource matches NAME[.GROUP][/SUBRESOURCE]. Groups that can be added have a dot, and are no version.
	possibleResource = regexp.MustCompile(`^[a-z0-9-]+((\.[a-z0-9-]+){2,})?(/[\w-]+)?$`)
	versioned        = regexp.MustCompile(`(^|[./])v\d+((alpha|beta)\d+)?([./]|$)`)

	namespaceName  = regexp.MustCompile(`^[a-z0-9]([a-z0-9-]*[a-z0-9])?$`)
	characterClass = regexp.MustCompile(`\[\^?\]?[^\]]*\]`) // of a GLOB pattern
)

// target is a resource or a subresource that a rule selects.
type target struct {
	Resource
	verbs []string
}

// problemOf checks a rule against the requests that the server can receive.
func (m *Monitor) problemOf(ctx context.Context, rule Rule) (problem, error) {
	verbs, err := m.glob(ctx, rule.Verb, allVerbs)
	if err != nil {
		return problem{}, err
	}
	if p := constraintProblem(rule, verbs); p.text != "" {
		return p, nil
	}
	resources := m.Catalog.Resources(ctx)
	targets, err := m.targets(ctx, resources, rule.Resource)
	if err != nil {
		return problem{}, err
	}
	switch {
	case len(verbs) == 0:
		return impossible("verb %q matches no request; write one of %s (an apply is a patch)",
			rule.Verb, strings.Join(allVerbs, ", ")), nil
	case rule.Action == Stale && !slices.Contains(verbs, "list"):
		return impossible(`the action stale applies only to lists; write "list" as the verb`), nil
	case rule.Action == Stale:
		verbs = []string{"list"}
	case rule.Action == Drop:
		verbs = []string{"watch"}
	}
	if p := patternProblem(rule, verbs); p.text != "" {
		return p, nil
	}
	if p, err := m.namespaceProblem(ctx, rule.Namespace); err != nil || p.text != "" {
		return p, err
	}
	if len(targets) == 0 {
		return unknownResource(resources, rule.Resource), nil
	}
	return targetProblem(rule, verbs, targets), nil
}

// constraintProblem explains each CHECK of fault_rule, and must agree with them. verbs are those that the rule selects.
func constraintProblem(rule Rule, verbs []string) problem {
	switch {
	case !slices.Contains(allActions, rule.Action):
		return impossible("action %q is unknown; write one of %s", rule.Action, strings.Join(allActions, ", "))
	case rule.Nth < 1:
		return impossible("nth counts from 1; write 1 for the first match")
	case rule.Times < 0:
		return impossible("times cannot be negative; write 0 for a rule that never stops")
	case rule.Seconds < 0 || rule.Seconds > maxSeconds:
		return impossible("seconds is out of range; write a number from 0 to %d", maxSeconds)
	case rule.Action == Drop && !slices.Contains(verbs, "watch"):
		return impossible(`the action drop applies only to watches; write "watch" as the verb`)
	case rule.Action == Stale && rule.Revision < 1:
		return impossible(`the action stale needs a revision; write an earlier resourceVersion as "revision"`)
	}
	return problem{}
}

// namespaceProblem rejects a pattern that matches no valid name of a namespace.
func (m *Monitor) namespaceProblem(ctx context.Context, pattern string) (problem, error) {
	if matchesEmpty(pattern) {
		return problem{}, nil
	}
	p := impossible("namespace %q cannot exist; write at most 63 lower-case letters, digits and inner hyphens", pattern)
	for _, class := range characterClass.FindAllString(pattern, -1) {
		matching, err := m.glob(ctx, class, strings.Split("abcdefghijklmnopqrstuvwxyz0123456789-", ""))
		if err != nil || len(matching) == 0 {
			return p, err
		}
	}
	// A letter is valid in any position, so it stands for each wildcard.
	example := strings.ReplaceAll(characterClass.ReplaceAllString(pattern, "a"), "?", "a")
	shortest := strings.ReplaceAll(example, "*", "")
	if len(shortest) > 63 || !namespaceName.MatchString(strings.ReplaceAll(example, "*", "a")) {
		return p, nil
	}
	return problem{}, nil
}

// patternProblem checks the user, the namespace and the name, whatever the resource is.
func patternProblem(rule Rule, verbs []string) problem {
	hasNoName := func(verb string) bool { return verb == "create" || slices.Contains(collectionVerbs, verb) }
	switch {
	case rule.User == "":
		return impossible(`every request has a user; write "*" for any`)
	case strings.Contains(rule.Namespace+rule.Name, "/"):
		return impossible("a namespace or name cannot contain a slash; write each in its own field")
	case rule.Name == "" && !slices.ContainsFunc(verbs, hasNoName):
		return impossible(`a %s request always has a name; write "*" for any`, verbs[0])
	case !matchesEmpty(rule.Name) && slices.Equal(verbs, []string{"deletecollection"}):
		return impossible("a deletecollection request has no name; leave the name out")
	}
	return problem{}
}

// targetProblem returns no problem if one of the targets can receive a matching request.
func targetProblem(rule Rule, verbs []string, targets []target) (p problem) {
	spansNamespaces := slices.Contains(verbs, "list") || slices.Contains(verbs, "watch")
	isStored := func(t target) bool { return !t.Aggregated }
	temporary := hasWildcard(rule.Resource) || !slices.ContainsFunc(targets, isStored)
	for _, t := range targets {
		isNamespace := t.String() == "namespaces" // a request for one is also in it
		inNamespace := t.Namespaced || isNamespace && rule.Verb != "create"
		switch {
		case !slices.ContainsFunc(verbs, func(verb string) bool { return slices.Contains(t.verbs, verb) }):
			p = impossible("resource %q has no verb %s; write one of %s",
				rule.Resource, strings.Join(verbs, " or "), strings.Join(t.verbs, ", "))
		case !inNamespace && !matchesEmpty(rule.Namespace):
			p = impossible("resource %q is not namespaced; leave the namespace out", rule.Resource)
		case t.Namespaced && rule.Namespace == "" && !spansNamespaces:
			p = impossible(`resource %q is namespaced; write "*" for any namespace`, rule.Resource)
		default:
			return problem{}
		}
		temporary = temporary || t.Custom
	}
	p.temporary = temporary
	return p
}

// unknownResource tells a mistake from a resource that may be installed later.
func unknownResource(resources []Resource, pattern string) problem {
	spelling := strings.ToLower(pattern)
	parent, _, _ := strings.Cut(spelling, "/")
	isBuiltIn := func(r Resource) bool { return r.builtIn() && slices.Contains(r.spellings(""), parent) }
	isBuiltInGroup := func(r Resource) bool { return r.builtIn() && r.Group == parent }
	const advice = "write a name from kubectl api-resources, such as deployments, deployments.apps or pods/status"
	switch {
	case hasWildcard(pattern):
	case slices.ContainsFunc(resources, isBuiltIn):
		return impossible("%q is not a subresource of %s; %s", pattern, parent, advice)
	case !possibleResource.MatchString(spelling), versioned.MatchString(spelling),
		slices.ContainsFunc(resources, isBuiltInGroup):
		return impossible("%q is not a resource; %s", pattern, advice)
	}
	text := fmt.Sprintf("%q matches no built-in resource, CRD or aggregated API at the moment; "+
		"unless it will be installed, %s", pattern, advice)
	return problem{text: text, temporary: true}
}

// targets returns what a rule's resource selects. It must agree with the SQL condition matches.
func (m *Monitor) targets(ctx context.Context, resources []Resource, pattern string) (selected []target, err error) {
	byName := map[string][]target{}
	var names []string
	for _, r := range resources {
		for subresource, verbs := range r.Verbs {
			if slices.Contains(r.spellings(subresource), strings.ToLower(pattern)) {
				selected = append(selected, target{r, verbs})
			}
			name := strings.TrimSuffix(r.Resource+"/"+subresource, "/")
			byName[name] = append(byName[name], target{r, verbs})
			names = append(names, name)
		}
	}
	names, err = m.glob(ctx, pattern, names)
	for _, name := range names {
		selected = append(selected, byName[name]...)
	}
	return selected, err
}

// glob returns the candidates that match. SQLite decides, as it does for requests.
func (m *Monitor) glob(ctx context.Context, pattern string, candidates []string) (matching []string, err error) {
	list, _ := json.Marshal(candidates) // strings cannot fail
	const query = `SELECT DISTINCT value FROM json_each(?) WHERE value GLOB ?`
	err = m.Store.Reader().SelectContext(ctx, &matching, query, string(list), pattern)
	return matching, err
}

func hasWildcard(pattern string) bool { return strings.ContainsAny(pattern, "*?[") }

func matchesEmpty(pattern string) bool { return strings.Trim(pattern, "*") == "" }

// reportNewRules logs the problem of each rule once. It runs for every request, because another process can insert
// a rule at any time.
func (m *Monitor) reportNewRules(ctx context.Context) {
	rules, err := m.listRules(ctx, "matched = 0")
	if err != nil {
		return // the next request tries again
	}
	m.mu.Lock()
	known := m.reported
	m.reported = rules
	m.mu.Unlock()
	for _, rule := range rules {
		if slices.Contains(known, rule) {
			continue
		}
		p, err := m.problemOf(context.WithoutCancel(ctx), rule)
		if err != nil {
			m.Log.Warn("failed to check a fault rule", "id", rule.ID, "error", err)
		} else if p.text != "" {
			m.Log.Warn("a fault rule matches no request", "id", rule.ID, "problem", p.text)
		}
	}
}
