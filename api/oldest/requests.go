package oldest

import (
	"context"
	"net/http"
	"path"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/warning"

	"kuberow/api/admission"
	"kuberow/api/traffic"
)

// A request is what Intercept passes on to the admission plugin.
type request struct {
	resource    string  // with its subresource
	floor       Version // the oldest version that serves it; what that version has needs no further finding
	contentType string
	strict      bool // a server refuses the fields that it does not know
	body        *bodyCopy
}

type requestKey struct{}

// Intercept returns an interceptor that checks each request's resource, and then calls inner, which may be nil.
func (c *Checker) Intercept(inner traffic.Interceptor) traffic.Interceptor {
	return func(r *traffic.Request, w http.ResponseWriter, req *http.Request, next http.Handler) {
		if r.Resource != "" && !isNodeComponent(r.User) {
			req = c.begin(r, req)
		}
		if inner == nil {
			next.ServeHTTP(w, req)
		} else {
			inner(r, w, req, next)
		}
	}
}

// isNodeComponent recognizes the programs of real nodes, whose version follows the server's.
func isNodeComponent(user string) bool {
	return strings.HasPrefix(user, "system:node:") || user == "system:serviceaccount:kube-system:kube-proxy"
}

// begin checks the resource, and returns a request that keeps a copy of its body.
func (c *Checker) begin(r *traffic.Request, req *http.Request) *http.Request {
	ctx := req.Context()
	resource := c.facts.resources[path.Join(r.Group, r.Version, r.Resource)]
	if resource.enabled > c.oldest {
		f := Finding{
			Object: r.Verb + " " + r.Resource,
			Text:   "this resource of " + path.Join(r.Group, r.Version) + " " + resource.explain(c.oldest),
		}
		c.found(f, func(text string) { warning.AddWarning(ctx, "", text) })
	}
	if !r.Writes() || req.Body == nil {
		return req
	}
	sent := &request{
		resource: r.Resource, floor: max(c.oldest, resource.enabled),
		contentType: req.Header.Get("Content-Type"), body: &bodyCopy{ReadCloser: req.Body},
		strict: req.URL.Query().Get("fieldValidation") == metav1.FieldValidationStrict,
	}
	req = req.WithContext(context.WithValue(ctx, requestKey{}, sent))
	req.Body = sent.body
	return req
}

// Plugin checks the objects that clients write. It must follow the plugins that can reject a request.
func (c *Checker) Plugin() admission.Plugin {
	return admission.Plugin{Name: "OldestVersion", Validate: func(a *admission.Attributes) error {
		sent := requestOf(a)
		if sent == nil {
			return nil
		}
		uses, err := c.newUses(a, sent)
		if err != nil {
			uses = []use{{text: "could not be checked: " + firstLine(err.Error())}}
		}
		for _, u := range uses {
			c.found(Finding{Object: objectName(a), Field: u.field, Text: u.text}, a.Warn)
		}
		return nil
	}}
}

// requestOf returns nil unless a write stores a built-in object from a client. A controller's write has no request,
// and one that the server adds while it serves a request has another resource.
func requestOf(a *admission.Attributes) *request {
	writes := a.Operation == "CREATE" || a.Operation == "UPDATE"
	if a.Ctx == nil || !writes || a.Resource.Custom || a.Subresource == "scale" {
		return nil
	}
	sent, _ := a.Ctx.Value(requestKey{}).(*request)
	if sent == nil || sent.resource != path.Join(a.Resource.Name, a.Subresource) {
		return nil
	}
	return sent
}

// A use is a place in an object that needs a newer version.
type use struct{ field, text string }

// newUses returns the uses that a write adds to the stored object. Those that the object has already came from the
// server, or have been reported, and a client that reads, modifies and writes an object sends them back.
func (c *Checker) newUses(a *admission.Attributes, sent *request) ([]use, error) {
	bodyType := reflect.TypeOf(a.Object)
	if bodyType == reflect.TypeOf(a.Resource.Hub.New()) { // otherwise a subresource has its own kind
		bodyType = reflect.TypeOf(a.Version.New())
	}
	documents, err := sent.decode(bodyType)
	if err != nil {
		return nil, err
	}
	uses, err := c.usesIn(a, sent, a.Object, bodyType, documents)
	if err != nil || len(uses) == 0 || a.Old == nil {
		return uses, err
	}
	old, err := runtime.DefaultUnstructuredConverter.ToUnstructured(a.Old)
	if err != nil {
		return nil, err
	}
	oldUses, err := c.usesIn(a, sent, a.Old, reflect.TypeOf(a.Old), []map[string]any{old})
	known := map[use]bool{}
	for _, u := range oldUses {
		known[use{withoutItems(u.field), u.text}] = true
	}
	return slices.DeleteFunc(uses, func(u use) bool { return known[use{withoutItems(u.field), u.text}] }), err
}

// usesIn finds fields in documents, which have the type t, and CEL features in obj. An expression can only be
// compiled as part of the whole object, and never comes from the server.
func (c *Checker) usesIn(
	a *admission.Attributes, sent *request, obj runtime.Object, t reflect.Type, documents []map[string]any,
) ([]use, error) {
	w := walker{Checker: c, resource: a.Resource.Name, strict: sent.strict}
	for _, document := range documents {
		if a.Subresource == "status" { // the server ignores the rest
			document = map[string]any{"status": document["status"]}
		} else {
			delete(document, "status")
		}
		w.walk(t, document, "", sent.floor)
	}
	if a.Subresource != "" {
		return w.uses, nil
	}
	inCEL, err := celUses(obj, sent.floor)
	return append(w.uses, inCEL...), err
}

// objectName leaves out the random part of a generated name.
func objectName(a *admission.Attributes) string {
	name := a.Name
	if m, err := meta.Accessor(a.Object); err == nil && m.GetGenerateName() != "" {
		name = m.GetGenerateName() + "*"
	}
	if !a.Resource.Namespaced {
		return path.Join(a.Resource.Name, name)
	}
	return path.Join(a.Resource.Name, a.Namespace, name)
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}
