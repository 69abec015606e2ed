package scheduler

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	schedulinghelper "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"

	"kuberow/controllers/internal/reconcile"
)

// Filtering: which nodes can take a pod at all. The checks run in the order of
// kube-scheduler's plugins; the first that says no counts the node under its reason.

// verdict is a node's no. lasting means that removing pods from it would not help.
type verdict struct {
	reasons []string
	lasting bool
}

func no(reason string) *verdict     { return &verdict{reasons: []string{reason}} }
func noEver(reason string) *verdict { return &verdict{reasons: []string{reason}, lasting: true} }

// question is what a pod asks, worked out once for all nodes.
type question struct {
	pod *corev1.Pod
	needs
	affinity nodeaffinity.RequiredNodeAffinity
	names    map[string]bool // the only nodes that node affinity by name leaves; nil for all
	volumes  []nodeNeed
	zones    []volumeZone
	limited  []csiVolume                     // volumes that count against a node's limit
	late     []*corev1.PersistentVolumeClaim // that get a volume when the node is known
	alone    []types.NamespacedName          // claims that one pod may use at a time
	disks    []disk
	spread   []spreadCount
	peers    *peerRules
	local    bool // nothing but a node and its pods decides whether the pod can be there
}

// check is one filter.
type check func(c *cluster, q *question, n *nodeState) *verdict

// The checks, in kube-scheduler's order. The answers of the first half depend on the node and its pods only, and are
// remembered (opinion.go); those of the second look further.
var (
	nodeChecks    = []check{checkName, checkUnschedulable, checkTaints, checkAffinity, checkPorts, checkResources}
	clusterChecks = []check{checkDisks, checkAlone, checkVolumeLimits, checkVolumes, checkVolumeZones, checkSpread, checkPeers}
)

func run(checks []check, c *cluster, q *question, n *nodeState) *verdict {
	for _, check := range checks {
		if no := check(c, q, n); no != nil {
			return no
		}
	}
	return nil
}

// decision is what came of a pod: a node, or why there is none and whom to evict for one.
type decision struct {
	node      *nodeState
	question  *question
	why       string
	heard     map[string]string // what each node said, for the event
	evictions *plan
	nominated string // where the pod has or will have room, when it has no node yet
}

// place decides where a pod goes.
func (c *cluster) place(p *corev1.Pod) decision {
	nominated := c.nominee[p.UID]
	if len(c.nodes) == 0 {
		return decision{why: "no nodes available to schedule pods", nominated: nominated}
	}
	q, refused := c.ask(p)
	if refused != "" {
		return decision{why: beforeFilters(len(c.nodes), refused), nominated: nominated}
	}
	alike := c.askAlike(q)
	if q.local && nominated == "" && alike.refusedAt == c.version {
		return decision{why: alike.refusal, heard: alike.heard} // as the one before it
	}
	if n := c.named(nominated); n != nil && c.filter(q, n, alike) == nil {
		// Others made room for it there, so no other node is asked.
		return decision{node: n, question: q, heard: c.hear(nil, []*nodeState{n}, nil)}
	}
	fit := c.feasibleNodes(q, alike)
	verdicts := c.verdicts
	if len(fit) > 0 {
		best, scores := c.best(q, fit, alike)
		return decision{node: best, question: q, heard: c.hear(verdicts, fit, scores)}
	}
	d := c.preempt(q, verdicts, alike)
	d.why, d.heard = afterFilters(len(c.nodes), verdicts, d.why), c.hear(verdicts, nil, nil)
	// A rejection that may depend on this pod's volumes or peers does not apply to similar pods.
	if q.local && d.evictions == nil && d.nominated == "" {
		alike.refusal, alike.heard, alike.refusedAt = d.why, d.heard, c.version
	}
	return d
}

// filter gives a node's no, nil when it can take the pod.
func (c *cluster) filter(q *question, n *nodeState, a *alike) *verdict {
	if q.names != nil && !q.names[n.node.Name] {
		return otherName
	}
	if no := c.opinion(q, n, a).no; no != nil {
		return no
	}
	if q.local {
		return nil
	}
	return run(clusterChecks, c, q, n)
}

var otherName = noEver("node(s) didn't satisfy plugin(s) [NodeAffinity]")

// ask works a pod's question out; the text says why no node can do, whatever it is.
func (c *cluster) ask(p *corev1.Pod) (*question, string) {
	q := &question{pod: p, needs: needsOf(p), affinity: nodeaffinity.GetRequiredNodeAffinity(p)}
	var refused string
	if q.names, refused = namedNodes(p); refused != "" {
		return nil, refused
	}
	if refused = c.askVolumes(q); refused != "" {
		return nil, refused
	}
	q.limited = c.limitedVolumes(p)
	q.disks = disksOf(p)
	c.lookAround(q)
	q.local = q.names == nil && q.peers == nil && len(q.zones)+len(q.limited)+len(q.disks) == 0 &&
		len(p.Spec.TopologySpreadConstraints)+len(q.volumes)+len(q.late)+len(q.alone) == 0
	return q, ""
}

// lookAround works out what depends on where other pods are.
func (c *cluster) lookAround(q *question) {
	q.spread = c.countSpread(q, corev1.DoNotSchedule)
	q.peers = c.peerRules(q.pod)
}

// namedNodes reads node affinity of the form metadata.name In [x], which DaemonSet pods have: the only nodes that count.
func namedNodes(p *corev1.Pod) (map[string]bool, string) {
	a := p.Spec.Affinity
	if a == nil || a.NodeAffinity == nil || a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution == nil {
		return nil, ""
	}
	terms := a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms
	names := map[string]bool{}
	for _, t := range terms {
		var of map[string]bool
		for _, r := range t.MatchFields {
			if r.Key != "metadata.name" || r.Operator != corev1.NodeSelectorOpIn {
				continue
			}
			here := map[string]bool{}
			for _, name := range r.Values {
				if of == nil || of[name] {
					here[name] = true
				}
			}
			of = here
		}
		if of == nil {
			return nil, "" // this term allows any name
		}
		for name := range of {
			names[name] = true
		}
	}
	if len(names) == 0 && len(terms) > 0 {
		return nil, "pod affinity terms conflict"
	}
	return names, ""
}

func checkName(_ *cluster, q *question, n *nodeState) *verdict {
	if q.pod.Spec.NodeName != "" && q.pod.Spec.NodeName != n.node.Name {
		return noEver("node(s) didn't match the requested node name")
	}
	return nil
}

func checkUnschedulable(_ *cluster, q *question, n *nodeState) *verdict {
	taint := corev1.Taint{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule}
	if n.node.Spec.Unschedulable && !tolerates(q.pod, &taint) {
		return noEver("node(s) were unschedulable")
	}
	return nil
}

// tolerates says whether a pod bears a taint.
func tolerates(p *corev1.Pod, taint *corev1.Taint) bool {
	return schedulinghelper.TolerationsTolerateTaint(klog.Background(), p.Spec.Tolerations, taint, false)
}

func checkTaints(_ *cluster, q *question, n *nodeState) *verdict {
	for i := range n.node.Spec.Taints {
		t := &n.node.Spec.Taints[i]
		if t.Effect != corev1.TaintEffectPreferNoSchedule && !tolerates(q.pod, t) {
			return noEver("node(s) had untolerated taint(s)")
		}
	}
	return nil
}

func checkAffinity(_ *cluster, q *question, n *nodeState) *verdict {
	if ok, err := q.affinity.Match(n.node); err != nil || !ok {
		return noEver("node(s) didn't match Pod's node affinity/selector")
	}
	return nil
}

func checkPorts(_ *cluster, q *question, n *nodeState) *verdict {
	if len(q.Ports) > 0 && n.portsClash(q.Ports) {
		return no("node(s) didn't have free ports for the requested pod ports")
	}
	return nil
}

// checkResources names every resource that is missing. What is more than the node has at all no eviction helps.
func checkResources(_ *cluster, q *question, n *nodeState) *verdict {
	var out *verdict
	lack := func(reason string, lasting bool) {
		if out == nil {
			out = &verdict{}
		}
		out.reasons = append(out.reasons, reason)
		out.lasting = out.lasting || lasting
	}
	compare := func(name corev1.ResourceName, want, used, has int64) {
		if want > 0 && want > has-used {
			lack("Insufficient "+string(name), want > has)
		}
	}
	if int64(len(n.pods))+1 > n.places {
		lack("Too many pods", false)
	}
	compare(corev1.ResourceCPU, q.Requests.CPU, n.requested.CPU, n.allocatable.CPU)
	compare(corev1.ResourceMemory, q.Requests.Memory, n.requested.Memory, n.allocatable.Memory)
	for name, want := range q.Requests.More {
		compare(name, want, n.requested.More[name], n.allocatable.More[name])
	}
	return out
}

// get is View.Get with a type.
func get[T any](v reconcile.View, gr reconcile.Resource, namespace, name string) (T, bool) {
	t, ok := any(v.Get(gr, namespace, name)).(T)
	return t, ok
}
