package scheduler

import (
	"cmp"
	"slices"
	"sort"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/volume"
	"kuberow/controllers/internal/workload"
)

// The state of the cluster during one Step: what nodes have, what is asked of them, and which pods are on them. What the
// Step decides for one pod is put in at once, and so is seen by all that come after it.

// capacity is a node, and what it offers to pods.
type capacity struct {
	name        string
	node        *corev1.Node
	allocatable amounts
	places      int64            // how many pods it takes
	images      map[string]int64 // see imageSizes
}

// capacities has all nodes in one group, sorted by name.
var capacities = &reconcile.Index[capacity, []capacity]{
	Resource: reconcile.Nodes,
	Extract: func(obj runtime.Object) (string, capacity) {
		node := obj.(*corev1.Node)
		allocatable := amountsOf(node.Status.Allocatable)
		return "", capacity{node.Name, node, allocatable, allocatable.More[corev1.ResourcePods], imageSizes(node)}
	},
	Summarize: func(nodes []capacity) []capacity { return nodes },
}

// nodeState is a node with its pods.
type nodeState struct {
	*capacity
	index   int // in cluster.nodes
	version int // counts changes of its pods

	*load
	cloned bool // otherwise, the load belongs to the index

	storageScore float64 // for the pod that is being placed, if it has unbound claims; set by checkVolumes
}

// resident is a pod on a node.
type resident struct {
	pod *corev1.Pod
	needs
	affinityKey string
	// held: it is not there yet, and may never come; the room of pods that make place for it is held for it.
	held bool
}

func newResident(p *corev1.Pod, n needs) *resident {
	return &resident{pod: p, needs: n, affinityKey: affinityKey(p)}
}

// cluster is all nodes, and what was counted over them.
type cluster struct {
	v     reconcile.View
	nodes []*nodeState

	crowds map[string]*crowd // pods that somebody asked for, by the terms' keys
	users  map[types.NamespacedName]int
	stock  *volume.VolumeStock      // nil until a pod asks
	given  map[types.UID]lateChoice // what claims got in this Step

	residentTerms map[string][]residentTerm // by affinityKey
	listsImages   bool                      // some node does

	limits  map[string]map[string]int // see volumeLimits
	limited map[types.UID][]csiVolume // see limitedVolumes

	nominations
	evicted map[types.UID]bool // in this Step
	alike   map[string]*alike  // by what pods ask; see opinion.go
	scratch []opinion          // see askAlike
	version int                // counts changes of any node's pods
	queued  int                // the number of pods in this Step
	samples bool

	// These have room for every node, and are reused for each pod.
	verdicts   []*verdict
	fit        []*nodeState
	total, raw []float64
}

func newCluster(v reconcile.View, nodes []capacity, byNode map[string]*load) *cluster {
	c := &cluster{
		limited: map[types.UID][]csiVolume{}, residentTerms: map[string][]residentTerm{},
		v: v, version: 1, nodes: make([]*nodeState, len(nodes)), crowds: map[string]*crowd{},
		users: map[types.NamespacedName]int{}, given: map[types.UID]lateChoice{}, evicted: map[types.UID]bool{}, alike: map[string]*alike{},
		verdicts: make([]*verdict, len(nodes)), fit: make([]*nodeState, len(nodes)),
		total: make([]float64, len(nodes)), raw: make([]float64, len(nodes)),
	}
	states := make([]nodeState, len(nodes))
	empty := loadOf(nil)
	for i, n := range nodes {
		s := &states[i]
		*s = nodeState{capacity: &nodes[i], index: i, version: 1, load: cmp.Or(byNode[n.name], empty)}
		c.nodes[i] = s
		c.listsImages = c.listsImages || len(n.images) > 0
		for _, r := range s.constraining {
			c.countConstraints(s, r, 1)
		}
	}
	c.nominate(unscheduled(byNode))
	return c
}

// named returns the node with a name, or nil.
func (c *cluster) named(name string) *nodeState {
	i, found := sort.Find(len(c.nodes), func(i int) int { return cmp.Compare(name, c.nodes[i].name) })
	if !found {
		return nil
	}
	return c.nodes[i]
}

// add puts a pod on a node.
func (c *cluster) add(n *nodeState, r *resident) {
	c.count(n, r, 1)
	n.pods = append(n.pods, r)
}

// remove takes it off again.
func (c *cluster) remove(n *nodeState, r *resident) {
	c.count(n, r, -1)
	at := slices.Index(n.pods, r)
	n.pods = slices.Delete(n.pods, at, at+1)
}

// count brings every count up to date when a pod comes (by is 1) or goes (-1).
func (c *cluster) count(n *nodeState, r *resident, by int) {
	if !n.cloned {
		n.load = n.clone()
		n.cloned = true
	}
	n.version++
	c.version++
	n.count(r, by)
	for _, k := range c.crowds {
		k.count(n, r, by)
	}
	c.countConstraints(n, r, by)
}

// countConstraints counts a pod's claims and its terms about other pods.
func (c *cluster) countConstraints(n *nodeState, r *resident, by int) {
	for i := range r.pod.Spec.Volumes {
		if claim := r.pod.Spec.Volumes[i].PersistentVolumeClaim; claim != nil {
			bump(c.users, types.NamespacedName{Namespace: r.pod.Namespace, Name: claim.ClaimName}, by)
		}
	}
	c.countTerms(n, r, by)
}

// bump counts in a map that holds no zeros.
func bump[K comparable](counts map[K]int, key K, by int) {
	if counts[key] += by; counts[key] == 0 {
		delete(counts, key)
	}
}

// portsClash says whether a wanted port is taken.
func (n *nodeState) portsClash(wanted []workload.HostPort) bool {
	for _, w := range wanted {
		for have := range n.ports {
			if have.Conflicts(w) {
				return true
			}
		}
	}
	return false
}
