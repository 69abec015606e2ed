package scheduler

import (
	"encoding/json"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Replicas ask every node the same. So what a node answers is remembered for the rest of the Step, until the node's pods
// change: of ten thousand replicas the first asks all nodes, each other one only the node that took the one before it.

// opinion is what a node thinks of the pods that ask alike, as far as that depends on the node and its pods only.
type opinion struct {
	version int // of the node when it was asked; 0 for never
	no      *verdict

	// What its score is made of, see score.go; not set when it says no.
	room, taints, siblings float64

	// hopeless says why the node does not take such a pod even without those of lower priority, as of emptied.
	hopeless []string
	emptied  int
}

// alike is what is known of pods that ask alike.
type alike struct {
	opinions []opinion // by nodeState.index
	// refusal is what the last of them was told that found no node, refusedAt the cluster's version then: the next one is told the same.
	refusal   string
	heard     map[string]string
	refusedAt int
}

// mostAlike bounds how many sorts of pods are remembered at a time: an opinion takes 100 bytes, times the nodes.
const mostAlike = 100

// askAlike gives what is known of the pods that ask what q asks.
func (c *cluster) askAlike(q *question) *alike {
	if q.names != nil { // a DaemonSet's: no two ask the same
		if c.scratch == nil {
			c.scratch = make([]opinion, len(c.nodes))
		}
		clear(c.scratch)
		return &alike{opinions: c.scratch}
	}
	sort := struct {
		Needs       needs
		Owner       *metav1.OwnerReference
		Tolerations []corev1.Toleration
		Selector    map[string]string
		Affinity    *corev1.NodeAffinity
		Priority    int32
		Policy      *corev1.PreemptionPolicy
	}{
		Needs: q.needs, Owner: metav1.GetControllerOfNoCopy(q.pod), Tolerations: q.pod.Spec.Tolerations,
		Selector: q.pod.Spec.NodeSelector, Priority: priority(q.pod), Policy: q.pod.Spec.PreemptionPolicy,
	}
	if q.pod.Spec.Affinity != nil {
		sort.Affinity = q.pod.Spec.Affinity.NodeAffinity
	}
	key, err := json.Marshal(sort)
	if err != nil { // cannot be: all of it came as JSON
		return &alike{opinions: make([]opinion, len(c.nodes))}
	}
	a := c.alike[string(key)]
	if a == nil {
		if len(c.alike) == mostAlike {
			clear(c.alike)
		}
		a = &alike{opinions: make([]opinion, len(c.nodes))}
		c.alike[string(key)] = a
	}
	return a
}

// opinion asks a node, unless its last answer still holds.
func (c *cluster) opinion(q *question, n *nodeState, a *alike) *opinion {
	o := &a.opinions[n.index]
	if o.version == n.version {
		return o
	}
	o.version = n.version
	if o.no = run(nodeChecks, c, q, n); o.no == nil {
		o.room, o.taints, o.siblings = leastAllocated(q, n)+balanced(q, n), preferredTaints(q, n), sameOwner(q, n)
	}
	return o
}
