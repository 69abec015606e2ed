package api

import (
	"bytes"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"k8s.io/apiserver/pkg/endpoints/request"

	"kuberow/api/refusals"
)

// Exchange is a request and its answer as they passed by: what kubectl -v=8 shows, from the other side.
type Exchange struct {
	Method, URL       string
	Request, Response Message
}

// Message is one half of an exchange.
type Message struct {
	Header http.Header // without credentials
	Size   int64       // of the body
	Secret bool        // the body holds credentials, and is not told

	body bytes.Buffer
	keep int // bytes of it
}

// Body gives the beginning of the body.
func (m *Message) Body() []byte { return m.body.Bytes() }

// Write notes what passes by.
func (m *Message) Write(p []byte) (int, error) {
	m.Size += int64(len(p))
	if room := m.keep - m.body.Len(); room > 0 && !m.Secret {
		m.body.Write(p[:min(room, len(p))])
	}
	return len(p), nil
}

// overhear notes headers, and the first keep bytes of each body.
func overhear(w *writer, req *http.Request, info *request.RequestInfo, keep int) *Exchange {
	secret := refusals.HoldsCredentials(info.Resource, info.Subresource)
	e := &Exchange{
		Method: req.Method, URL: req.URL.RequestURI(),
		Request: Message{Header: withoutCredentials(req.Header), Secret: secret, keep: keep}, Response: Message{Secret: secret, keep: keep},
	}
	if req.Body != nil {
		req.Body = teeBody{io.TeeReader(req.Body, &e.Request), req.Body}
	}
	req.Header.Del("Accept-Encoding") // what is told must be readable
	w.overheard = &e.Response
	return e
}

func (e *Exchange) end(w *writer) {
	if e != nil {
		e.Response.Header = withoutCredentials(w.Header())
	}
}

// withoutCredentials copies headers, and masks what lets somebody in as kubectl does: Authorization: Bearer <masked>.
func withoutCredentials(h http.Header) http.Header {
	h = maps.Clone(h)
	for name, values := range h {
		switch {
		case name == "Authorization", name == "Proxy-Authorization", name == "Cookie", name == "Set-Cookie",
			name == "Sec-Websocket-Protocol" && slices.ContainsFunc(values, func(v string) bool { return strings.Contains(v, "bearer") }):
			h[name] = []string{masked(values[0])}
		}
	}
	return h
}

func masked(value string) string {
	scheme, _, more := strings.Cut(value, " ")
	if more && slices.Contains([]string{"basic", "bearer", "negotiate"}, strings.ToLower(scheme)) {
		return scheme + " <masked>"
	}
	return "<masked>"
}
