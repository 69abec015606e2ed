package scheduler

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/component-helpers/storage/ephemeral"
	volumehelper "k8s.io/component-helpers/storage/volume"

	"kuberow/controllers/internal/reconcile"
)

// Claims of a pod: they must exist and be bound, and their volumes may be reachable from some nodes only.

// nodeNeed is what a volume asks of the node.
type nodeNeed struct {
	selector *nodeaffinity.NodeSelector
	reason   string
}

func (n nodeNeed) fits(node *corev1.Node) bool { return n.selector == nil || n.selector.Match(node) }

// askVolumes looks at the pod's claims: what they ask of the node, those that wait for it, and those that no two pods may use.
// The text says why the pod cannot be placed at all.
func (c *cluster) askVolumes(q *question) string {
	unbound := false
	for i := range q.pod.Spec.Volumes {
		name := claimName(q.pod, &q.pod.Spec.Volumes[i])
		if name == "" {
			continue
		}
		claim, ok := get[*corev1.PersistentVolumeClaim](c.v, reconcile.PersistentVolumeClaims, q.pod.Namespace, name)
		if !ok {
			if q.pod.Spec.Volumes[i].Ephemeral != nil {
				return fmt.Sprintf("waiting for ephemeral volume controller to create the persistentvolumeclaim %q", name)
			}
			return fmt.Sprintf("persistentvolumeclaim %q not found", name)
		}
		if claim.Status.Phase == corev1.ClaimLost {
			return fmt.Sprintf("persistentvolumeclaim %q bound to non-existent persistentvolume %q", name, claim.Spec.VolumeName)
		}
		if claim.DeletionTimestamp != nil {
			return fmt.Sprintf("persistentvolumeclaim %q is being deleted", name)
		}
		if q.pod.Spec.Volumes[i].Ephemeral != nil {
			if err := ephemeral.VolumeIsForPod(q.pod, claim); err != nil {
				return err.Error()
			}
		}
		if slices.Contains(claim.Spec.AccessModes, corev1.ReadWriteOncePod) {
			q.alone = append(q.alone, types.NamespacedName{Namespace: claim.Namespace, Name: name})
		}
		switch _, bound := claim.Annotations[volumehelper.AnnBindCompleted]; {
		case claim.Spec.VolumeName == "" && c.stocked().Late(claim):
			q.late = append(q.late, claim)
		case claim.Spec.VolumeName == "" || !bound:
			unbound = true
		default:
			c.askVolume(q, claim.Spec.VolumeName)
		}
	}
	if unbound {
		return "pod has unbound immediate PersistentVolumeClaims"
	}
	return ""
}

// askVolume adds what a bound volume asks of the node.
func (c *cluster) askVolume(q *question, name string) {
	volume, ok := get[*corev1.PersistentVolume](c.v, reconcile.PersistentVolumes, "", name)
	if !ok {
		why := "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)"
		q.volumes = append(q.volumes, nodeNeed{selector: nowhere(), reason: why})
		return
	}
	q.zones = append(q.zones, zonesOf(volume)...)
	if volume.Spec.NodeAffinity != nil && volume.Spec.NodeAffinity.Required != nil {
		if s, err := nodeaffinity.NewNodeSelector(volume.Spec.NodeAffinity.Required); err == nil {
			q.volumes = append(q.volumes, nodeNeed{selector: s, reason: "node(s) didn't match PersistentVolume's node affinity"})
		}
	}
}

// claimName is the claim behind a volume, "" when there is none.
func claimName(p *corev1.Pod, volume *corev1.Volume) string {
	switch {
	case volume.PersistentVolumeClaim != nil:
		return volume.PersistentVolumeClaim.ClaimName
	case volume.Ephemeral != nil:
		return p.Name + "-" + volume.Name
	}
	return ""
}

// checkAlone keeps a claim of the access mode ReadWriteOncePod to one pod, wherever that is.
func checkAlone(c *cluster, q *question, _ *nodeState) *verdict {
	for _, claim := range q.alone {
		if c.users[claim] > 0 {
			return no("node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod")
		}
	}
	return nil
}

func checkVolumes(c *cluster, q *question, n *nodeState) *verdict {
	for _, need := range q.volumes {
		if !need.fits(n.node) {
			return noEver(need.reason)
		}
	}
	if len(q.late) > 0 {
		choices, ok := c.chooseLate(q, n.node)
		if !ok {
			return noEver("node(s) didn't find available persistent volumes to bind")
		}
		for i, choice := range choices {
			if choice.volume != nil {
				choices[i].capacity = choice.volume.Spec.Capacity.Storage()
			} else if choices[i].capacity, ok = c.capacityFor(choice.claim, n.node); !ok {
				return noEver("node(s) did not have enough free storage")
			}
		}
		n.storageScore = storageScore(choices)
	}
	return nil
}

// nowhere selects no node.
func nowhere() *nodeaffinity.NodeSelector {
	s, _ := nodeaffinity.NewNodeSelector(&corev1.NodeSelector{})
	return s
}
