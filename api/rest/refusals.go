package rest

// A refused write is described only after it has failed, so that a successful one pays nothing for the record.

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"path"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/request"

	"kuberow/api/kinds"
	"kuberow/api/refusals"
	"kuberow/api/wire"
	"kuberow/sqlstore"
)

// Refused describes an HTTP request that failed, in the pipeline or before it. It returns nil for a dry run.
func (r *REST) Refused(req *http.Request, info *request.RequestInfo, receipt *Receipt) *refusals.Write {
	o := receipt.op
	if req.URL.Query().Has("dryRun") || o == nil && deletesAsDryRun(req) {
		return nil
	}
	if o == nil {
		gr := schema.GroupResource{Group: info.APIGroup, Resource: info.Resource}
		res := cmp.Or(r.Registry.Get(gr), &kinds.Resource{Group: gr.Group, Name: gr.Resource, Namespaced: true})
		o = r.newOp(req.Context(), r.sender(req), info.Verb, res, nil, nil, info.Namespace, info.Name)
		o.Subresource = info.Subresource
	}
	return o.refused()
}

// maxDeleteOptions is more bytes than any client's DeleteOptions have.
const maxDeleteOptions = 4096

// deletesAsDryRun reads the options of a deletion that did not reach the pipeline. kubectl sends them in the body.
func deletesAsDryRun(req *http.Request) bool {
	if req.Method != http.MethodDelete || req.ContentLength <= 0 || req.ContentLength > maxDeleteOptions {
		return false
	}
	body, readErr := io.ReadAll(req.Body)
	mediaType, err := wire.InputType(req)
	if readErr != nil || err != nil {
		return false
	}
	options, err := decodeDeleteOptions(body, mediaType)
	return err == nil && len(options.DryRun) > 0
}

// refused describes an op that has failed. It returns nil for a dry run.
func (o *op) refused() *refusals.Write {
	if o.DryRun {
		return nil
	}
	name := o.Name
	owner := ""
	if m, err := meta.Accessor(o.tried.New); err == nil && o.Verb == "create" && o.Subresource == "" {
		if name = m.GetName(); name == "" || o.generated {
			name = m.GetGenerateName() + refusals.AnyName
		}
		owner = string(cmp.Or(metav1.GetControllerOfNoCopy(m), &metav1.OwnerReference{}).UID)
	}
	w := RefusedWrite(o.Resource, o.Subresource, o.Namespace, name)
	w.Request = o.request()
	w.After = o.rest.Store.Revision()
	w.Owner = owner
	if client, ok := o.outsideClient(); ok && (o.tried.Old != nil || o.tried.New != nil) {
		tried := o.tried
		tried.Kind = o.Resource.Kind
		tried.Verb = o.Verb
		tried.Subresource = o.Subresource
		w.Request.Cause = o.rest.causes.Infer(context.WithoutCancel(o.Ctx), client, tried) // the request has ended
	}
	return w
}

// RefusedWrite returns the part of a refusal that names its object. The name is empty if it is unknown.
func RefusedWrite(res *kinds.Resource, subresource, namespace, name string) *refusals.Write {
	w := &refusals.Write{
		Group: res.Group, Resource: path.Join(res.Name, subresource), Name: cmp.Or(name, refusals.AnyName),
		Confidential: refusals.HoldsCredentials(res.Name, subresource),
	}
	if res.Namespaced {
		w.Namespace = namespace
	}
	if res.Prefix != "" {
		w.Key = res.Key(namespace, w.Name)
	}
	return w
}

// recordingClient is the client of the controllers. What kinds and plugins write on the way is part of another request.
type recordingClient struct{ rest *REST }

type clientMethod func(client, context.Context, kinds.Write) (runtime.Object, error)

func (c recordingClient) write(ctx context.Context, w kinds.Write, method clientMethod) (runtime.Object, error) {
	var o *op
	obj, err := method(client{rest: c.rest, begun: &o}, ctx, w)
	var known apierrors.APIStatus
	// Any other error comes from the caller's own Mutate, which may have found nothing to do.
	if o != nil && err != nil && (errors.As(err, &known) || sqlstore.CodeOf(err) != "") {
		if refused := o.refused(); refused != nil {
			c.rest.Refusals.Add(refused, new(StatusOf(err)))
		}
	}
	return obj, err
}

// Create implements kinds.Client.
func (c recordingClient) Create(ctx context.Context, w kinds.Write) (runtime.Object, error) {
	return c.write(ctx, w, client.Create)
}

// Update implements kinds.Client.
func (c recordingClient) Update(ctx context.Context, w kinds.Write) (runtime.Object, error) {
	return c.write(ctx, w, client.Update)
}

// Mutate implements kinds.Client.
func (c recordingClient) Mutate(ctx context.Context, w kinds.Write) (runtime.Object, error) {
	return c.write(ctx, w, client.Mutate)
}

// Delete implements kinds.Client.
func (c recordingClient) Delete(ctx context.Context, w kinds.Write) (runtime.Object, error) {
	return c.write(ctx, w, client.Delete)
}
