package importer

import (
	"cmp"
	"regexp"
	"sync"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
)

// Owners, Events, logs and endpoints are found by UID. Before people share a dump, they often remove the UIDs or
// overwrite them all with one value, which would relate every object to every other. Such objects get new UIDs, and
// the references to them are resolved by kind and name.

// maskedUID also matches a missing UID.
var maskedUID = regexp.MustCompile(`(?i)^[-0x*]*$|redacted|hidden`)

// objectName identifies an object without its UID.
type objectName struct {
	kind            schema.GroupKind
	namespace, name string
}

func nameOf(o *object) objectName { return objectName{o.gvk.GroupKind(), o.namespace, o.name} }

// uidRepair knows the UID that each object of the files has in the copy.
type uidRepair struct {
	*Copy
	shared   map[types.UID]bool
	replaced map[objectName]bool

	mu   sync.Mutex
	uids map[objectName]types.UID // also of objects that are only referred to
}

// replaceUIDs gives each entry a UID that identifies it. Their JSON is corrected later, by apply.
func (c *Copy) replaceUIDs(entries []*spooled) *uidRepair {
	u := &uidRepair{
		Copy: c, shared: sharedUIDs(entries), replaced: map[objectName]bool{}, uids: map[objectName]types.UID{},
	}
	for _, entry := range entries {
		name := nameOf(&entry.object)
		if u.isUnusable(entry.uid) {
			if entry.uid != "" { // a manifest has none
				c.report.add("Kinds with masked or shared UIDs, which were replaced", name.kind.String())
			}
			entry.uid = u.uids[name]
			if entry.uid == "" {
				entry.uid = uuid.NewUUID()
			}
			u.replaced[name] = true
		}
		u.uids[name] = entry.uid
	}
	for _, entry := range entries {
		if entry.owner != nil {
			u.resolveOwner(entry.owner, entry.namespace)
		}
	}
	return u
}

// sharedUIDs finds the UIDs that stand for several objects. It ignores their kinds, because one object can be served
// as two, such as a Namespace and OpenShift's Project.
func sharedUIDs(entries []*spooled) map[types.UID]bool {
	shared := map[types.UID]bool{}
	holders := map[types.UID]*spooled{}
	for _, entry := range entries {
		other := cmp.Or(holders[entry.uid], entry)
		ownsItself := entry.uid == uidOf(entry.owner)
		if ownsItself || other.name != entry.name || other.namespace != entry.namespace {
			shared[entry.uid] = true
		}
		holders[entry.uid] = entry
	}
	return shared
}

func (u *uidRepair) isUnusable(uid types.UID) bool {
	return u.shared[uid] || maskedUID.MatchString(string(uid))
}

// resolve returns the UID that a reference has in the copy. Between intact UIDs nothing changes, so the dependent of
// a deleted owner does not pass to a new one of the same name.
func (u *uidRepair) resolve(ref corev1.ObjectReference) types.UID {
	u.mu.Lock()
	defer u.mu.Unlock()
	target := objectName{u.presentKind(ref.GroupVersionKind()), ref.Namespace, ref.Name}
	clusterScoped := objectName{kind: target.kind, name: target.name}
	if u.uids[target] == "" && u.uids[clusterScoped] != "" {
		target = clusterScoped
	}
	if !u.isUnusable(ref.UID) && !u.replaced[target] {
		return ref.UID
	}
	if u.uids[target] == "" {
		u.uids[target] = uuid.NewUUID()
	}
	u.report.add("Kinds to which references were resolved by name, for lack of UIDs", target.kind.String())
	return u.uids[target]
}

func (u *uidRepair) resolveOwner(owner *metav1.OwnerReference, namespace string) {
	owner.UID = u.resolve(corev1.ObjectReference{
		APIVersion: owner.APIVersion, Kind: owner.Kind, Namespace: namespace, Name: owner.Name, UID: owner.UID,
	})
}

// apply corrects the decoded form of an entry.
func (u *uidRepair) apply(entry *object, decoded metav1.Object) {
	decoded.SetUID(entry.uid)
	if owners := decoded.GetOwnerReferences(); len(owners) > 0 {
		for i := range owners {
			u.resolveOwner(&owners[i], entry.namespace)
		}
		decoded.SetOwnerReferences(owners)
	}
	for _, ref := range referencesOf(decoded) {
		if ref == nil || ref.UID == types.UID(ref.Name) { // a kubelet's Events have the node's name for its UID
			continue
		}
		// These references may omit the UID. They need one only if it was removed from the whole dump.
		if ref.UID != "" || u.replaced[nameOf(entry)] {
			ref.UID = u.resolve(*ref)
		}
	}
	if secret, ok := decoded.(*corev1.Secret); ok && secret.Annotations[corev1.ServiceAccountUIDKey] != "" {
		secret.Annotations[corev1.ServiceAccountUIDKey] = string(u.resolve(corev1.ObjectReference{
			Kind: "ServiceAccount", Namespace: entry.namespace, Name: secret.Annotations[corev1.ServiceAccountNameKey],
			UID: types.UID(secret.Annotations[corev1.ServiceAccountUIDKey]),
		}))
	}
}

// referencesOf returns the other references that have a UID. Some may be nil.
func referencesOf(decoded metav1.Object) (refs []*corev1.ObjectReference) {
	switch o := decoded.(type) {
	case *corev1.Event:
		refs = append(refs, &o.InvolvedObject, o.Related)
	case *corev1.PersistentVolume:
		if o.Status.Phase == corev1.VolumeBound { // otherwise, a claim of that name is not the volume's
			refs = append(refs, o.Spec.ClaimRef)
		}
	case *batchv1.CronJob:
		for i := range o.Status.Active {
			refs = append(refs, &o.Status.Active[i])
		}
	case *discoveryv1.EndpointSlice:
		for _, endpoint := range o.Endpoints {
			refs = append(refs, endpoint.TargetRef)
		}
	}
	return refs
}
