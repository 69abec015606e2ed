package manifests

import (
	"cmp"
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

// Plans returns a plan for each combination of conflicting definitions, or only some if there are too many.
// Definitions that were passed to [Set.Reject] come last in each, so that they cost no plan and are still reported.
func (s *Set) Plans() (plans []Plan, complete bool) {
	var base, rejected Plan
	combinations := 1
	widest := 1
	for _, definitions := range group(byContent(s.objects)) {
		// A starter file of the lab gives way to the student's own definition.
		if own, _ := partition(definitions, func(o Object) bool { return !s.isStarter(o.File) }); own != nil {
			definitions = own
		}
		valid, invalid := partition(definitions, func(o Object) bool { return !s.rejected[o.canonical()] })
		base = append(base, valid)
		rejected = append(rejected, invalid)
		combinations = min(combinations*max(1, len(valid)), maxPlans+1)
		widest = max(widest, len(valid))
	}
	complete = combinations <= maxPlans
	if !complete { // plan n has definition n of every object
		combinations = min(widest, maxPlans)
	}
	for n := range combinations {
		var plan Plan
		for i, definitions := range base {
			choices := max(1, len(definitions))
			first := n % choices
			plan = append(plan, slices.Concat(definitions[first:], definitions[:first], rejected[i]))
			if complete {
				n /= choices
			}
		}
		plans = append(plans, plan)
	}
	return plans, complete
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
