package manifests

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kuberow/internal/model/imagemodel"
)

// A Plan is one way to apply a submission. Each entry has the distinct definitions of one object, of which the first
// that the server accepts is applied.
type Plan [][]Object

// kindOrder puts what admission and containers read before the pods, and what could block other writes last.
// Other kinds take the place of the asterisk.
var kindOrder = strings.Fields(`Namespace CustomResourceDefinition PriorityClass RuntimeClass StorageClass IngressClass
	ResourceQuota LimitRange ServiceAccount Secret ConfigMap PersistentVolume PersistentVolumeClaim Service *
	Pod ReplicationController ReplicaSet StatefulSet DaemonSet Deployment Job CronJob HorizontalPodAutoscaler
	MutatingAdmissionPolicyBinding ValidatingAdmissionPolicyBinding
	APIService MutatingWebhookConfiguration ValidatingWebhookConfiguration`)

func (o Object) rank() int {
	if i := slices.Index(kindOrder, o.GetKind()); i >= 0 {
		return i
	}
	return slices.Index(kindOrder, "*")
}

func compareIdentity(a, b Object) int {
	return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(a.identity(), b.identity()))
}

func compareContent(a, b Object) int { return cmp.Compare(a.canonical(), b.canonical()) }

// group keeps the order of the definitions of each object.
func group(objects []Object) (plan Plan) {
	for _, o := range slices.SortedStableFunc(slices.Values(objects), compareIdentity) {
		last := len(plan) - 1
		if last < 0 || compareIdentity(plan[last][0], o) != 0 {
			plan = append(plan, []Object{o})
		} else if !slices.ContainsFunc(plan[last], func(other Object) bool { return compareContent(o, other) == 0 }) {
			plan[last] = append(plan[last], o)
		}
	}
	return plan
}

func byContent(objects []Object) []Object {
	return slices.SortedStableFunc(slices.Values(objects), compareContent)
}

// maxPlans bounds the clusters that conflicting definitions cost.
const maxPlans = 8

// Plans returns the ways to apply the files, or only some if there are too many. Each prefers one file's definitions,
// and takes the remaining objects from the other files in the same way, so it never mixes two files that both work.
// Definitions that were passed to [Set.Reject] come last in each, so that they cost no plan and are still reported.
func (s *Set) Plans() (plans []Plan, complete bool) {
	var base, rejected Plan
	for _, definitions := range group(byContent(s.objects)) {
		// A starter file of the lab gives way to the student's own definition.
		if own, _ := partition(definitions, func(o Object) bool { return !s.isStarter(o.File) }); own != nil {
			definitions = own
		}
		valid, invalid := partition(definitions, func(o Object) bool { return !s.rejected[o.canonical()] })
		base = append(base, valid)
		rejected = append(rejected, invalid)
	}
	choices, complete := combine(s.sources(base))
	for _, chosen := range choices {
		var plan Plan
		for i, definitions := range base {
			plan = append(plan, slices.Concat(definitions[chosen[i]:], definitions[:chosen[i]], rejected[i]))
		}
		plans = append(plans, plan)
	}
	return plans, complete
}

// A choice maps entries of a plan to one of their definitions.
type choice map[int]int

// sources returns what each file or chart chooses among the conflicting definitions, in an order that does not depend
// on names. A file that defines an object twice counts as two files.
func (s *Set) sources(p Plan) (sources []choice) {
	type position struct{ entry, definition int }
	positions := map[string]position{}
	for i, definitions := range p {
		for n, o := range definitions {
			if len(definitions) > 1 {
				positions[o.canonical()] = position{i, n}
			}
		}
	}
	byFile := map[string][]choice{}
	for _, o := range s.objects {
		at, conflicts := positions[o.canonical()]
		if !conflicts {
			continue
		}
		file := cmp.Or(o.chart, o.File)
		i := slices.IndexFunc(byFile[file], func(c choice) bool { return !c.has(at.entry) })
		if i < 0 {
			i = len(byFile[file])
			byFile[file] = append(byFile[file], choice{})
		}
		byFile[file][i][at.entry] = at.definition
	}
	sources = slices.Concat(slices.Collect(maps.Values(byFile))...)
	slices.SortFunc(sources, func(a, b choice) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	return sources
}

func (c choice) has(entry int) bool {
	_, found := c[entry]
	return found
}

// over returns the choice with the entries of another that it lacks.
func (c choice) over(other choice) choice {
	both := maps.Clone(other)
	maps.Copy(both, c)
	return both
}

// combine returns the result of each order of the sources. If there are too many, each source comes first once.
func combine(sources []choice) (all []choice, complete bool) {
	visited := map[string]bool{}
	var extend func(partial choice)
	extend = func(partial choice) {
		key := fmt.Sprint(partial)
		if visited[key] || len(all) > maxPlans {
			return
		}
		visited[key] = true
		isWhole := true
		for _, source := range sources {
			if more := partial.over(source); len(more) > len(partial) {
				isWhole = false
				extend(more)
			}
		}
		if isWhole {
			all = append(all, partial)
		}
	}
	extend(choice{})
	if len(all) <= maxPlans {
		return all, true
	}
	all = nil
	for first := range sources {
		whole := choice{}
		for _, source := range slices.Concat(sources[first:], sources[:first]) {
			whole = whole.over(source)
		}
		if len(all) < maxPlans && !slices.ContainsFunc(all, func(c choice) bool { return maps.Equal(c, whole) }) {
			all = append(all, whole)
		}
	}
	return all, false
}

// Reject takes a definition that the API server has rejected out of the choices of [Set.Plans].
func (s *Set) Reject(o Object) { s.rejected[o.canonical()] = true }

func partition(objects []Object, matches func(Object) bool) (matching, others []Object) {
	for _, o := range objects {
		if matches(o) {
			matching = append(matching, o)
		} else {
			others = append(others, o)
		}
	}
	return matching, others
}

// Difference names the definitions that another of a set's plans prefers.
func (p Plan) Difference(other Plan) string {
	var refs []string
	for i, definitions := range other {
		if definitions[0] != p[i][0] {
			refs = append(refs, definitions[0].Ref()+" in "+definitions[0].File)
		}
	}
	return strings.Join(refs, ", ")
}

// Contradicted names the descriptions of images whose containers declare ports, but none of the described ones.
func (p Plan) Contradicted(descriptionOf func(image string) *imagemodel.Description) (names []string) {
	for _, definitions := range p {
		for _, container := range definitions[0].containers("containers") {
			d := descriptionOf(field[string](container, "image"))
			ports := items(container, "ports")
			isDescribed := func(port map[string]any) bool {
				return slices.Contains(d.Ports, int(field[int64](port, "containerPort")))
			}
			if d != nil && ports != nil && !slices.ContainsFunc(ports, isDescribed) && !slices.Contains(names, d.Name) {
				names = append(names, d.Name)
			}
		}
	}
	return names
}
