package scheduler

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"kuberow/controllers/internal/reconcile"
)

// Counting pods by what others say about them. Affinity, anti-affinity and spreading ask again and again for the same few
// crowds: the replicas of one Deployment all name "app=web". So each crowd is counted once in a Step, and kept up to
// date as pods come and go: ten thousand replicas are looked at ten thousand times, not ten thousand squared.

// peerTerm names pods: those that a selector matches in some namespaces.
type peerTerm struct {
	key        string          // tells terms apart
	namespaces map[string]bool // nil: any
	selector   labels.Selector
	topology   string
	weight     float64 // of a preference; negative for anti-affinity
}

// meets says whether a pod is one that the term names.
func (t peerTerm) meets(p *corev1.Pod) bool {
	return (t.namespaces == nil || t.namespaces[p.Namespace]) && t.selector.Matches(labels.Set(p.Labels))
}

// meetsAll says whether a pod is named by all terms.
func meetsAll(terms []peerTerm, p *corev1.Pod) bool {
	for _, t := range terms {
		if !t.meets(p) {
			return false
		}
	}
	return len(terms) > 0
}

// crowd is the pods that someone asks for, by node.
type crowd struct {
	names func(*corev1.Pod) bool
	there map[*nodeState]int
	held  map[*nodeState]int // see resident.held
}

func (k *crowd) count(n *nodeState, r *resident, by int) {
	switch {
	case !k.names(r.pod):
	case r.held:
		bump(k.held, n, by)
	default:
		bump(k.there, n, by)
	}
}

// crowd gives the pods that names chooses, counted already when somebody asked under this key before.
func (c *cluster) crowd(key string, names func(*corev1.Pod) bool) *crowd {
	if k := c.crowds[key]; k != nil {
		return k
	}
	k := &crowd{names: names, there: map[*nodeState]int{}, held: map[*nodeState]int{}}
	for _, n := range c.nodes {
		for _, r := range n.pods {
			k.count(n, r, 1)
		}
	}
	c.crowds[key] = k
	return k
}

// crowdOf gives the pods that all terms name.
func (c *cluster) crowdOf(terms ...peerTerm) *crowd {
	keys := make([]string, len(terms))
	for i, t := range terms {
		keys[i] = t.key
	}
	return c.crowd(strings.Join(keys, "\n"), func(p *corev1.Pod) bool { return meetsAll(terms, p) })
}

// residentTerm is a term of pods that have a node, which applies to each new pod that it selects. A term without a
// weight is required anti-affinity.
type residentTerm struct {
	peerTerm
	from map[*nodeState]int // how many pods on each node have it
}

// affinityKey is equal for pods with the same terms about other pods, and empty for pods without any.
func affinityKey(p *corev1.Pod) string {
	a := p.Spec.Affinity
	if a == nil || a.PodAffinity == nil && a.PodAntiAffinity == nil {
		return ""
	}
	encoded, _ := (&corev1.Affinity{PodAffinity: a.PodAffinity, PodAntiAffinity: a.PodAntiAffinity}).Marshal()
	return p.Namespace + " " + string(encoded) // Marshal cannot fail on strings and integers
}

// countTerms counts a pod's terms. They are parsed once per step for all replicas.
func (c *cluster) countTerms(n *nodeState, r *resident, by int) {
	if r.affinityKey == "" {
		return
	}
	terms, known := c.residentTerms[r.affinityKey]
	if !known {
		affinity, anti, preferred := c.termsOf(r.pod)
		for i := range affinity {
			affinity[i].weight = 1 // upstream's hardPodAffinityWeight
		}
		for _, t := range slices.Concat(affinity, anti, preferred) {
			terms = append(terms, residentTerm{t, map[*nodeState]int{}})
		}
		c.residentTerms[r.affinityKey] = terms
	}
	for _, t := range terms {
		if t.weight == 0 || !r.held {
			bump(t.from, n, by)
		}
	}
}

// termsOf parses a pod's required affinity, its required anti-affinity, and the preferred terms of both.
func (c *cluster) termsOf(p *corev1.Pod) (affinity, anti, preferred []peerTerm) {
	if p.Spec.Affinity == nil {
		return nil, nil, nil
	}
	if a := p.Spec.Affinity.PodAffinity; a != nil {
		affinity = c.terms(p, a.RequiredDuringSchedulingIgnoredDuringExecution)
		preferred = c.weighted(p, a.PreferredDuringSchedulingIgnoredDuringExecution, 1)
	}
	if a := p.Spec.Affinity.PodAntiAffinity; a != nil {
		anti = c.terms(p, a.RequiredDuringSchedulingIgnoredDuringExecution)
		preferred = append(preferred, c.weighted(p, a.PreferredDuringSchedulingIgnoredDuringExecution, -1)...)
	}
	return affinity, anti, preferred
}

// terms makes terms of a pod ready.
func (c *cluster) terms(p *corev1.Pod, list []corev1.PodAffinityTerm) []peerTerm {
	out := make([]peerTerm, 0, len(list))
	for i := range list {
		t := peerTerm{topology: list[i].TopologyKey, namespaces: c.namespaces(p, &list[i])}
		t.selector = selectorOf(list[i].LabelSelector)
		t.key = "*"
		if t.namespaces != nil {
			names := make([]string, 0, len(t.namespaces))
			for name := range t.namespaces {
				names = append(names, name)
			}
			slices.Sort(names)
			t.key = strings.Join(names, ",")
		}
		t.key += " " + selectorKey(t.selector)
		out = append(out, t)
	}
	return out
}

// selectorOf reads a selector; one that cannot be read selects nothing.
func selectorOf(s *metav1.LabelSelector) labels.Selector {
	selector, err := metav1.LabelSelectorAsSelector(s)
	if err != nil {
		return labels.Nothing()
	}
	return selector
}

// selectorKey tells selectors apart, also what selects nothing from what selects everything: both print as "".
func selectorKey(s labels.Selector) string {
	if _, any := s.Requirements(); !any {
		return "nothing"
	}
	return "(" + s.String() + ")"
}

// weighted makes preferred terms ready.
func (c *cluster) weighted(p *corev1.Pod, list []corev1.WeightedPodAffinityTerm, sign float64) []peerTerm {
	var out []peerTerm
	for i := range list {
		t := c.terms(p, []corev1.PodAffinityTerm{list[i].PodAffinityTerm})[0]
		t.weight = sign * float64(list[i].Weight)
		out = append(out, t)
	}
	return out
}

// namespaces are those that a term speaks of: the listed ones and the selected ones; the pod's own when neither is given.
func (c *cluster) namespaces(p *corev1.Pod, t *corev1.PodAffinityTerm) map[string]bool {
	if len(t.Namespaces) == 0 && t.NamespaceSelector == nil {
		return map[string]bool{p.Namespace: true}
	}
	out := map[string]bool{}
	for _, name := range t.Namespaces {
		out[name] = true
	}
	if t.NamespaceSelector != nil {
		selector := selectorOf(t.NamespaceSelector)
		if selector.Empty() {
			return nil
		}
		for _, ns := range c.v.List(reconcile.Namespaces, "", selector) {
			if n, ok := ns.(*corev1.Namespace); ok {
				out[n.Name] = true
			}
		}
	}
	return out
}
