package rest

import (
	"cmp"
	"context"
	"net/http"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"kuberow/api/kinds"
	"kuberow/api/rest/internal/causes"
	"kuberow/api/rest/internal/fields"
	"kuberow/api/rest/internal/render"
	"kuberow/api/traffic"
)

// op is one request on its way through the stages. The embedded Context is
// what strategies and admission see of it.
type op struct {
	kinds.Context
	rest      *REST
	sub       *kinds.Subresource              // nil for the object itself
	strategy  *kinds.Strategy[runtime.Object] // of the object or of the subresource
	unmanaged bool                            // the change belongs to no field manager
	patient   bool                            // nobody waits for it: a controller's
	admitted  bool                            // as a part of the request that this belongs to: webhooks and policies are not asked again
	manager   string                          // field manager of the request
	path      string                          // for the request row
	line      commandLine                     // likewise
	options   runtime.Object                  // for admission, as the two below
	asked     string                          // the name that the request had, also when a webhook changed it
	proposal  *Proposal                       // the SQL write that this carries out, until it has written; usually nil
	scales    *scaleChange                    // what a change of the scale subresource is; nil: it can be read off the objects
	generated bool                            // the new object's name was drawn from generateName
	tried     causes.Write                    // the objects as far as they are known, in case the write is refused
}

// who is the sender of a request.
type who struct {
	user  user.Info
	agent string
	path  string
	line  commandLine
	warn  func(string)
	since int64 // as kinds.Context has it; 0 is now
}

type sinceKey struct{}

// Since marks a request with the store's revision before anybody decided about it.
func Since(ctx context.Context, revision int64) context.Context {
	return context.WithValue(ctx, sinceKey{}, revision)
}

// newOp starts an op. The parent's subresource may be "".
func (r *REST) newOp(ctx context.Context, w who, verb string, res *kinds.Resource, version *kinds.Version, sub *kinds.Subresource, namespace, name string) *op {
	o := &op{
		rest: r, sub: sub, strategy: res.Strategy, path: w.path, line: w.line,
		Context: kinds.Context{
			Ctx: ctx, User: w.user, Agent: w.agent, Verb: verb, Resource: res, Version: version,
			Invocation: w.line.invocation(),
			Namespace:  namespace, Name: name, Now: r.Clock().Truncate(time.Second),
			Reader: r.Reader(), Client: client{rest: r, part: &w.line, of: res}, Cluster: r.Cluster, Random: r.Random, UID: r.UID, Warn: w.warn,
			Since: cmp.Or(w.since, r.Store.Revision()),
		},
	}
	if sub != nil {
		o.Subresource = sub.Name
		if sub.Strategy != nil {
			o.strategy = sub.Strategy
		}
	}
	if o.strategy == nil {
		o.strategy = &kinds.Strategy[runtime.Object]{}
	}
	if o.Warn == nil {
		o.Warn = func(string) {}
	}
	return o
}

func (o *op) fields() fields.Tracker {
	return fields.Tracker{
		Context: &o.Context, Managers: o.rest.fields, Sub: o.sub, Strategy: o.strategy, Working: o.working(),
		Manager: o.manager, Unmanaged: o.unmanaged,
	}
}

func (o *op) encoder() render.Encoder { return o.rest.renderer.Encoder(o.Resource, o.Version) }

// groupResource names the resource in errors.
func (o *op) groupResource() schema.GroupResource { return o.Resource.GroupResource() }

// key is the etcd key of the object that the op is about.
func (o *op) key() string { return o.Resource.Key(o.Namespace, o.Name) }

// notFound is the 404 for the op's object.
func (o *op) notFound() error { return apierrors.NewNotFound(o.groupResource(), o.Name) }

// authorize asks whether the op's user may do verb with the op's object: for
// what a request turns out to be later on (an update that creates).
func (o *op) authorize(verb string) error {
	a := authorizer.AttributesRecord{
		User: o.User, Verb: verb, Namespace: o.Namespace, APIGroup: o.Resource.Group, Resource: o.Resource.Name,
		Subresource: o.Subresource, Name: o.Name, ResourceRequest: true, Path: o.path,
	}
	if o.Version != nil {
		a.APIVersion = o.Version.GVK.Version
	}
	return o.rest.authorize(o.Ctx, a)
}

func (r *REST) authorize(ctx context.Context, a authorizer.AttributesRecord) error {
	decision, reason, err := r.Authorizer.Authorize(ctx, a)
	traffic.From(ctx).Checked(a, decision == authorizer.DecisionAllow)
	if decision == authorizer.DecisionAllow {
		return nil
	}
	if err != nil {
		return apierrors.NewInternalError(err)
	}
	return kinds.Forbidden(a, reason)
}

// methodNotAllowed is the 405 of a verb that the resource does not have.
func methodNotAllowed(verb string) error {
	return apierrors.NewGenericServerResponse(http.StatusMethodNotAllowed, verb, schema.GroupResource{}, "", "", 0, false)
}

// noSuchResource is the 404 of a resource that is not served.
func noSuchResource(verb string) error {
	return apierrors.NewGenericServerResponse(http.StatusNotFound, verb, schema.GroupResource{}, "", "", 0, false)
}
