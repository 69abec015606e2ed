package wire

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"strings"
	"sync/atomic"
	"unicode/utf8"

	utilnet "k8s.io/apimachinery/pkg/util/net"

	"kuberow/api/traffic"
	"kuberow/golden/internal/recording"
)

// An observer is the Witness that passes a command's exchanges to a run of format 3 or 4.
type observer struct {
	run          *recording.Run
	compares     func(*Exchange) bool
	background   bool
	showsSchemas bool            // another witness prints OpenAPI documents
	before       func(*Exchange) // if set, runs before a request is forwarded

	unreachable atomic.Pointer[error] // why the latest request got no response
}

// Began implements Witness.
func (o *observer) Began(e *Exchange) {
	e.unread = e.schemas() && !o.showsSchemas // they are megabytes
	if o.before != nil && !recording.IsDiscovery(e.path()) {
		o.before(e)
	}
}

// Headed implements Witness.
func (o *observer) Headed(e *Exchange) {
	if hasChannels(e.Answer.Header) {
		e.input = &recording.Input{}
	}
	if e.stays() {
		o.observe(e)
	}
}

// Event implements Witness.
func (o *observer) Event(e *Exchange, event Event) {
	o.run.Observe(recording.Exchange{Path: e.path(), Answered: event.Object, Began: e.Began, Ended: event.At}, false)
}

// Frame implements Witness.
func (*observer) Frame(e *Exchange, f Frame) {
	if f.ToServer && f.Channel == "stdin" {
		e.input.Add(f.Data)
	}
}

// Ended implements Witness.
func (o *observer) Ended(e *Exchange) {
	if e.stays() {
		return
	}
	o.unreachable.Store(&e.Err)
	if !e.general() { // large, and never compared
		o.observe(e)
	}
}

func (o *observer) err() error {
	if err := o.unreachable.Load(); err != nil {
		return *err
	}
	return nil
}

func (o *observer) observe(e *Exchange) {
	path, query, _ := strings.Cut(e.URI, "?")
	if plain, err := url.PathUnescape(path); err == nil {
		path = plain
	}
	observed := recording.Exchange{
		Method: e.Method, Path: path, Header: e.Sent.Header, Status: e.Status,
		Sent:     e.withRealPaths(requestBody(e.Sent)),
		Answered: e.decode(mediaType(e.Answer.Header), e.Answer.Body),
		Began:    e.Began, Ended: e.Headed, Background: o.background, Input: e.input,
	}
	for escaped := range strings.FieldsSeq(e.Answer.Header.Get(traffic.MutatedHeader)) {
		if field, err := url.PathUnescape(escaped); err == nil {
			observed.Mutated = append(observed.Mutated, field)
		}
	}
	if e.Status == 0 {
		observed.Ended = e.Ended
	}
	observed.Query, _ = url.ParseQuery(query)                              // the server also skips invalid parameters
	warnings, _ := utilnet.ParseWarningHeaders(e.Answer.Header["Warning"]) // and clients skip invalid warnings
	for _, warning := range warnings {
		observed.Warnings = append(observed.Warnings, warning.Text)
	}
	o.run.Observe(observed, o.compares(e))
}

// requestBody decodes a body, or else returns text that changes when the body does.
func requestBody(m Message) any {
	if m.Long {
		return fmt.Sprint(m.Size, " bytes")
	}
	if len(m.Body) == 0 {
		return nil
	}
	if body := decode(mediaType(m.Header), m.Body); body != nil {
		return body
	}
	if body, ok := decode("json", m.Body).(object); ok { // the server's default
		return body
	}
	if utf8.Valid(m.Body) {
		return string(m.Body)
	}
	return fmt.Sprintf("%d bytes with SHA-256 %.6x", m.Size, sha256.Sum256(m.Body))
}

// witnesses passes everything to each of its members in order.
type witnesses []Witness

// Began implements Witness.
func (all witnesses) Began(e *Exchange) {
	for _, w := range all {
		w.Began(e)
	}
}

// Headed implements Witness.
func (all witnesses) Headed(e *Exchange) {
	for _, w := range all {
		w.Headed(e)
	}
}

// Event implements Witness.
func (all witnesses) Event(e *Exchange, event Event) {
	for _, w := range all {
		w.Event(e, event)
	}
}

// Frame implements Witness.
func (all witnesses) Frame(e *Exchange, f Frame) {
	for _, w := range all {
		w.Frame(e, f)
	}
}

// Ended implements Witness.
func (all witnesses) Ended(e *Exchange) {
	for _, w := range all {
		w.Ended(e)
	}
}
