package recording

import (
	"net/http"
	"slices"
	"strings"

	"kuberow/golden/internal/endstate"
	"kuberow/golden/internal/varying"
)

// How many writes a controller needs for an object depends on timing. So a file has the object that they leave:
//
//	= /api/v1/namespaces/default/configmaps/site
//	    data:
//	      size: "10"
//
// That is the response to the last write, which the user's own server provides too. A status subresource has an entry
// of its own. In this package, an object is a request with a method of its own.

const (
	objectMark   = "="
	objectMethod = "OBJECT"
	objectStatus = "200 OK"
)

func (r *request) isObject() bool { return strings.HasPrefix(r.head.text, objectMethod+" ") }

// isStored reports whether a write has succeeded, and was no dry run.
func (r *request) isStored() bool {
	return r.isWrite() && strings.HasPrefix(r.status, "2") && !strings.Contains(r.head.text, "dryRun=")
}

// leavesObject reports whether a controller's request is answered with the object that it has stored.
func (r *request) leavesObject() bool {
	method, _, _ := strings.Cut(r.head.text, " ")
	t := r.target()
	return r.background && r.isStored() && t.resource != "" && (t.subresource == "" || t.subresource == "status") &&
		slices.Contains([]string{http.MethodPost, http.MethodPut, http.MethodPatch}, method) &&
		!hasKey(r.sent, headerKey("Accept"))
}

// hasControllersRequests reports whether a file has them in place of objects, as earlier formats do.
func (f *File) hasControllersRequests() bool {
	has := func(test func(*request) bool) bool {
		return slices.ContainsFunc(f.Steps, func(s *Step) bool { return slices.ContainsFunc(s.requests, test) })
	}
	return has((*request).leavesObject) && !has((*request).isObject)
}

// leftObjects replaces the writes that leave an object. It omits an object that is the same as in an earlier step,
// because a controller may miss the changes in between, and then writes nothing. latest has those contents.
func (m *masker) leftObjects(requests []*request, latest map[string]string) (objects, others []*request) {
	seen := map[target]bool{}
	for _, r := range slices.Backward(requests) {
		e := r.exchange
		if !r.leavesObject() || stringAt(e.Answered, "metadata", "name") == "" {
			others = append(others, r)
			continue
		}
		part := e.object()
		part.subresource = e.subresource
		if seen[part] {
			continue
		}
		seen[part] = true
		left := m.leftObject(r)
		identity := left.head.raw + stringAt(e.Answered, "metadata", "uid")
		if content := left.content(); latest[identity] != content {
			latest[identity] = content
			objects = append(objects, left)
		}
	}
	slices.Reverse(objects)
	slices.Reverse(others)
	return objects, others
}

func (m *masker) leftObject(last *request) *request {
	e := last.exchange
	stored, _ := e.Answered.(object)
	kept := endstate.Comparable(e.resource, stored)
	isOfStatus := func(entry any) bool { return stringAt(entry, "subresource") == "status" }
	switch {
	case e.subresource != "":
		kept = object{"status": kept["status"]}
	case isBuiltIn(e.group) || slices.ContainsFunc(listAt(stored, "metadata", "managedFields"), isOfStatus):
		delete(kept, "status")
	}
	name := e.object().name
	path := e.Path
	if e.name == "" {
		path = strings.TrimSuffix(path, "/") + "/" + name
	}
	head := line{text: m.name(objectMethod + " " + path), raw: objectMethod + " " + path}
	if varying.IsGeneratedName(name, stringAt(stored, "metadata", "generateName")) {
		head.text = numberedSuffix().ReplaceAllString(head.text, "<suffix>") // the order of creation is not compared
	}
	left := &request{head: head, status: objectStatus, background: true, exchange: e, body: last.body}
	if len(kept) > 0 {
		left.sent = m.fields(kept)
	}
	for i, l := range left.sent {
		left.sent[i].settings = m.settings(l)
	}
	return left
}

// routes returns those by which a rule can name a request. For an object, they are those of its writes.
func routes(route string) []string {
	path, isObject := strings.CutPrefix(route, objectMethod+" ")
	if !isObject {
		return []string{route}
	}
	collection := path[:strings.LastIndex(path, "/")]
	return []string{http.MethodPut + " " + path, http.MethodPatch + " " + path, http.MethodPost + " " + collection}
}

// headLine returns a request's first line in a file.
func (r *request) headLine() string {
	head := r.head
	if path, isObject := strings.CutPrefix(head.text, objectMethod+" "); isObject {
		head.text = path
		return head.marked(objectMark)
	}
	return head.marked(">")
}

// outcomes are the words for a recorded request that is missing, and for a new one.
func (r *request) outcomes() (missing, unexpected string) {
	if r.isObject() {
		return " was recorded but not written", " was written but not recorded"
	}
	return " was recorded but not sent", " was sent but not recorded"
}
