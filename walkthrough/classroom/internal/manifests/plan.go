package manifests

import (
	"cmp"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/model/imagemodel"
)

// A Plan is one way to apply a submission. Each entry has the distinct definitions of one object, of which the first
// that the server accepts is applied.
type Plan [][]Object

// An Alternative is a plan that the student may have meant.
type Alternative struct {
	Plan   Plan
	Reason string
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
func (p Plan) Contradicted(images imagemodel.Descriptions) (names []string) {
	for _, definitions := range p {
		for _, container := range definitions[0].containers("containers") {
			d := images.Find(field[string](container, "image"))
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

// Equal reports whether two plans have the same definitions in the same order.
func (p Plan) Equal(other Plan) bool {
	return slices.CompareFunc(slices.Concat(p...), slices.Concat(other...), compareContent) == 0
}

// edited passes a copy of each object to edit.
func (p Plan) edited(edit func(Object)) Plan {
	objects := slices.Concat(p...)
	for i, original := range objects {
		objects[i].Unstructured = original.DeepCopy()
		edit(objects[i])
	}
	return group(objects)
}

// Alternatives returns other ways in which the student may have applied the files of a plan. labWords are the words
// of the lab's query and steps.
func (s *Set) Alternatives(p Plan, labWords []string) (all []Alternative) {
	if len(s.unlisted) > 0 {
		var files []string
		for _, o := range s.unlisted {
			files = append(files, o.File)
		}
		all = append(all, Alternative{
			Plan:   group(append(slices.Concat(p...), byContent(s.unlisted)...)),
			Reason: "it passes with what the kustomization leaves out: " + strings.Join(slices.Compact(files), ", "),
		})
	}
	if single, user := p.onOneNode(); user != "" {
		reason := "it passes if all pods share a node, as on minikube; this cluster has three, so check " + user
		all = append(all, Alternative{Plan: single, Reason: reason})
	}
	namespace, file := s.otherNamespace(labWords)
	moved := p.edited(func(o Object) {
		if o.defaultNamespace && namespace != "" {
			o.SetNamespace(namespace)
		}
	})
	if !moved.Equal(p) {
		reason := "it passes in the namespace " + namespace + ", which " + file + " names"
		all = append(all, Alternative{Plan: moved, Reason: reason})
	}
	return all
}

var (
	namedNamespace = lazyregexp.New(`(?:\s-n|\bns|(?i:\bnamespace))["']?[ \t=:]+["']?([a-z0-9][-a-z0-9]*)`)
	// setsNamespace matches a line that decides where the manifests go, unless it has a URL.
	setsNamespace = lazyregexp.New(`\bNAMESPACE\b|set-context|kubectl .*\s(-f|--filename)\b`)
)

// otherNamespace returns a namespace that a file names, if it is a word of the lab or the file applies manifests there.
func (s *Set) otherNamespace(labWords []string) (namespace, file string) {
	for _, t := range s.texts {
		if !t.ofCluster() {
			continue
		}
		for line := range strings.Lines(t.content) {
			for _, match := range namedNamespace().FindAllStringSubmatch(line, -1) {
				name := match[1]
				isOther := name != cmp.Or(s.options.Namespace, "default") && KindOf(name) != "Namespace"
				isTarget := setsNamespace().MatchString(line) && !strings.Contains(line, "://")
				if isOther && (isTarget || slices.Contains(labWords, name)) {
					return name, t.file
				}
			}
		}
	}
	return "", ""
}
