package traffic

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"net/http"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"

	"kuberow/internal/base/yamllimit"
)

// A rule names resources and objects as a kubectl user would, which is not always how the URL does.

// Resource is a resource that the server has.
type Resource struct {
	schema.GroupResource
	Aliases    []string // the kind, the singular and the short names
	Namespaced bool
	Custom     bool
	Aggregated bool                // it is known only from discovery
	Verbs      map[string][]string // by subresource; "" for the resource itself
}

func (r Resource) builtIn() bool { return !r.Custom && !r.Aggregated }

// Catalog describes the resources that the server has at the moment.
type Catalog interface {
	Resource(schema.GroupResource) Resource // with only that name, if the server lacks it
	Resources(context.Context) []Resource   // the aggregated ones first
}

// spellings returns the names by which a rule can select the resource or a subresource, in lower case.
func (r Resource) spellings(subresource string) (all []string) {
	suffix := ""
	if subresource != "" {
		suffix = "/" + subresource
	}
	for _, name := range append([]string{r.Resource}, r.Aliases...) {
		all = append(all, strings.ToLower(name+suffix))
		if r.Group != "" {
			all = append(all, strings.ToLower(name+"."+r.Group+suffix))
		}
	}
	return all
}

// learnNames finds what rules may call the request's resource and object.
func (r *Request) learnNames(req *http.Request) {
	name, subresource, _ := strings.Cut(r.Resource, "/")
	resource := r.monitor.Catalog.Resource(schema.GroupResource{Group: r.Group, Resource: name})
	spellings, _ := json.Marshal(resource.spellings(subresource)) // strings cannot fail
	r.spellings = string(spellings)
	if r.Verb == "create" && r.Name == "" {
		r.creates = PeekName(req)
	}
}

// requiredVerb is the verb under which RBAC knows the request. A WebSocket opens with a GET, but needs create.
func (r *Request) requiredVerb() string {
	isStream := r.Resource == "pods/exec" || r.Resource == "pods/attach" || r.Resource == "pods/portforward"
	if isStream && r.Group == "" && r.Verb == "get" {
		return "create"
	}
	return r.Verb
}

// maxBody is the API server's limit.
const maxBody = 3 << 20

// PeekName returns the name of the object that a request creates, or else its generateName, and leaves the body
// unread for the handler. It returns "" for a body that the handler will reject.
func PeekName(req *http.Request) string {
	if req.Body == nil {
		return ""
	}
	body, _ := io.ReadAll(io.LimitReader(req.Body, maxBody)) // the handler's read repeats an error
	req.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(body), req.Body), req.Body}

	var object metav1.PartialObjectMetadata
	if envelope, isProtobuf := bytes.CutPrefix(body, []byte("k8s\x00")); isProtobuf {
		var wrapped runtime.Unknown
		if wrapped.Unmarshal(envelope) != nil || object.Unmarshal(wrapped.Raw) != nil {
			return ""
		}
	} else if json.Unmarshal(body, &object) != nil && yamllimit.Unmarshal(body, &object) != nil {
		return ""
	}
	return cmp.Or(object.Name, object.GenerateName)
}
