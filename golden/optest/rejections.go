package optest

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"

	"kuberow/api/traffic"
)

// An upgrade has no expected end state, so an operator that cannot update the old release's objects would look
// harmless. Its rejected writes show that it is stuck.

// A rejectionKind identifies a rejection in another run, in which names and values may differ.
type rejectionKind struct {
	verb, resource string
	code           int
	fields         string // that the server objected to
}

type rejection struct {
	rejectionKind
	object, message string
}

// rejections follows the operator's writes that the server has rejected.
type rejections struct {
	unresolved []rejection
	ever       map[rejectionKind]bool
}

// add takes the response to any write but a dry run. A rejection is resolved when the same verb succeeds on its object,
// or another verb changes that.
func (all *rejections) add(c *traffic.Request, object string, response *traffic.Buffer) {
	superseded := func(old rejection) bool { return old.object == object && (old.verb == c.Verb || c.Revision > 0) }
	all.unresolved = slices.DeleteFunc(all.unresolved, superseded)
	if response.Code() < http.StatusBadRequest {
		return
	}
	status := statusOf(response)
	if isRoutine(status) {
		return
	}
	kind := rejectionKind{verb: c.Verb, resource: c.Resource, code: response.Code(), fields: invalidFields(status)}
	all.unresolved = append(all.unresolved, rejection{kind, object, status.Message})
	all.ever[kind] = true
}

func statusOf(response *traffic.Buffer) metav1.Status {
	var status metav1.Status
	_, _, _ = scheme.Codecs.UniversalDeserializer().Decode(response.Bytes(), nil, &status) // the code is enough
	status.Code = int32(response.Code())
	status.Message = cmp.Or(status.Message, http.StatusText(response.Code()))
	return status
}

// isRoutine reports whether a correct operator may take an error to mean that there is nothing to do for now.
func isRoutine(status metav1.Status) bool {
	err := &apierrors.StatusError{ErrStatus: status}
	switch status.Code {
	case http.StatusNotFound, http.StatusTooManyRequests:
		return true
	case http.StatusConflict:
		return !apierrors.HasStatusCause(err, metav1.CauseTypeFieldManagerConflict)
	}
	return apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause)
}

func invalidFields(status metav1.Status) string {
	if status.Details == nil {
		return ""
	}
	fields := map[string]bool{}
	for _, cause := range status.Details.Causes {
		fields[cause.Field] = true
	}
	return strings.Join(slices.Sorted(maps.Keys(fields)), " ")
}

// stuckWrites describes the unresolved rejections of a kind that no clean run has had.
func (r *run) stuckWrites() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var stuck []difference
	for _, w := range r.rejections.unresolved {
		if !r.reference.rejections[w.rejectionKind] && !r.ignored(w.verb+" "+w.resource) {
			text := fmt.Sprintf("the %s is rejected: %s", w.verb, abridge(w.message))
			stuck = append(stuck, difference{Object: w.object, Text: text})
		}
	}
	return slices.Sorted(slices.Values(r.relevant(stuck)))
}

// abridge keeps both ends of a message, because a validation error has the value between the field and the reason.
func abridge(message string) string {
	const kept = 150
	runes := []rune(message)
	if len(runes) <= 2*kept {
		return message
	}
	return string(runes[:kept]) + " ... " + string(runes[len(runes)-kept:])
}
