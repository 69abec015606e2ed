package node

import (
	"fmt"
	"maps"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/component-helpers/nodedeclaredfeatures/features/inplacepodresize"

	"kuberow/api/simulate"
	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/podsupport"
	"kuberow/internal/model/nodeos"
)

// The node fleet does for all nodes of this process what each kubelet does for
// itself: it registers them, renews their leases every ten seconds and keeps their conditions
// fresh. Real clusters have one kubelet per node for it. Key: a Node by name, and
// Key{} every ten seconds.

// Fleet describes the nodes that this process plays.
type Fleet struct {
	Names     []string                               // FleetNames(3) is node-1, node-2, node-3
	Addresses func(name string) []corev1.NodeAddress // nil: the name as hostname and a loopback address
	Capacity  []corev1.ResourceList                  // of the first node, of the second, ...; those after have what the last has. nil: 32 cpu, 256Gi, 110 pods
	Zones     []string                               // which the nodes are in, in turn; nil: none
	Info      corev1.NodeSystemInfo
	// Conditions are what the kubelet says of its nodes now; nil: nothing is wrong. Runner.Wake("node-fleet", Key{}) when they change.
	Conditions func(now metav1.Time) []corev1.NodeCondition
	// Starting says that the kubelet has not heard of its engine yet: the nodes that there are stay as they were meanwhile, since their containers
	// most likely run. nil: never. Wake it likewise.
	Starting func() bool
	// KubeletPort returns the port that a node advertises. It is nil if the nodes serve none.
	KubeletPort func(name string) int32
	// Imported nodes keep their capacity, addresses and system information; only their conditions are reported.
	Imported bool
	// Kubelet returns the state of a node's kubelet service. It is nil unless the nodes have an operating system.
	Kubelet func(name string) (nodeos.Kubelet, bool)
	// Deterministic fleets keep their heartbeat rate at any size, because recordings depend on it.
	Deterministic bool
}

// FleetNames names n nodes.
func FleetNames(n int) []string {
	names := make([]string, n)
	for i := range names {
		names[i] = fmt.Sprintf("node-%d", i+1)
	}
	return names
}

const (
	leaseRenewal    = 10 * time.Second // how often a kubelet renews its lease
	leaseSeconds    = 40               // how long others believe it
	statusHeartbeat = 5 * time.Minute  // how often conditions are stored though nothing changed
	leaseNamespace  = "kube-node-lease"
	fleetRegion     = "local" // all zones are in it
)

// mostRenewals is how many Leases a fleet renews in one period. The nodes of a larger fleet take turns, because
// heartbeats are most of the work of an idle cluster.
const mostRenewals = 1000

// heartbeatFactor multiplies the time between a node's heartbeats, and so the time after which it counts as silent.
func (f Fleet) heartbeatFactor() int {
	if f.Deterministic {
		return 1
	}
	return 1 + max(0, len(f.Names)-1)/mostRenewals
}

func (f Fleet) leaseSeconds() int32 { return int32(leaseSeconds * f.heartbeatFactor()) }

// NodeFleet is the controller of a fleet.
func NodeFleet(f Fleet) reconcile.Controller {
	mine, seen, starts := map[string]bool{}, map[string]bool{}, map[string]int{}
	cordoned := cordons{}
	ticks := 0
	for _, name := range f.Names {
		mine[name] = true
	}
	return reconcile.Controller{
		Name: "node-fleet", Manager: "kubelet",
		Every: leaseRenewal,
		Keys: reconcile.Watches{
			reconcile.Nodes: func(_ reconcile.View, c reconcile.Object) []reconcile.Key {
				if name := reconcile.Meta(c.Current()).GetName(); mine[name] {
					return []reconcile.Key{{Name: name}}
				}
				return nil
			},
		},
		Step: func(v reconcile.View, keys []reconcile.Key) reconcile.Outcome {
			var out reconcile.Outcome
			tick := false
			due := map[string]bool{}
			for _, k := range keys {
				tick = tick || k == reconcile.Key{}
				due[k.Name] = true
			}
			if tick {
				ticks++
			}
			for i, name := range f.Names {
				if f.Kubelet != nil {
					kubelet, _ := f.Kubelet(name)
					if !kubelet.Connected {
						continue
					}
					seen[name], starts[name] = seen[name] && starts[name] == kubelet.Starts, kubelet.Starts
				}
				renew := tick && (!seen[name] || (i+ticks)%f.heartbeatFactor() == 0)
				if seen[name] && !renew && !due[name] {
					continue
				}
				obj, err := reconcile.Lookup(v, reconcile.Nodes, "", name)
				if err != nil { // it is registered, and its recovery brings the key back
					seen[name] = true
					continue
				}
				node, _ := obj.(*corev1.Node)
				if node == nil && seen[name] {
					continue // deleted: a kubelet registers when it starts, and then no more
				}
				seen[name] = seen[name] || node != nil
				if node != nil && node.Annotations[simulate.NodeFailure] == simulate.Silent {
					continue
				}
				cordoned.record(name, node, &out)
				if renew || due[name] {
					f.keepNode(v, reconcile.Key{Name: name}, &out)
				}
				if renew || due[name] {
					reconcile.Isolate(v, &out, reconcile.Key{Resource: reconcile.Nodes, Name: name}, func() {
						f.keepLease(v, reconcile.Key{Name: name}, renew, &out)
					})
				}
			}
			return out
		},
	}
}

// keepNode creates a missing node and keeps its status true.
func (f Fleet) keepNode(v reconcile.View, k reconcile.Key, out *reconcile.Outcome) {
	now := metav1.NewTime(v.Now())
	have := reconcile.Get[*corev1.Node](v, reconcile.Nodes, "", k.Name)
	if have == nil {
		w := reconcile.UnlessThere(reconcile.Creation(k, reconcile.Nodes, f.node(k.Name, now)))
		if w.User = reconcile.NodeUser(k.Name); f.isControlPlane(k.Name) { // a kubelet may not give itself a role
			w.User = &user.DefaultInfo{Name: "kubeadm", Groups: []string{user.SystemPrivilegedGroup}}
		}
		out.Writes = append(out.Writes, w)
		out.Writes = append(out.Writes, nodeEvent(k.Name, "Starting", "Starting kubelet."))
		return
	}
	if f.Starting != nil && f.Starting() {
		return
	}
	next := have.DeepCopy()
	f.report(next, now)
	ready := nodeCondition(have, corev1.NodeReady)
	period := time.Duration(f.heartbeatFactor()) * statusHeartbeat
	if ready != nil && v.Now().Sub(ready.LastHeartbeatTime.Time) < period && sameButForHeartbeats(have, next) {
		return
	}
	w := reconcile.Mutation(k, reconcile.Nodes, "status", have, func(n *corev1.Node) error {
		f.report(n, now)
		return nil
	})
	w.User = reconcile.NodeUser(k.Name)
	w.Ignore = reconcile.Gone
	out.Writes = append(out.Writes, w)
}

// report puts into a node's status what its kubelet knows. All else there is somebody else's and stays: volumes, conditions of
// other names, and extended resources, which become allocatable when they are in the capacity.
func (f Fleet) report(n *corev1.Node, now metav1.Time) {
	s, want := &n.Status, f.node(n.Name, now).Status
	complain(n.Annotations[simulate.NodeFailure], want.Conditions, now)
	s.Conditions = slices.DeleteFunc(s.Conditions, func(old corev1.NodeCondition) bool {
		sameType := func(c corev1.NodeCondition) bool { return c.Type == old.Type }
		return podsupport.IsCondition(old.Type) && !slices.ContainsFunc(want.Conditions, sameType)
	})
	for _, c := range want.Conditions {
		old := nodeCondition(n, c.Type)
		if old == nil && podsupport.IsCondition(c.Type) { // scripts expect Ready to be the last
			s.Conditions = slices.Insert(s.Conditions, 0, c)
			continue
		}
		if old == nil {
			s.Conditions = append(s.Conditions, c)
			continue
		}
		if old.Status == c.Status {
			c.LastTransitionTime = old.LastTransitionTime
		}
		*old = c
	}
	if f.Imported {
		return
	}
	s.Addresses, s.NodeInfo, s.DaemonEndpoints = want.Addresses, want.NodeInfo, want.DaemonEndpoints
	s.DeclaredFeatures = want.DeclaredFeatures
	if s.Capacity == nil {
		s.Capacity = corev1.ResourceList{}
	}
	maps.Copy(s.Capacity, want.Capacity)
	s.Allocatable = s.Capacity.DeepCopy()
}

// sameButForHeartbeats compares the statuses of two copies of a node.
func sameButForHeartbeats(a, b *corev1.Node) bool {
	x, y := a.Status.DeepCopy(), b.Status.DeepCopy()
	for _, s := range []*corev1.NodeStatus{x, y} {
		for i := range s.Conditions {
			s.Conditions[i].LastHeartbeatTime = metav1.Time{}
		}
	}
	return equality.Semantic.DeepEqual(x, y)
}

// keepLease creates a node's lease, or renews it when that is due.
func (f Fleet) keepLease(v reconcile.View, k reconcile.Key, renew bool, out *reconcile.Outcome) {
	now := metav1.NewMicroTime(v.Now())
	have := reconcile.Get[*coordinationv1.Lease](v, reconcile.Leases, leaseNamespace, k.Name)
	if have == nil {
		node := reconcile.Get[*corev1.Node](v, reconcile.Nodes, "", k.Name)
		if node == nil {
			return // the lease names the node as its owner; the node's creation brings us back
		}
		seconds := f.leaseSeconds()
		w := reconcile.UnlessThere(reconcile.Creation(k, reconcile.Leases, &coordinationv1.Lease{
			TypeMeta: metav1.TypeMeta{APIVersion: "coordination.k8s.io/v1", Kind: "Lease"},
			ObjectMeta: metav1.ObjectMeta{
				Name: k.Name, Namespace: leaseNamespace,
				OwnerReferences: []metav1.OwnerReference{{APIVersion: "v1", Kind: "Node", Name: k.Name, UID: node.UID}},
			},
			Spec: coordinationv1.LeaseSpec{HolderIdentity: &k.Name, LeaseDurationSeconds: &seconds, RenewTime: &now},
		}))
		w.User = reconcile.NodeUser(k.Name)
		w.Beside = true
		out.Writes = append(out.Writes, w)
		return
	}
	if !renew {
		return
	}
	w := reconcile.Mutation(k, reconcile.Leases, "", have, func(l *coordinationv1.Lease) error {
		l.Spec.RenewTime = &now
		l.Spec.LeaseDurationSeconds = new(f.leaseSeconds())
		return nil
	})
	w.User = reconcile.NodeUser(k.Name)
	w.Ignore = reconcile.Gone
	out.Writes = append(out.Writes, w)
}

// node is a node of the fleet as it registers itself.
func (f Fleet) node(name string, now metav1.Time) *corev1.Node {
	labels := map[string]string{
		"kubernetes.io/hostname": name, "kubernetes.io/os": "linux", "kubernetes.io/arch": f.arch(),
		"beta.kubernetes.io/os": "linux", "beta.kubernetes.io/arch": f.arch(),
	}
	i := slices.Index(f.Names, name)
	if len(f.Zones) > 0 {
		labels[corev1.LabelTopologyRegion], labels[corev1.LabelTopologyZone] = fleetRegion, f.Zones[i%len(f.Zones)]
	}
	capacity := corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse("32"), corev1.ResourceMemory: resource.MustParse("256Gi"),
		corev1.ResourcePods: resource.MustParse("110"), corev1.ResourceEphemeralStorage: resource.MustParse("256Gi"),
	}
	if n := len(f.Capacity); n > 0 {
		capacity = f.Capacity[min(i, n-1)]
	}
	if f.Kubelet != nil {
		kubelet, _ := f.Kubelet(name)
		capacity = capacity.DeepCopy()
		capacity[corev1.ResourcePods] = *resource.NewQuantity(kubelet.MaxPods, resource.DecimalSI)
	}
	var spec corev1.NodeSpec
	if f.isControlPlane(name) {
		labels[controlPlaneRole] = ""
		spec.Taints = []corev1.Taint{{Key: controlPlaneRole, Effect: corev1.TaintEffectNoSchedule}}
	}
	addresses := []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: "127.0.0.1"}, {Type: corev1.NodeHostName, Address: name}}
	if f.Addresses != nil {
		addresses = f.Addresses(name)
	}
	var daemons corev1.NodeDaemonEndpoints
	if f.KubeletPort != nil {
		daemons.KubeletEndpoint.Port = f.KubeletPort(name)
	}
	return &corev1.Node{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Node"},
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels},
		Spec:       spec,
		Status: corev1.NodeStatus{
			Capacity: capacity.DeepCopy(), Allocatable: capacity.DeepCopy(), Addresses: addresses,
			Conditions: f.conditions(now), NodeInfo: f.Info,
			DaemonEndpoints:  daemons,
			DeclaredFeatures: []string{inplacepodresize.IPPRPodLevelResourcesFeatureGate},
		},
	}
}

const controlPlaneRole = "node-role.kubernetes.io/control-plane"

func (f Fleet) isControlPlane(name string) bool {
	return f.Kubelet != nil && name == f.Names[len(f.Names)-1] // see nodeos.Config.Names
}

// arch is what the node runs on.
func (f Fleet) arch() string {
	if f.Info.Architecture != "" {
		return f.Info.Architecture
	}
	return "amd64"
}

// conditions are those of every node now.
func (f Fleet) conditions(now metav1.Time) []corev1.NodeCondition {
	if f.Conditions == nil {
		return healthy(now)
	}
	return f.Conditions(now)
}

// healthy are the conditions of a node that has nothing to complain about.
func healthy(now metav1.Time) []corev1.NodeCondition {
	conditions := []corev1.NodeCondition{
		{Type: corev1.NodeMemoryPressure, Status: corev1.ConditionFalse, Reason: "KubeletHasSufficientMemory", Message: "kubelet has sufficient memory available"},
		{Type: corev1.NodeDiskPressure, Status: corev1.ConditionFalse, Reason: "KubeletHasNoDiskPressure", Message: "kubelet has no disk pressure"},
		{Type: corev1.NodePIDPressure, Status: corev1.ConditionFalse, Reason: "KubeletHasSufficientPID", Message: "kubelet has sufficient PID available"},
		{Type: corev1.NodeReady, Status: corev1.ConditionTrue, Reason: "KubeletReady", Message: "kubelet is posting ready status"},
	}
	for i := range conditions {
		conditions[i].LastHeartbeatTime, conditions[i].LastTransitionTime = now, now
	}
	return conditions
}

// nodeCondition finds a condition, nil when there is none.
func nodeCondition(n *corev1.Node, t corev1.NodeConditionType) *corev1.NodeCondition {
	for i := range n.Status.Conditions {
		if n.Status.Conditions[i].Type == t {
			return &n.Status.Conditions[i]
		}
	}
	return nil
}

// nodeEvent tells something about a node, as its kubelet does: the uid is the name there.
func nodeEvent(node, reason, message string) reconcile.Write {
	w := reconcile.NewEvent(reconcile.Key{Name: node}, "kubelet",
		corev1.ObjectReference{Kind: "Node", Name: node, UID: types.UID(node)}, corev1.EventTypeNormal, reason, message)
	w.Event.Host = node
	w.User = reconcile.NodeUser(node)
	return w
}
