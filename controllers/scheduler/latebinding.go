package scheduler

import (
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	volumehelper "k8s.io/component-helpers/storage/volume"

	"kuberow/api/kinds"
	"kuberow/controllers/internal/reconcile"
	"kuberow/controllers/internal/volume"
)

// Claims that wait for their first consumer: the pod's node decides which volume they get. So the scheduler chooses the node
// first, then reserves a volume that the node reaches (spec.claimRef), or asks the provisioner for one there (the annotation
// of the selected node). The pod is bound when the claims are, in a later step: until then its nominated node says where.

// lateChoice is what a claim gets on a node: a volume, or nil when it is to be provisioned there.
type lateChoice struct {
	claim  *corev1.PersistentVolumeClaim
	volume *corev1.PersistentVolume
	node   string

	capacity *resource.Quantity // of the volume, or of the pool that it will come from; nil if unknown
}

// stocked counts the volumes when the first pod asks for one.
func (c *cluster) stocked() *volume.VolumeStock {
	if c.stock == nil {
		c.stock = volume.NewVolumeStock(c.v)
	}
	return c.stock
}

// volumesAsked says that a nominated pod waits for nothing but volumes, which were reserved or asked for where it will be.
func (c *cluster) volumesAsked(p *corev1.Pod) bool {
	asked := false
	for i := range p.Spec.Volumes {
		name := claimName(p, &p.Spec.Volumes[i])
		if name == "" {
			continue
		}
		claim, ok := get[*corev1.PersistentVolumeClaim](c.v, reconcile.PersistentVolumeClaims, p.Namespace, name)
		if !ok {
			return false
		}
		if claim.Spec.VolumeName != "" {
			continue
		}
		if claim.Annotations[volumehelper.AnnSelectedNode] != p.Status.NominatedNodeName && c.stocked().Kept(claim) == nil {
			return false
		}
		asked = true
	}
	return asked
}

// chooseLate gives a choice for each of the pod's waiting claims, false when the node has none for one of them. The smallest
// claims choose first.
func (c *cluster) chooseLate(q *question, n *corev1.Node) ([]lateChoice, bool) {
	s, taken := c.stocked(), map[string]*corev1.PersistentVolume{}
	claims := slices.Clone(q.late)
	slices.SortStableFunc(claims, func(a, b *corev1.PersistentVolumeClaim) int {
		return a.Spec.Resources.Requests.Storage().Cmp(*b.Spec.Resources.Requests.Storage())
	})
	var out []lateChoice
	for _, claim := range claims {
		if given, ok := c.given[claim.UID]; ok { // for another pod that uses it too
			if given.node != n.Name && (given.volume == nil || volumehelper.CheckNodeAffinity(given.volume, n.Labels) != nil) {
				return nil, false
			}
			out = append(out, given)
			continue
		}
		choice := lateChoice{claim: claim, node: n.Name}
		if selected, ok := claim.Annotations[volumehelper.AnnSelectedNode]; ok {
			if selected != n.Name {
				return nil, false
			}
			out = append(out, choice)
			continue
		}
		pv, err := volumehelper.FindMatchingVolume(claim, s.For(claim), n, taken, true, true)
		if err != nil || (pv == nil && !provisions(s.Class(claim), n)) {
			return nil, false
		}
		if choice.volume = pv; pv != nil {
			taken[pv.Name] = pv
		}
		out = append(out, choice)
	}
	return out, true
}

// storageScore is the percentage of storage that the claims leave free, averaged over their classes. Pools count only
// if no claim gets an existing volume.
func storageScore(choices []lateChoice) float64 {
	static := slices.ContainsFunc(choices, func(c lateChoice) bool { return c.volume != nil })
	requested := map[string]float64{}
	offered := map[string]float64{}
	for _, c := range choices {
		if c.capacity == nil || static && c.volume == nil {
			continue
		}
		class := volumehelper.GetPersistentVolumeClaimClass(c.claim)
		requested[class] += float64(c.claim.Spec.Resources.Requests.Storage().Value())
		if static || offered[class] == 0 { // the claims of one class share a pool
			offered[class] += float64(c.capacity.Value())
		}
	}
	sum := 0.0
	for class, size := range requested {
		sum += max(0, fewerIsBetter(size, 0, offered[class]))
	}
	return math.Round(sum / float64(max(len(requested), 1)))
}

// provisions says whether a class makes volumes that the node reaches.
func provisions(class *storagev1.StorageClass, n *corev1.Node) bool {
	return class != nil && class.Provisioner != "" && class.Provisioner != volumehelper.NotSupportedProvisioner &&
		(len(class.AllowedTopologies) == 0 || slices.ContainsFunc(class.AllowedTopologies, func(t corev1.TopologySelectorTerm) bool {
			return !slices.ContainsFunc(t.MatchLabelExpressions, func(r corev1.TopologySelectorLabelRequirement) bool {
				return !slices.Contains(r.Values, n.Labels[r.Key])
			})
		}))
}

// reserve makes the writes that get a pod's claims their volumes on the node that was chosen.
func (c *cluster) reserve(q *question, n *corev1.Node) []reconcile.Write {
	var writes []reconcile.Write
	if q.pod.Status.NominatedNodeName != n.Name {
		writes = append(writes, changeOf(q.pod, reconcile.Pods, q.pod, "status", func(now runtime.Object) {
			now.(*corev1.Pod).Status.NominatedNodeName = n.Name
		}))
	}
	choices, _ := c.chooseLate(q, n)
	for _, late := range choices {
		claim, pv := late.claim, late.volume
		if _, again := c.given[claim.UID]; again {
			continue
		}
		c.given[claim.UID] = late
		switch {
		case pv == nil && claim.Annotations[volumehelper.AnnSelectedNode] == "":
			writes = append(writes, changeOf(q.pod, reconcile.PersistentVolumeClaims, claim, "", func(now runtime.Object) {
				metav1.SetMetaDataAnnotation(&now.(*corev1.PersistentVolumeClaim).ObjectMeta, volumehelper.AnnSelectedNode, n.Name)
			}))
		case pv != nil && (pv.Spec.ClaimRef == nil || pv.Spec.ClaimRef.UID != claim.UID):
			c.stock.Take(pv)
			ref := reconcile.Reference(claim, corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim"))
			writes = append(writes, changeOf(q.pod, reconcile.PersistentVolumes, pv, "", func(now runtime.Object) {
				v := now.(*corev1.PersistentVolume)
				if v.Spec.ClaimRef == nil {
					metav1.SetMetaDataAnnotation(&v.ObjectMeta, volumehelper.AnnBoundByController, "yes")
				} else if !volumehelper.IsVolumeBoundToClaim(v, claim) {
					return // somebody else was quicker: the next step chooses again
				}
				v.Spec.ClaimRef = &ref
			}))
		}
	}
	return writes
}

// changeOf makes a write on behalf of a pod that changes what was seen, and nothing that has taken its name since.
func changeOf(p *corev1.Pod, gr reconcile.Resource, seen metav1.Object, sub string, change func(now runtime.Object)) reconcile.Write {
	return reconcile.Write{Verb: reconcile.Mutate, Key: keyOf(p), Ignore: apierrors.IsNotFound, Write: kinds.Write{
		Resource: gr, Subresource: sub, Namespace: seen.GetNamespace(), Name: seen.GetName(),
		Mutate: func(now runtime.Object) error {
			if m, ok := now.(metav1.Object); ok && m.GetUID() == seen.GetUID() {
				change(now)
			}
			return nil
		},
	}}
}
