package manifests

import (
	"cmp"
	"slices"
	"strings"
)

// A Plan is one way to apply a submission. Each entry has the distinct definitions of one object, of which the first
// that the server accepts is applied.
type Plan [][]Object

// An Alternative is a plan that the student may have meant, or that may be closer to what their images do.
type Alternative struct {
	Plan   Plan
	Reason string
	// Stricter means that it questions the criteria that passed. Otherwise it questions those that failed.
	Stricter bool
}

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
func (s *Set) Plans() (plans []Plan, complete bool) {
	base := group(byContent(s.objects))
	combinations := 1
	widest := 1
	for _, definitions := range base {
		combinations = min(combinations*len(definitions), maxPlans+1)
		widest = max(widest, len(definitions))
	}
	complete = combinations <= maxPlans
	if !complete { // plan n has definition n of every object
		combinations = min(widest, maxPlans)
	}
	for n := range combinations {
		var plan Plan
		for _, definitions := range base {
			first := n % len(definitions)
			plan = append(plan, slices.Concat(definitions[first:], definitions[:first]))
			if complete {
				n /= len(definitions)
			}
		}
		plans = append(plans, plan)
	}
	return plans, complete
}

// Difference names the objects for which two of a set's plans prefer different definitions.
func (p Plan) Difference(other Plan) string {
	var refs []string
	for i, definitions := range p {
		if definitions[0] != other[i][0] {
			refs = append(refs, definitions[0].ref())
		}
	}
	return strings.Join(refs, ", ")
}

// edited passes a copy of each object to edit, and reports whether edit changed any.
func (p Plan) edited(edit func(Object)) (_ Plan, changed bool) {
	objects := slices.Concat(p...)
	for i, original := range objects {
		objects[i].Unstructured = original.DeepCopy()
		edit(objects[i])
		changed = changed || compareContent(objects[i], original) != 0
	}
	return group(objects), changed
}

// Alternatives returns other ways in which the student may have applied the files of a plan.
func (s *Set) Alternatives(p Plan) (all []Alternative) {
	if len(s.unlisted) > 0 {
		all = append(all, Alternative{
			Plan:   group(append(slices.Concat(p...), byContent(s.unlisted)...)),
			Reason: "it passes with the manifests that are not in the kustomization's output",
		})
	}
	if single, changed := p.onOneNode(); changed {
		all = append(all, Alternative{Plan: single, Reason: "it passes if all pods share a node, as on minikube"})
	}
	moved, changed := p.edited(func(o Object) {
		if o.defaultNamespace && s.flagged != "" {
			o.SetNamespace(s.flagged)
		}
	})
	if changed {
		reason := "it passes with --namespace " + s.flagged + ", which the student's commands use"
		all = append(all, Alternative{Plan: moved, Reason: reason})
	}
	return all
}
