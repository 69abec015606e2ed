package recording

import (
	"net/http"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// NamespaceHeader is the line that lets a command delete the objects in a Namespace that it has just deleted. Without
// it, replay empties the Namespace first, and files of earlier releases have recorded the result.
const NamespaceHeader = "# namespace-deletion: delayed"

var namespaceDeletion = lazyregexp.New(`^DELETE .*/api/v1/namespaces/[^/]+$`)

// DeletesNamespace takes a request's method and path.
func DeletesNamespace(route string) bool { return namespaceDeletion().MatchString(route) }

func (s *Step) deletesNamespace() bool {
	return slices.ContainsFunc(s.requests, func(r *request) bool { return DeletesNamespace(r.route()) })
}

// MayDeleteNamespace reports whether a step could still pass after its command has deleted a Namespace.
func (f *File) MayDeleteNamespace(s *Step) bool {
	ignoresDeletion := func(r rule) bool {
		return r.kind == "request" && (strings.Contains(r.route.String(), "namespaces") ||
			r.route.MatchString("DELETE /api/v1/namespaces/NAME"))
	}
	return s.Setup || s.deletesNamespace() || slices.ContainsFunc(f.rulesOf(s), ignoresDeletion)
}

// HasEmptiedNamespace reports whether a command is recorded to delete a Namespace, and then to miss an object in it.
func (f *File) HasEmptiedNamespace() bool {
	missesObject := func(r *request) bool {
		return r.method() == http.MethodDelete && !DeletesNamespace(r.route()) && strings.Contains(r.status, "404")
	}
	return slices.ContainsFunc(f.Steps, func(s *Step) bool {
		return s.deletesNamespace() && slices.ContainsFunc(s.requests, missesObject)
	})
}
