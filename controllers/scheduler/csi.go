package scheduler

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"
	volumehelper "k8s.io/component-helpers/storage/volume"
	"k8s.io/utils/ptr"

	"kuberow/controllers/internal/reconcile"
)

// CSI drivers publish two limits: how many volumes a node can attach, and how much storage is left to provision.

var storageCapacities = reconcile.Resource{Group: storagev1.GroupName, Resource: "csistoragecapacities"}

// csiVolume identifies a volume. Until it is provisioned, its claim's UID serves as the handle.
type csiVolume struct{ driver, handle string }

// volumeLimits returns the attachment limits by driver, then by node. They are read once per step.
func (c *cluster) volumeLimits() map[string]map[string]int {
	nodes, unreadable := reconcile.ListReadable(c.v, reconcile.CSINodes, "")
	reconcile.Block(c.v, unreadable...) // for each pod that asks, and not only the first
	if c.limits != nil {
		return c.limits
	}
	c.limits = map[string]map[string]int{}
	for _, n := range reconcile.Typed[*storagev1.CSINode](nodes) {
		for _, d := range n.Spec.Drivers {
			if d.Allocatable == nil || d.Allocatable.Count == nil {
				continue
			}
			if c.limits[d.Name] == nil {
				c.limits[d.Name] = map[string]int{}
			}
			c.limits[d.Name][n.Name] = int(*d.Allocatable.Count)
		}
	}
	return c.limits
}

// limitedVolumes returns the pod's volumes whose driver has a limit on some node. They are read once per step.
func (c *cluster) limitedVolumes(p *corev1.Pod) []csiVolume {
	volumes, ok := c.limited[p.UID]
	if ok {
		return volumes
	}
	for i := range p.Spec.Volumes {
		if name := claimName(p, &p.Spec.Volumes[i]); name != "" && len(c.volumeLimits()) > 0 {
			if v := c.volumeOf(p.Namespace, name); c.volumeLimits()[v.driver] != nil {
				volumes = append(volumes, v)
			}
			c.limited[p.UID] = volumes
		}
	}
	return volumes
}

// volumeOf returns the CSI volume that a claim has or will get, or the zero value.
func (c *cluster) volumeOf(namespace, name string) csiVolume {
	claim, ok := get[*corev1.PersistentVolumeClaim](c.v, reconcile.PersistentVolumeClaims, namespace, name)
	if !ok {
		return csiVolume{}
	}
	pv, bound := get[*corev1.PersistentVolume](c.v, reconcile.PersistentVolumes, "", claim.Spec.VolumeName)
	if bound && pv.Spec.CSI != nil {
		return csiVolume{pv.Spec.CSI.Driver, pv.Spec.CSI.VolumeHandle}
	}
	if class := c.stocked().Class(claim); !bound && class != nil {
		return csiVolume{class.Provisioner, string(claim.UID)}
	}
	return csiVolume{}
}

// checkVolumeLimits enforces a CSINode's allocatable.count. A volume that several pods use counts once.
func checkVolumeLimits(c *cluster, q *question, n *nodeState) *verdict {
	if len(q.limited) == 0 {
		return nil
	}
	attached := sets.New[csiVolume]()
	counts := map[string]int{}
	for _, r := range n.pods {
		attached.Insert(c.limitedVolumes(r.pod)...)
	}
	for v := range attached.Union(sets.New(q.limited...)) {
		counts[v.driver]++
	}
	for _, v := range q.limited {
		if limit, ok := c.volumeLimits()[v.driver][n.node.Name]; ok && !attached.Has(v) && counts[v.driver] > limit {
			return no("node(s) exceed max volume count")
		}
	}
	return nil
}

// capacityFor reports whether a claim can be provisioned for a node, and from what capacity if that is known. Once
// provisioning has begun, the published capacity may already exclude the claim's volume, so it is not checked again.
func (c *cluster) capacityFor(claim *corev1.PersistentVolumeClaim, n *corev1.Node) (*resource.Quantity, bool) {
	class := c.stocked().Class(claim)
	tracks := func(d *storagev1.CSIDriver) bool {
		return d.Name == class.Provisioner && ptr.Deref(d.Spec.StorageCapacity, false)
	}
	if class == nil || claim.Annotations[volumehelper.AnnSelectedNode] != "" ||
		!slices.ContainsFunc(list[*storagev1.CSIDriver](c.v, reconcile.CSIDrivers), tracks) {
		return nil, true
	}
	for _, pool := range list[*storagev1.CSIStorageCapacity](c.v, storageCapacities) {
		size := cmp.Or(pool.MaximumVolumeSize, pool.Capacity)
		if pool.StorageClassName == class.Name && size != nil && claim.Spec.Resources.Requests.Storage().Cmp(*size) <= 0 &&
			reconcile.SelectorOf(pool.NodeTopology).Matches(labels.Set(n.Labels)) {
			return pool.Capacity, true
		}
	}
	return nil, false
}

// driverKeys retries unschedulable pods when a driver may have stopped tracking capacity.
func driverKeys(_ reconcile.View, c reconcile.Object) []reconcile.Key {
	if prev, ok := c.Prev.(*storagev1.CSIDriver); ok && ptr.Deref(prev.Spec.StorageCapacity, false) {
		return []reconcile.Key{retry}
	}
	return nil
}
