package wire

import (
	"fmt"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"
)

// The media types that are served, in order of preference.
const (
	JSON     = "application/json"
	YAML     = "application/yaml"
	Protobuf = "application/vnd.kubernetes.protobuf"
)

var mediaTypes = []string{JSON, YAML, Protobuf}

// Output is how a client wants its answer.
type Output struct {
	MediaType string                   // JSON, YAML or Protobuf
	As        *schema.GroupVersionKind // Table, PartialObjectMetadata or PartialObjectMetadataList; nil for the object itself
	Pretty    bool
}

// IsTable tells whether rows were asked for instead of objects.
func (o Output) IsTable() bool { return o.As != nil && o.As.Kind == "Table" }

// IsMetadata tells whether only metadata was asked for.
func (o Output) IsMetadata() bool {
	return o.As != nil && (o.As.Kind == "PartialObjectMetadata" || o.As.Kind == "PartialObjectMetadataList")
}

// Negotiate chooses the answer's media type from the Accept header: the first
// clause that can be served.
func Negotiate(req *http.Request) (Output, error) {
	return negotiate(req, func(o Output) bool { return !o.IsTable() || o.MediaType != Protobuf })
}

// NegotiateCustom is Negotiate for custom objects, which have no form in protobuf; their metadata has.
func NegotiateCustom(req *http.Request) (Output, error) {
	return negotiate(req, func(o Output) bool { return o.MediaType != Protobuf || o.IsMetadata() })
}

// NegotiatePlain is Negotiate for what is only served as itself: a Status, discovery.
func NegotiatePlain(req *http.Request) (Output, error) {
	return negotiate(req, func(o Output) bool { return o.As == nil })
}

// NegotiateMetadata is Negotiate for objects that have no Table: reviews, and most parts of objects.
func NegotiateMetadata(req *http.Request) (Output, error) {
	return negotiate(req, func(o Output) bool { return !o.IsTable() })
}

// offered describes mediaTypes to the library, which only checks whether a StreamSerializer is set.
var offered = []runtime.SerializerInfo{
	offer(JSON, &runtime.StreamSerializerInfo{}), offer(YAML, nil), offer(Protobuf, &runtime.StreamSerializerInfo{}),
}

func offer(name string, stream *runtime.StreamSerializerInfo) runtime.SerializerInfo {
	t, sub, _ := strings.Cut(name, "/")
	return runtime.SerializerInfo{MediaType: name, MediaTypeType: t, MediaTypeSubType: sub, StreamSerializer: stream}
}

func negotiate(req *http.Request, served restrictions) (Output, error) {
	chosen, ok := negotiation.NegotiateMediaTypeOptions(req.Header.Get("Accept"), offered, served)
	if !ok {
		return Output{}, NotAcceptable(mediaTypes)
	}
	out := Output{MediaType: chosen.Accepted.MediaType, Pretty: chosen.Pretty || pretty(req)}
	if chosen.Convert != nil && !chosen.Convert.Empty() {
		out.As = chosen.Convert
	}
	return out, nil
}

// NegotiateStream chooses a watch's media type: YAML has no framing.
func NegotiateStream(req *http.Request) (Output, error) {
	out, err := Negotiate(req)
	if err != nil || out.MediaType == YAML {
		return out, NotAcceptable([]string{JSON + ";stream=watch", Protobuf + ";stream=watch"})
	}
	out.Pretty = false
	return out, nil
}

// restrictions implements negotiation.EndpointRestrictions for an endpoint that serves the outputs it accepts.
type restrictions func(Output) bool

func (restrictions) AllowsServerVersion(string) bool  { return false }
func (restrictions) AllowsStreamSchema(s string) bool { return s == "watch" }

func (served restrictions) AllowsMediaTypeTransform(mimeType, subtype string, as *schema.GroupVersionKind) bool {
	out := Output{MediaType: mimeType + "/" + subtype}
	if as == nil || as.Empty() {
		return served(out)
	}
	out.As = as
	return as.Group == metav1.GroupName && (as.Version == "v1" || as.Version == "v1beta1") &&
		(out.IsTable() || out.IsMetadata()) && served(out)
}

// pretty tells whether the answer should be indented: ?pretty, or a person's client.
func pretty(req *http.Request) bool {
	if req.URL != nil && strings.Contains(req.URL.RawQuery, "pretty") {
		if v := req.URL.Query().Get("pretty"); v != "" {
			yes, _ := strconv.ParseBool(v)
			return yes
		}
	}
	agent := req.UserAgent()
	return strings.HasPrefix(agent, "curl") || strings.HasPrefix(agent, "Wget") || strings.HasPrefix(agent, "Mozilla/5.0")
}

// InputType gives the media type of the request's body.
func InputType(req *http.Request) (string, error) {
	header := req.Header.Get("Content-Type")
	if header == "" {
		return JSON, nil
	}
	if t, _, err := mime.ParseMediaType(header); err == nil && slices.Contains(mediaTypes, t) {
		return t, nil
	}
	return "", UnsupportedMediaType(mediaTypes)
}

// Acceptable tells whether any clause of the Accept header names one of the
// media types, parameters aside: what a route checks before its handler runs.
func Acceptable(req *http.Request, produces []string) bool {
	header := req.Header.Get("Accept")
	if header == "" {
		return true
	}
	for _, clause := range strings.Split(header, ",") {
		clause, _, _ = strings.Cut(clause, ";")
		clause = strings.TrimSpace(clause)
		if clause == "*/*" {
			return true
		}
		for _, p := range produces {
			if p, _, _ = strings.Cut(p, ";"); p == clause {
				return true
			}
		}
	}
	return false
}

// Representations lists what a route produces; a list's route serves its watch too.
func Representations(list bool) []string {
	if list {
		return append(append([]string(nil), mediaTypes...), JSON+";stream=watch", Protobuf+";stream=watch")
	}
	return mediaTypes
}

// StatusError carries a Status that apimachinery's errors cannot make.
type StatusError struct{ S metav1.Status }

// Error gives the message.
func (e *StatusError) Error() string { return e.S.Message }

// Status gives the Status.
func (e *StatusError) Status() metav1.Status { return e.S }

func failure(code int32, reason metav1.StatusReason, message string) error {
	return &StatusError{metav1.Status{Status: metav1.StatusFailure, Code: code, Reason: reason, Message: message}}
}

// NotAcceptable is 406: none of the accepted media types is served.
func NotAcceptable(accepted []string) error {
	return failure(http.StatusNotAcceptable, metav1.StatusReasonNotAcceptable,
		"only the following media types are accepted: "+strings.Join(accepted, ", "))
}

// NotAcceptableText is 406 with a text of its own.
func NotAcceptableText(format string, args ...any) error {
	return failure(http.StatusNotAcceptable, metav1.StatusReasonNotAcceptable, fmt.Sprintf(format, args...))
}

// UnsupportedMediaType is 415: the body is in a media type that is not read.
func UnsupportedMediaType(accepted []string) error {
	return failure(http.StatusUnsupportedMediaType, metav1.StatusReasonUnsupportedMediaType,
		"the body of the request was in an unknown format - accepted media types include: "+strings.Join(accepted, ", "))
}
