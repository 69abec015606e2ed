package rest

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/warning"
	clientscheme "k8s.io/client-go/kubernetes/scheme"

	"kuberow/api/kinds"
	"kuberow/api/rest/internal/render"
	"kuberow/api/wire"
)

// call is an op that came over HTTP.
type call struct {
	*op
	w    http.ResponseWriter
	req  *http.Request
	out  wire.Output
	info *request.RequestInfo

	unsafeDelete bool // the request set ignoreStoreReadErrorWithClusterBreakingPotential
}

func (c *call) response() *render.Response {
	return &render.Response{Encoder: c.encoder(), Ctx: c.Ctx, W: c.w, Req: c.req, Out: c.out, Sub: c.sub}
}

const (
	maxBody        = 3 << 20          // bytes of a request's body
	requestTimeout = 34 * time.Second // of everything but watches and streams; Real Kubernetes does the same
)

// ServeHTTP serves a request for a resource. Authentication and authorization
// are behind it; the context carries user and RequestInfo. Every error ends
// here as a Status.
func (r *REST) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	if err := r.serve(w, req); err != nil {
		if started, ok := w.(interface{ Started() bool }); ok && started.Started() {
			r.Logger.Warn("response aborted", "path", req.URL.Path, "error", err)
			panic(http.ErrAbortHandler) // a cut connection is the only way left to say that it failed
		}
		wire.WriteStatus(w, req, StatusOf(err))
	}
}

func (r *REST) serve(w http.ResponseWriter, req *http.Request) error {
	info, ok := request.RequestInfoFrom(req.Context())
	if !ok || !info.IsResourceRequest {
		return noSuchResource(req.Method)
	}
	res, version, sub, err := r.find(info)
	if err == nil {
		err = allowed(res, sub, info, req)
	}
	if version != nil && version.Deprecated != "" && (err == nil || res.Custom) {
		warning.AddWarning(req.Context(), "", version.Deprecated)
		audit.AddAuditAnnotation(req.Context(), "k8s.io/deprecated", "true")
	}
	if err != nil {
		return err
	}
	if sub != nil && sub.Connect {
		return r.connect(w, req, info, res, version, sub)
	}
	if err := acceptable(info, res.Custom, req); err != nil {
		return err
	}
	c := &call{w: w, req: req, info: info}
	ctx := req.Context()
	if !kinds.Verbs[info.Verb].LongRunning {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, requestTimeout)
		defer cancel()
	}
	c.op = r.newOp(ctx, r.sender(req), info.Verb, res, version, sub, info.Namespace, info.Name)
	c.proposal = ProposalFrom(ctx)
	negotiate := wire.Negotiate
	switch {
	case res.Custom && (sub == nil || sub.Scale == nil):
		negotiate = wire.NegotiateCustom
	case sub != nil && !sub.HasTable():
		negotiate = wire.NegotiateMetadata
	}
	if c.out, err = negotiate(req); err != nil {
		return err
	}
	if info.Verb != "update" { // which reads the body first
		if err := usableName(info); err != nil {
			return err
		}
	}
	if receipt, ok := ctx.Value(receiptKey{}).(*Receipt); ok {
		receipt.op = c.op
	}
	return c.dispatch()
}

// sender reads who asks from the request.
func (r *REST) sender(req *http.Request) who {
	u, _ := request.UserFrom(req.Context())
	name := ""
	if u != nil {
		name = u.GetName()
	}
	since, _ := req.Context().Value(sinceKey{}).(int64)
	return who{
		user: u, since: since, agent: kept(req.UserAgent()), path: req.URL.Path, line: commandLineOf(req, name),
		warn: func(text string) { warning.AddWarning(req.Context(), "", text) },
	}
}

// dispatch calls the file of the verb.
func (c *call) dispatch() error {
	switch {
	case c.sub != nil && c.sub.Scale != nil:
		return c.serveScale()
	case c.info.Verb == "create" && (c.sub != nil || c.Resource.Create != nil):
		return c.serveCreateFunc()
	case c.Resource.Read != nil:
		return c.serveRead()
	}
	switch c.info.Verb {
	case "get":
		return c.serveGet()
	case "list":
		return c.serveList()
	case "watch":
		return c.serveWatch()
	case "create":
		return c.serveCreate()
	case "update", "patch":
		return c.serveChange()
	case "delete":
		return c.serveDelete()
	case "deletecollection":
		return c.serveDeleteCollection()
	}
	return methodNotAllowed(c.info.Verb)
}

// readBody reads the request's body up to the limit.
func (c *call) readBody() ([]byte, error) {
	if c.req.Body == nil {
		return nil, nil
	}
	var body []byte
	var err error
	limited := io.LimitReader(c.req.Body, maxBody+1)
	if n := c.req.ContentLength; n > 0 && n <= maxBody {
		body = make([]byte, n)
		_, err = io.ReadFull(limited, body)
	} else {
		body, err = io.ReadAll(limited)
	}
	if err != nil {
		return nil, fmt.Errorf("read body: %w", err)
	}
	if len(body) > maxBody {
		return nil, apierrors.NewRequestEntityTooLargeError(fmt.Sprintf("limit is %d", maxBody))
	}
	return body, nil
}

func (c *call) inputType() (string, error) { return wire.InputType(c.req) }

// target is what the body of a create or an update should hold.
func (c *call) target() wire.Target {
	t := wire.Target{GVK: c.Version.GVK, New: c.Version.New, Known: c.rest.known}
	if c.Resource.Custom { // what the body says it is, its definition's rules judge
		t.Also, t.Named = func(schema.GroupVersionKind) bool { return true }, true
	}
	return t
}

// known tells whether any resource serves the kind or lists of it, or would in a version that is no longer served.
func (r *REST) known(gvk schema.GroupVersionKind) bool {
	if clientscheme.Scheme.Recognizes(gvk) {
		return true
	}
	gvk.Kind = strings.TrimSuffix(gvk.Kind, "List")
	if gvk.Kind == "" {
		return gvk.GroupVersion() == schema.GroupVersion{Version: "v1"} // a List of anything
	}
	for _, res := range r.Registry.All() {
		for _, v := range res.Versions {
			if v.GVK == gvk {
				return true
			}
		}
	}
	return false
}

// decode reads the body as the version of the URL and converts it to the working version.
func (c *call) decode(body []byte, mediaType, fieldValidation string) (runtime.Object, error) {
	strict := fieldValidation != metav1.FieldValidationIgnore
	obj, errs, err := wire.Decode(body, mediaType, c.target(), strict)
	if err != nil {
		return nil, err
	}
	c.tried.New = obj
	more, err := pruned(c.Version, obj)
	if err != nil {
		gvk := c.Version.GVK
		return nil, wire.Unreadable(err, gvk.Kind, &gvk, body)
	}
	errs = append(errs, more...)
	if len(errs) > 0 && strict {
		if fieldValidation == metav1.FieldValidationStrict {
			gvk := c.Version.GVK
			return nil, wire.Unreadable(runtime.NewStrictDecodingError(errs), gvk.Kind, &gvk, body)
		}
		c.warnStrict(errs)
	}
	if c.Resource.Custom {
		if got, want := obj.GetObjectKind().GroupVersionKind().GroupVersion(), c.Version.GVK.GroupVersion(); got != want {
			return nil, apierrors.NewBadRequest(fmt.Sprintf("the API version in the data (%s) does not match the expected API version (%s)", got, want))
		}
		if err := c.sameType(obj); err != nil {
			return nil, err
		}
	}
	hub, err := c.toWorking(c.Version, obj)
	if err != nil {
		return nil, err
	}
	return hub, c.tellDecoded(hub, c.completeHub)
}

// sameType refuses a custom object that says it is another kind, or in another version, than the URL.
func (c *call) sameType(obj runtime.Object) error {
	got, want := obj.GetObjectKind().GroupVersionKind(), c.Version.GVK
	var errs field.ErrorList
	if got.Kind != want.Kind {
		errs = append(errs, field.Invalid(field.NewPath("kind"), got.Kind, "must be "+want.Kind))
	}
	if got.GroupVersion() != want.GroupVersion() {
		errs = append(errs, field.Invalid(field.NewPath("apiVersion"), got.GroupVersion().String(), "must be "+want.GroupVersion().String()))
	}
	if len(errs) == 0 {
		return nil
	}
	name := c.Name
	if m, err := meta.Accessor(obj); err == nil {
		name = m.GetName()
	}
	return kinds.Invalid(got.GroupKind(), name, errs, false)
}

// warnStrict turns what strict decoding complained about into warnings.
func (o *op) warnStrict(errs []error) {
	for _, err := range errs {
		text := err.Error()
		for _, prefix := range []string{"yaml: unmarshal errors:\n", "error converting YAML to JSON: yaml: unmarshal errors:\n"} {
			text = strings.TrimPrefix(text, prefix)
		}
		for _, line := range strings.Split(text, "\n") {
			o.Warn(strings.TrimSpace(line))
		}
	}
}

// pruned takes out of a custom resource what its schema does not know, and lists it.
func pruned(v *kinds.Version, obj runtime.Object) (unknown []error, err error) {
	if v.Prune == nil {
		return nil, nil
	}
	names, err := v.Prune(obj)
	for _, name := range names {
		unknown = append(unknown, fmt.Errorf("unknown field %q", name))
	}
	return unknown, err
}
