package refusals

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const maxMessage = 2000 // bytes

// HoldsCredentials reports whether the requests for a resource can contain passwords or tokens.
func HoldsCredentials(resource, subresource string) bool {
	return resource == "secrets" || resource == "tokenreviews" || subresource == "token"
}

// Message returns the text that may be stored and printed for a refusal of the write.
func (w *Write) Message(status *metav1.Status) string {
	details := cmp.Or(status.Details, &metav1.StatusDetails{})
	text := WithoutObject(status)
	if w.Confidential {
		text = withoutValues(status, details.Causes)
	} else if strings.HasSuffix(w.Name, AnyName) && details.Name != "" { // each attempt draws another name
		text = strings.ReplaceAll(text, strconv.Quote(details.Name), strconv.Quote(w.Name))
	}
	return clip(text, maxMessage)
}

// withoutValues has only the reason and the paths of the fields. A webhook or a policy can put anything into the rest.
func withoutValues(status *metav1.Status, causes []metav1.StatusCause) string {
	var fields []string
	for _, cause := range causes {
		if cause.Field != "" && !slices.Contains(fields, cause.Field) {
			fields = append(fields, cause.Field)
		}
	}
	text := cmp.Or(string(status.Reason), http.StatusText(int(status.Code)))
	if len(fields) > 0 {
		text += ": " + strings.Join(fields, ", ")
	}
	return text + " (the message is not kept, because it could quote a secret)"
}

// WithoutObject returns a status's message. For a patch whose result could not be decoded, it leaves out that result,
// which the API quotes before the reason.
func WithoutObject(status *metav1.Status) string {
	for _, cause := range cmp.Or(status.Details, &metav1.StatusDetails{}).Causes {
		rest := strings.TrimPrefix(cause.Message, "Invalid value: ")
		if object, err := strconv.QuotedPrefix(rest); err == nil && cause.Field == "patch" {
			return strings.TrimPrefix(rest, object+": ")
		}
	}
	return status.Message
}
