package imported

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/api/rest"
	"kuberow/controllers"
	"kuberow/server/datadir"
	"kuberow/sqlstore"
)

// Most dumps lack ServiceAccounts and ControllerRevisions. Controllers would take that for a change: they would delete
// token Secrets, and replace the pods of every DaemonSet and StatefulSet. So a fork fills these gaps at its first
// start. The import itself stays as it was exported.

// gapFiller collects the errors of its reads and writes.
type gapFiller struct {
	Cluster
	ctx context.Context
	err error
}

func (c Cluster) fillGaps(ctx context.Context) error {
	g := &gapFiller{Cluster: c, ctx: ctx}
	pods := listAll[*corev1.Pod](g, controllers.Pods)
	g.addServiceAccounts(pods)

	newest := map[types.UID]*appsv1.ControllerRevision{} // by owner
	for _, r := range listAll[*appsv1.ControllerRevision](g, controllers.ControllerRevisions) {
		if owner := controllerUID(r); newest[owner] == nil || newest[owner].Revision < r.Revision {
			newest[owner] = r
		}
	}
	hashes := map[types.UID]string{} // of each owner's youngest pod
	slices.SortFunc(pods, func(a, b *corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	for _, pod := range pods {
		hashes[controllerUID(pod)] = pod.Labels[appsv1.ControllerRevisionHashLabelKey]
	}
	for _, set := range listAll[*appsv1.DaemonSet](g, controllers.DaemonSets) {
		r := newest[set.UID]
		allOutdated := set.Status.CurrentNumberScheduled > 0 && set.Status.UpdatedNumberScheduled == 0
		if hash := hashes[set.UID]; r == nil && hash != "" && !allOutdated {
			r = g.newRevision(set, "DaemonSet", set.Name+"-"+hash)
			r.Labels[appsv1.ControllerRevisionHashLabelKey] = hash
		}
		if r != nil && wasObserved(set, set.Status.ObservedGeneration) {
			g.putRevision(r, &set.Spec.Template)
		}
	}
	for _, set := range listAll[*appsv1.StatefulSet](g, controllers.StatefulSets) {
		r := newest[set.UID]
		if name := cmp.Or(set.Status.UpdateRevision, hashes[set.UID]); r == nil && name != "" {
			r = g.newRevision(set, "StatefulSet", name)
		}
		if r != nil && wasObserved(set, set.Status.ObservedGeneration) {
			g.putRevision(r, &set.Spec.Template)
		}
	}
	return g.err
}

// wasObserved reports whether the source's controller had seen a set's template. Some backups have no status.
func wasObserved(set metav1.Object, observed int64) bool {
	return observed == 0 || observed == set.GetGeneration()
}

// addServiceAccounts creates the accounts that token Secrets and pods name. A namespace that has its default account
// was exported with all of them, so there a pod's account is really missing.
func (g *gapFiller) addServiceAccounts(pods []*corev1.Pod) {
	// Both are keyed by namespace/name.
	exists := map[string]bool{}
	needed := map[string]types.UID{}
	for _, account := range listAll[*corev1.ServiceAccount](g, controllers.ServiceAccounts) {
		exists[account.Namespace+"/"+account.Name] = true
	}
	for _, pod := range pods {
		if !exists[pod.Namespace+"/default"] {
			needed[pod.Namespace+"/"+pod.Spec.ServiceAccountName] = ""
		}
	}
	for _, secret := range listAll[*corev1.Secret](g, controllers.Secrets) {
		notes := secret.Annotations
		if secret.Type == corev1.SecretTypeServiceAccountToken {
			name := secret.Namespace + "/" + notes[corev1.ServiceAccountNameKey]
			needed[name] = types.UID(notes[corev1.ServiceAccountUIDKey])
		}
	}
	for _, key := range slices.Sorted(maps.Keys(needed)) {
		namespace, name, _ := strings.Cut(key, "/")
		if !exists[key] {
			account := &corev1.ServiceAccount{ObjectMeta: g.placeholder(namespace, name)}
			if needed[key] != "" {
				account.UID = needed[key]
			}
			g.put(controllers.ServiceAccounts, account, "create")
		}
	}
}

func (g *gapFiller) placeholder(namespace, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: namespace, Name: name, UID: g.UID(), CreationTimestamp: metav1.NewTime(g.Now()),
		Labels: map[string]string{datadir.PlaceholderLabel: "true"},
	}
}

func (g *gapFiller) newRevision(set metav1.Object, kind, name string) *appsv1.ControllerRevision {
	r := &appsv1.ControllerRevision{ObjectMeta: g.placeholder(set.GetNamespace(), name), Revision: 1}
	r.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind(kind))}
	return r
}

// putRevision makes r the revision of a template. The controllers compare bytes, which other versions of Kubernetes
// encode differently.
func (g *gapFiller) putRevision(r *appsv1.ControllerRevision, template *corev1.PodTemplateSpec) {
	fields := map[string]any{"$patch": "replace"}
	text, err := json.Marshal(template)
	g.err = errors.Join(g.err, err, json.Unmarshal(text, &fields))
	patch, _ := json.Marshal(map[string]any{"spec": map[string]any{"template": fields}}) // it was decoded from JSON
	if slices.Equal(r.Data.Raw, patch) {
		return
	}
	verb := "update"
	if r.Data.Raw == nil {
		verb = "create"
	}
	r = r.DeepCopy()
	r.Data.Raw = patch
	if r.Labels[datadir.PlaceholderLabel] != "" { // kubectl rollout history selects by them
		maps.Copy(r.Labels, template.Labels)
	}
	g.put(controllers.ControllerRevisions, r, verb)
}

// put bypasses the API, which would replace a UID and reject a revision's new data.
func (g *gapFiller) put(resource controllers.Resource, obj runtime.Object, verb string) {
	op, err := rest.OpOf(g.Registry.Get(resource), obj)
	if name := op.Object.Name; err != nil || name == "" || strings.Contains(name, "/") {
		return // the input was not validated, and the controllers report what they cannot use
	}
	_, err = g.Proposer.Propose(g.ctx, &sqlstore.Command{
		Request: sqlstore.Request{At: g.Now().UnixNano(), User: user.APIServerUser, Agent: "fork", Verb: verb},
		Txn:     &sqlstore.Txn{Then: []sqlstore.Op{op}},
	})
	g.err = errors.Join(g.err, err)
}

func listAll[T runtime.Object](g *gapFiller, resource controllers.Resource) (all []T) {
	objects, err := g.API.Reader().List(g.ctx, resource, "", nil)
	g.err = errors.Join(g.err, err)
	for _, obj := range objects {
		all = append(all, obj.(T))
	}
	return all
}

func controllerUID(obj metav1.Object) types.UID {
	if owner := metav1.GetControllerOfNoCopy(obj); owner != nil {
		return owner.UID
	}
	return ""
}
