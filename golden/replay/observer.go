package replay

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"unicode/utf8"

	utilnet "k8s.io/apimachinery/pkg/util/net"

	"kuberow/api/traffic"
	"kuberow/golden/internal/recording"
	"kuberow/golden/wire"
	"kuberow/internal/base/clusterenv"
)

// An observer is the Witness that passes a command's exchanges to a run.
type observer struct {
	run          *recording.Run
	home         *clusterenv.Home // of the command
	compares     func(*wire.Exchange) bool
	background   bool
	showsSchemas bool                 // another witness prints OpenAPI documents
	before       func(*wire.Exchange) // if set, runs before a request is forwarded

	inputs      sync.Map              // of exec and attach, by exchange
	unreachable atomic.Pointer[error] // why the latest request got no response
}

// Began implements wire.Witness.
func (o *observer) Began(e *wire.Exchange) {
	e.Unread = e.Schemas() && !o.showsSchemas // they are megabytes
	if o.before != nil && !recording.IsDiscovery(e.Path()) {
		o.before(e)
	}
}

// Headed implements wire.Witness.
func (o *observer) Headed(e *wire.Exchange) {
	if e.HasChannels() {
		o.inputs.Store(e, &recording.Input{})
	}
	if e.Stays() {
		o.observe(e)
	}
}

// Event implements wire.Witness.
func (o *observer) Event(e *wire.Exchange, event wire.Event) {
	o.run.Observe(recording.Exchange{Path: e.Path(), Answered: event.Object, Began: e.Began, Ended: event.At}, false)
}

// Frame implements wire.Witness.
func (o *observer) Frame(e *wire.Exchange, f wire.Frame) {
	if f.ToServer && f.Channel == "stdin" {
		o.inputOf(e).Add(f.Data)
	}
}

// inputOf returns nil for an exchange without channels.
func (o *observer) inputOf(e *wire.Exchange) *recording.Input {
	stored, _ := o.inputs.Load(e)
	input, _ := stored.(*recording.Input)
	return input
}

// Ended implements wire.Witness.
func (o *observer) Ended(e *wire.Exchange) {
	if e.Stays() {
		return
	}
	o.unreachable.Store(&e.Err)
	if !e.General() { // large, and never compared
		o.observe(e)
	}
}

func (o *observer) err() error {
	if err := o.unreachable.Load(); err != nil {
		return *err
	}
	return nil
}

func (o *observer) observe(e *wire.Exchange) {
	path, query, _ := strings.Cut(e.URI, "?")
	if plain, err := url.PathUnescape(path); err == nil {
		path = plain
	}
	observed := recording.Exchange{
		Method: e.Method, Path: path, Header: e.Sent.Header, Status: e.Status,
		Sent:     o.withRealPaths(requestBody(e.Sent)),
		Answered: o.withRealPaths(e.Answer.Decode()),
		Began:    e.Began, Ended: e.Headed, Background: o.background, Input: o.inputOf(e),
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

// withRealPaths changes a body as if the command had run in the user's own home directory.
func (o *observer) withRealPaths(v any) any {
	switch v := v.(type) {
	case string:
		return o.home.RealPaths(v)
	case map[string]any:
		for key, field := range v {
			v[key] = o.withRealPaths(field)
		}
	case []any:
		for i, item := range v {
			v[i] = o.withRealPaths(item)
		}
	}
	return v
}

// requestBody decodes a body, or else returns text that changes when the body does.
func requestBody(m wire.Message) any {
	if m.Long {
		return fmt.Sprint(m.Size, " bytes")
	}
	if len(m.Body) == 0 {
		return nil
	}
	if body := m.Decode(); body != nil {
		return body
	}
	if body, ok := wire.Decode("json", m.Body).(map[string]any); ok { // the server's default
		return body
	}
	if utf8.Valid(m.Body) {
		return string(m.Body)
	}
	return fmt.Sprintf("%d bytes with SHA-256 %.6x", m.Size, sha256.Sum256(m.Body))
}

// deaf is for a witness that needs only the start and the end of an exchange.
type deaf struct{}

func (deaf) Headed(*wire.Exchange)            {}
func (deaf) Event(*wire.Exchange, wire.Event) {}
func (deaf) Frame(*wire.Exchange, wire.Frame) {}

// witnesses passes everything to each of its members in order.
type witnesses []wire.Witness

// Began implements wire.Witness.
func (all witnesses) Began(e *wire.Exchange) {
	for _, w := range all {
		w.Began(e)
	}
}

// Headed implements wire.Witness.
func (all witnesses) Headed(e *wire.Exchange) {
	for _, w := range all {
		w.Headed(e)
	}
}

// Event implements wire.Witness.
func (all witnesses) Event(e *wire.Exchange, event wire.Event) {
	for _, w := range all {
		w.Event(e, event)
	}
}

// Frame implements wire.Witness.
func (all witnesses) Frame(e *wire.Exchange, f wire.Frame) {
	for _, w := range all {
		w.Frame(e, f)
	}
}

// Ended implements wire.Witness.
func (all witnesses) Ended(e *wire.Exchange) {
	for _, w := range all {
		w.Ended(e)
	}
}
