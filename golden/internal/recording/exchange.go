package recording

import (
	"net/http"
	"net/url"
	"strings"
	"time"

	"kuberow/internal/base/lazyregexp"
)

// An Exchange is a request and its response.
type Exchange struct {
	Method, Path   string
	Query          url.Values
	Header         http.Header
	Sent, Answered any // decoded JSON, a string for a request of another type, or nil
	Status         int // 0 if the client left first
	Warnings       []string
	Began, Ended   time.Time // a stream counts as ended once it is open
	Background     bool
	Input          *Input   // of exec or attach; nil if it cannot be read
	Mutated        []string // the dotted paths that admission changed, if the server reports them

	target
	mayWait    bool      // it watches a resource of which its command addresses an object
	awaited    time.Time // of a write: when its command next read the object; zero if it never did
	afterWatch bool      // its command had started a watch, so events may have prompted it
}

type object = map[string]any

// A target is what a path refers to. It is zero for a path outside the resource API.
type target struct{ group, namespace, resource, name, subresource string }

var (
	resourcePath = lazyregexp.New(
		`/(?:api|apis/([^/]+))/[^/]+/(?:watch/)?(?:namespaces/([^/]+)/)?([^/]+)(?:/([^/]+))?(?:/(.*))?$`)
	discoveryPath = lazyregexp.New(`^/(api(/[^/]+)?|apis(/[^/]+){0,2}|openapi/.*|version)/?$`)
)

func parsePath(path string) target {
	m := resourcePath().FindStringSubmatch(path)
	if m == nil {
		return target{}
	}
	return target{group: m[1], namespace: m[2], resource: m[3], name: m[4], subresource: m[5]}
}

// IsDiscovery reports whether a path describes the server. Clients cache such responses, so they are not compared.
func IsDiscovery(path string) bool { return discoveryPath().MatchString(path) }

func (t target) isSecret() bool { return t.group == "" && t.resource == "secrets" }

func (t target) collection() target {
	return target{group: t.group, namespace: t.namespace, resource: t.resource}
}

// object returns the object that a request is about, even if only its body or a field selector names that.
func (e *Exchange) object() target {
	t := e.collection()
	selected, byName := strings.CutPrefix(e.Query.Get("fieldSelector"), "metadata.name=")
	switch {
	case e.name != "":
		t.name = e.name
	case byName:
		t.name = selected
	case e.Method == http.MethodPost && e.succeeded():
		t.name = stringAt(e.Answered, "metadata", "name")
	case e.Method == http.MethodPost:
		t.name = stringAt(e.Sent, "metadata", "name")
	}
	return t
}

func (e *Exchange) isWrite() bool   { return isWrite(e.Method, e.Path, e.Header.Get("Upgrade") != "") }
func (e *Exchange) isReview() bool  { return e.Method == http.MethodPost && !e.isWrite() }
func (e *Exchange) succeeded() bool { return e.Status > 0 && e.Status < http.StatusBadRequest }
func (e *Exchange) isStale() bool {
	return e.Status == http.StatusConflict || e.Status == http.StatusNotFound
}

// isWatch includes the list with which client-go may or may not start a watch, depending on its version.
func (e *Exchange) isWatch() bool {
	watch := strings.ToLower(e.Query.Get("watch"))
	startsWatch := e.Query.Get("resourceVersion") == "0" && e.Query.Get("limit") == "500"
	return watch == "true" || watch == "1" || startsWatch
}

func valueAt(v any, path ...string) any {
	for _, key := range path {
		o, _ := v.(object)
		v = o[key]
	}
	return v
}

func stringAt(v any, path ...string) string {
	text, _ := valueAt(v, path...).(string)
	return text
}

func listAt(v any, path ...string) []any {
	list, _ := valueAt(v, path...).([]any)
	return list
}

// walk visits v and everything in it. An item of a list has the list's key.
func walk(key string, v any, visit func(key string, v any)) {
	visit(key, v)
	switch v := v.(type) {
	case object:
		for key, field := range v {
			walk(key, field, visit)
		}
	case []any:
		for _, item := range v {
			walk(key, item, visit)
		}
	}
}
