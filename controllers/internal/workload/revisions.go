package workload

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"maps"
	"sort"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/utils/dump"

	"kuberow/api/wire"
	"kuberow/controllers/internal/reconcile"
)

// Revisions of StatefulSets and DaemonSets: each template that one had is a ControllerRevision, as the patch that
// brings the template back. Names hold a hash of that patch, upstream's, so that they are the same on every cluster.

// RevisionHashLabel holds the hash in a StatefulSet's revisions.
const RevisionHashLabel = "controller.kubernetes.io/hash"

// Lineage is the ControllerRevisions of one owner.
type Lineage struct {
	Owner    metav1.Object
	Kind     schema.GroupVersionKind
	Selector labels.Selector
	Hash     func(t *corev1.PodTemplateSpec, patch []byte, collisions *int32) string
	Label    string                       // that holds the hash
	List     []*appsv1.ControllerRevision // from old to new
}

// ReadLineage finds them, and adopts those whose owner was deleted and which fit.
func ReadLineage(s *reconcile.Step, l Lineage) *Lineage {
	for _, r := range reconcile.Typed[*appsv1.ControllerRevision](s.Owned(reconcile.ControllerRevisions, l.Owner.GetUID())) {
		if metav1.IsControlledBy(r, l.Owner) {
			l.List = append(l.List, r)
		}
	}
	if l.Owner.GetDeletionTimestamp() == nil && !l.Selector.Empty() {
		for _, r := range reconcile.Typed[*appsv1.ControllerRevision](s.Strays(reconcile.ControllerRevisions,
			l.Owner.GetNamespace(), l.Selector)) {
			if r.DeletionTimestamp == nil {
				s.Add(adoption(s.Key, reconcile.ControllerRevisions, r, reconcile.ControllerRef(l.Owner, l.Kind), ""))
				l.List = append(l.List, r)
			}
		}
	}
	l.sort()
	return &l
}

func (l *Lineage) sort() {
	sort.SliceStable(l.List, func(i, j int) bool {
		a, b := l.List[i], l.List[j]
		if a.Revision != b.Revision {
			return a.Revision < b.Revision
		}
		if !a.CreationTimestamp.Equal(&b.CreationTimestamp) {
			return a.CreationTimestamp.Before(&b.CreationTimestamp)
		}
		return a.Name < b.Name
	})
}

// Named finds one, nil when there is none.
func (l *Lineage) Named(name string) *appsv1.ControllerRevision {
	for _, r := range l.List {
		if r.Name == name {
			return r
		}
	}
	return nil
}

// Newest is the one that was made or used last, nil when there is none.
func (l *Lineage) Newest() *appsv1.ControllerRevision {
	if len(l.List) == 0 {
		return nil
	}
	return l.List[len(l.List)-1]
}

// Latest gives the revision of a template and makes it the newest: it is created, or an old one of the same content
// gets a new number. A name that is taken by another content counts a collision, which goes into the hash.
func (l *Lineage) Latest(s *reconcile.Step, t *corev1.PodTemplateSpec, counter **int32) (*appsv1.ControllerRevision, error) {
	patch, err := templatePatch(t)
	if err != nil {
		return nil, err
	}
	next := int64(1)
	if n := len(l.List); n > 0 {
		next = l.List[n-1].Revision + 1
	}
	for i := len(l.List) - 1; i >= 0; i-- {
		r := l.List[i]
		if !bytes.Equal(r.Data.Raw, patch) {
			continue
		}
		if i == len(l.List)-1 {
			return r, nil
		}
		s.Add(reconcile.Mutation(s.Key, reconcile.ControllerRevisions, "", r, func(now *appsv1.ControllerRevision) error {
			now.Revision = next
			return nil
		}))
		again := r.DeepCopy()
		again.Revision = next
		l.List[i] = again
		l.sort()
		return again, nil
	}
	if newest := l.Newest(); l.Kind == StatefulSetKind && newest != nil && holds(newest, t) {
		return newest, nil // an older Kubernetes wrote it, and a new revision would restart every pod
	}
	r := l.revision(t, patch, next, *counter)
	for {
		other := reconcile.Get[*appsv1.ControllerRevision](s, reconcile.ControllerRevisions, r.Namespace, r.Name)
		if other == nil {
			break
		}
		if bytes.Equal(other.Data.Raw, patch) {
			return other, nil // an earlier owner of this name has left it, and another hash would restart the pods
		}
		if *counter == nil {
			*counter = new(int32)
		}
		**counter++
		r = l.revision(t, patch, next, *counter)
	}
	s.Add(reconcile.Creation(s.Key, reconcile.ControllerRevisions, r.DeepCopy()))
	l.List = append(l.List, r)
	return r, nil
}

// revision makes a new one.
func (l *Lineage) revision(t *corev1.PodTemplateSpec, patch []byte, number int64, collisions *int32) *appsv1.ControllerRevision {
	hash := l.Hash(t, patch, collisions)
	r := &appsv1.ControllerRevision{
		TypeMeta: metav1.TypeMeta{APIVersion: "apps/v1", Kind: "ControllerRevision"},
		ObjectMeta: metav1.ObjectMeta{
			Namespace: l.Owner.GetNamespace(), Name: fmt.Sprintf("%.223s-%s", l.Owner.GetName(), hash),
			Labels: map[string]string{}, Annotations: maps.Clone(l.Owner.GetAnnotations()),
			OwnerReferences: []metav1.OwnerReference{reconcile.ControllerRef(l.Owner, l.Kind)},
		},
		Data: runtime.RawExtension{Raw: patch}, Revision: number,
	}
	maps.Copy(r.Labels, t.Labels)
	r.Labels[l.Label] = hash
	return r
}

// PatchHash is the hash in the names of a StatefulSet's revisions; a DaemonSet's have that of the template.
func PatchHash(_ *corev1.PodTemplateSpec, patch []byte, collisions *int32) string {
	h := fnv.New32()
	h.Write(patch)
	if collisions != nil {
		h.Write(strconv.AppendInt(nil, int64(*collisions), 10))
	}
	return rand.SafeEncodeString(fmt.Sprint(h.Sum32()))
}

// Prune deletes the oldest revisions that are not live, until no more than limit of them are left.
func (l *Lineage) Prune(s *reconcile.Step, limit *int32, live map[string]bool) {
	if limit == nil || *limit < 0 {
		return
	}
	var dead []*appsv1.ControllerRevision
	for _, r := range l.List {
		if !live[r.Name] {
			dead = append(dead, r)
		}
	}
	for i := 0; i < len(dead)-int(*limit); i++ {
		s.Add(reconcile.Deletion(s.Key, reconcile.ControllerRevisions, dead[i]))
	}
}

// holds reports whether a revision has a template, however it is encoded.
func holds(r *appsv1.ControllerRevision, t *corev1.PodTemplateSpec) bool {
	stored, err := TemplateOf(r)
	return err == nil && equality.Semantic.DeepEqual(stored, t)
}

// templatePatch is the content of a revision: the strategic merge patch that replaces the template.
func templatePatch(t *corev1.PodTemplateSpec) ([]byte, error) {
	data, err := json.Marshal(t)
	if err != nil {
		return nil, fmt.Errorf("marshal template: %w", err)
	}
	template := map[string]any{}
	if err := json.Unmarshal(data, &template); err != nil {
		return nil, fmt.Errorf("unmarshal template: %w", err)
	}
	template["$patch"] = "replace"
	return json.Marshal(map[string]any{"spec": map[string]any{"template": template}})
}

// TemplateOf reads the template that a revision keeps.
func TemplateOf(r *appsv1.ControllerRevision) (*corev1.PodTemplateSpec, error) {
	var content struct {
		Spec struct {
			Template corev1.PodTemplateSpec `json:"template"`
		} `json:"spec"`
	}
	err := wire.CheckNumbers(r.Data.Raw, wire.JSON, &content) // anybody may write a revision
	if err == nil {
		err = json.Unmarshal(r.Data.Raw, &content)
	}
	if err != nil {
		return nil, fmt.Errorf("unmarshal revision %s: %w", r.Name, err)
	}
	return &content.Spec.Template, nil
}

// TemplateHash names a template. It is upstream's: FNV-1a over a dump of the Go value, so
// that a ReplicaSet has the same name on every cluster.
func TemplateHash(t *corev1.PodTemplateSpec, collisions *int32) string {
	h := fnv.New32a()
	fmt.Fprintf(h, "%v", dump.ForHash(*t))
	if collisions != nil {
		b := make([]byte, 8)
		binary.LittleEndian.PutUint32(b, uint32(*collisions))
		h.Write(b)
	}
	return rand.SafeEncodeString(fmt.Sprint(h.Sum32()))
}
