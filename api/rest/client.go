package rest

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/authentication/user"

	"kuberow/api/kinds"
	"kuberow/sqlstore"
)

// Controllers, admission plugins and kinds read and write without HTTP. A
// write passes the very stages of an HTTP request, authorization and admission
// included, in the name of the user it names; only the bytes are missing.

// Client writes in process.
func (r *REST) Client() kinds.Client { return recordingClient{r} }

// Reader reads in process.
func (r *REST) Reader() kinds.Reader { return reader{r} }

type reader struct{ rest *REST }

// Get implements kinds.Reader.
func (r reader) Get(ctx context.Context, gr schema.GroupResource, namespace, name string) (runtime.Object, error) {
	res := r.rest.Registry.Get(gr)
	if res == nil {
		return nil, fmt.Errorf("get %s %q: the resource is not served", gr, name)
	}
	kv, there, err := r.rest.read(ctx, res, res.Key(namespace, name))
	if err != nil {
		return nil, err
	}
	if !there {
		return nil, apierrors.NewNotFound(gr, name)
	}
	if _, err := r.rest.decrypt(&kv); err != nil {
		return nil, err
	}
	return r.rest.objects.Object(&kv, res)
}

// List implements kinds.Reader. If a row is unreadable, it returns the readable objects along with that error, for a
// caller that needs only some of them.
func (r reader) List(ctx context.Context, gr schema.GroupResource, namespace string, s labels.Selector) ([]runtime.Object, error) {
	res := r.rest.Registry.Get(gr)
	if res == nil {
		return nil, fmt.Errorf("list %s: the resource is not served", gr)
	}
	objs, err := r.list(ctx, res, namespace, s)
	if isUnreadable(err) {
		return r.listReadable(ctx, res, namespace, s)
	}
	return objs, err
}

func (r reader) list(ctx context.Context, res *kinds.Resource, namespace string,
	s labels.Selector) ([]runtime.Object, error) {
	l := &lister{rest: r.rest, res: res, selector: selector{labels: s}}
	l.from, l.to = l.selector.reach(res, namespace)
	var pages [][]runtime.Object
	var decoders errgroup.Group // decoding a page takes longer than reading the next
	decoders.SetLimit(pageDecoders)
	for {
		rows, err := l.Next(ctx)
		page := make([]runtime.Object, len(rows))
		pages = append(pages, page)
		if err != nil || l.Done() {
			if err = cmp.Or(err, r.decode(res, rows, page), decoders.Wait()); err != nil {
				return nil, err
			}
			return slices.Concat(pages...), nil
		}
		decoders.Go(func() error { return r.decode(res, rows, page) })
	}
}

const pageDecoders = 4

func (r reader) decode(res *kinds.Resource, rows []sqlstore.KV, into []runtime.Object) (err error) {
	i := 0
	defer func() {
		if fault := recover(); fault != nil { // the caller's goroutine could not catch it
			err = fmt.Errorf("decode %s at revision %d: %v", rows[i].Key, rows[i].ModRevision, fault)
		}
	}()
	for ; i < len(rows) && err == nil; i++ {
		into[i], err = r.rest.objects.Object(&rows[i], res)
	}
	return err
}

type client struct {
	rest *REST
	// part is set for the client that an op hands to kinds and plugins: what they write is part of a
	// request that was authorized as a whole (a binding updates the pod that it binds), and of its command line.
	part *commandLine
	of   *kinds.Resource // what the op is about

	begun **op // if set, receives the op of the write
}

// op makes the op of a write and asks whether the user may.
func (c client) op(ctx context.Context, verb string, w *kinds.Write) (*op, error) {
	res := c.rest.Registry.Get(w.Resource)
	if res == nil {
		return nil, fmt.Errorf("%s %s: the resource is not served", verb, w.Resource)
	}
	var sub *kinds.Subresource
	version := hubVersion(res)
	if w.Subresource != "" {
		if sub = res.Subresource(version.GVK.Version, w.Subresource); sub == nil {
			return nil, fmt.Errorf("%s %s/%s: unknown subresource", verb, w.Resource, w.Subresource)
		}
	}
	sender := who{user: w.User, agent: w.Agent, path: WritePath(res, w)}
	if c.part != nil {
		sender.line = *c.part
	}
	o := c.rest.newOp(ctx, sender, verb, res, version, sub, w.Namespace, w.Name)
	if c.begun != nil {
		*c.begun = o
	}
	o.tried.New = w.Object
	o.CountedAt = w.CountedAt
	o.patient = c.part == nil
	o.manager, o.unmanaged, o.Cause, o.DryRun = managerOf(cmp.Or(w.Manager, w.Agent)), w.Unmanaged, w.Cause, w.DryRun
	o.admitted = w.SkipAdmission || c.of == res    // an eviction was admitted as such, and with it what it does to the pod
	if c.of == res && w.Subresource == "binding" { // the request's only write
		o.proposal = ProposalFrom(ctx)
	}
	if c.part != nil || system(w.User) {
		return o, nil
	}
	return o, o.authorize(verb)
}

// dryRuns returns the value of dryRun in the options that webhooks see.
func (o *op) dryRuns() []string {
	if o.DryRun {
		return []string{metav1.DryRunAll}
	}
	return nil
}

// system tells whether the authorizer need not be asked: it allows system:masters everything.
func system(u user.Info) bool {
	if u == nil {
		return false
	}
	for _, g := range u.GetGroups() {
		if g == user.SystemPrivilegedGroup {
			return true
		}
	}
	return false
}

// hubVersion is the served version that is stored, or the preferred one when that is served by another group.
func hubVersion(res *kinds.Resource) *kinds.Version {
	if res.Custom { // even if it is not served: callers pass hub objects
		return res.Hub
	}
	for _, v := range res.Versions {
		if v.GVK == res.Hub.GVK {
			return v
		}
	}
	return res.Versions[0]
}

// WritePath is the path that the same request would have over HTTP; it stands in the request row.
func WritePath(res *kinds.Resource, w *kinds.Write) string {
	path := "/api/" + hubVersion(res).GVK.Version
	if res.Group != "" {
		path = "/apis/" + res.Group + "/" + hubVersion(res).GVK.Version
	}
	if res.Namespaced && w.Namespace != "" {
		path += "/namespaces/" + w.Namespace
	}
	path += "/" + res.Name
	if w.Name != "" {
		path += "/" + w.Name
	}
	if w.Subresource != "" {
		path += "/" + w.Subresource
	}
	return path
}

// Create implements kinds.Client. The object belongs to the pipeline afterwards.
func (c client) Create(ctx context.Context, w kinds.Write) (runtime.Object, error) {
	o, err := c.op(ctx, "create", &w)
	if err != nil {
		return nil, err
	}
	o.options = &metav1.CreateOptions{
		TypeMeta: optionsKind("CreateOptions"), DryRun: o.dryRuns(), FieldManager: o.manager,
	}
	if w.Subresource != "" && o.sub.Create != nil {
		return o.createSub(o.sub.Create, w.Object)
	}
	if o.Resource.Create != nil {
		return o.createSub(o.Resource.Create, w.Object)
	}
	res, err := o.createFromPost(w.Object)
	return res.obj, err
}

// createSub is a create whose object is not stored as such.
func (o *op) createSub(create kinds.CreateFunc, in runtime.Object) (runtime.Object, error) {
	defer o.endWrite(&row{})
	if err := o.mutatingAdmission(opCreate, in, nil); err != nil {
		return nil, err
	}
	if err := o.validatingAdmission(opCreate, in, nil); err != nil {
		return nil, err
	}
	return create(&o.Context, in)
}

// Update implements kinds.Client.
func (c client) Update(ctx context.Context, w kinds.Write) (runtime.Object, error) {
	if w.Apply {
		return c.apply(ctx, &w)
	}
	o, err := c.updateOp(ctx, &w)
	if err != nil {
		return nil, err
	}
	obj := w.Object.DeepCopyObject()
	o.defaults(obj)
	res, _, err := o.update(replacement{op: o, obj: obj})
	return res.obj, err
}

// Mutate implements kinds.Client.
func (c client) Mutate(ctx context.Context, w kinds.Write) (runtime.Object, error) {
	o, err := c.updateOp(ctx, &w)
	if err != nil {
		return nil, err
	}
	res, _, err := o.update(mutation{o, w.Mutate})
	return res.obj, err
}

// mutation is a function that edits a copy of the current object.
type mutation struct {
	*op
	edit func(runtime.Object) error
}

// Desired implements change.
func (m mutation) Desired(current *row) (runtime.Object, error) {
	if current == nil {
		return nil, m.notFound()
	}
	obj := current.obj.DeepCopyObject()
	if err := m.edit(obj); err != nil {
		return nil, err
	}
	m.defaults(obj)
	m.fields().Update(current.complete(), obj)
	return obj, nil
}

func (c client) updateOp(ctx context.Context, w *kinds.Write) (*op, error) {
	verb := "update"
	if w.Patch {
		verb = "patch"
	}
	o, err := c.op(ctx, verb, w)
	if err != nil {
		return nil, err
	}
	o.options = &metav1.UpdateOptions{
		TypeMeta: optionsKind("UpdateOptions"), DryRun: o.dryRuns(), FieldManager: o.manager,
	}
	return o, nil
}

// apply is server-side apply to what exists.
func (c client) apply(ctx context.Context, w *kinds.Write) (runtime.Object, error) {
	config, ok := w.Object.(*unstructured.Unstructured)
	if !ok {
		return nil, fmt.Errorf("apply %s %q: the configuration is a %T", w.Resource, w.Name, w.Object)
	}
	o, err := c.op(ctx, "patch", w)
	if err != nil {
		return nil, err
	}
	force := true
	o.options = &metav1.PatchOptions{
		TypeMeta: optionsKind("PatchOptions"), DryRun: o.dryRuns(), FieldManager: o.manager, Force: &force,
	}
	res, _, err := o.update(applyPatch{op: o, config: config, force: force, mustExist: true})
	return res.obj, err
}

// Delete implements kinds.Client. It gives the object as it was, or as it is now when something still holds it.
func (c client) Delete(ctx context.Context, w kinds.Write) (runtime.Object, error) {
	o, err := c.op(ctx, "delete", &w)
	if err != nil {
		return nil, err
	}
	options := &metav1.DeleteOptions{
		TypeMeta: optionsKind("DeleteOptions"), DryRun: o.dryRuns(), GracePeriodSeconds: w.GracePeriodSeconds,
	}
	if w.UID != "" || w.ResourceVersion != "" {
		options.Preconditions = &metav1.Preconditions{}
		if w.UID != "" {
			uid := types.UID(w.UID)
			options.Preconditions.UID = &uid
		}
		if w.ResourceVersion != "" {
			options.Preconditions.ResourceVersion = &w.ResourceVersion
		}
	}
	if w.Propagation != "" {
		policy := metav1.DeletionPropagation(w.Propagation)
		options.PropagationPolicy = &policy
	}
	o.options = options
	res, err := o.delete(options)
	return res.obj, err
}
