package network

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/kernel"
)

const (
	apiTimeout     = time.Minute
	maxAPIResponse = 8 << 20
	// apiSteps is the cost of a connection to the API. It limits a loop to 20 requests per second.
	apiSteps = 50
)

// connectAPI applies egress policies to the API server's endpoint, and connects to its handler.
func (h *Host) connectAPI(service *netmodel.Frontend) (*Conn, error) {
	n := h.network
	to := service.Addr
	n.kernel.Current().Step(apiSteps)
	if len(service.Endpoints) > 0 {
		to = service.Endpoints[0].Addr
	}
	m := n.config.Model()
	if !m.Allows(netmodel.Flow{From: h.peer(m), To: m.Peer(to.Addr()), Protocol: netmodel.TCP, Port: to.Port()}) {
		return nil, kernel.ErrTimeout
	}
	conn, err := n.open(h.Addr, to, n.api)
	if err == nil {
		conn.peer.onRequest = h.OnAPIRequest
	}
	return conn, err
}

// serveAPI calls the API outside the kernel, which the request itself may need.
func (n *Network) serveAPI(r *Request) Response {
	if isStream(r.Request) {
		return Text(http.StatusNotImplemented, "kuberow: a streaming API request from a pod is not simulated\n")
	}
	if r.Conn.onRequest != nil {
		r.Conn.onRequest(r.Request)
	}
	r.TLS = &tls.ConnectionState{HandshakeComplete: true}
	p := n.kernel.Current()
	w := &recorder{header: http.Header{}}
	err := n.config.Outside(p, p.Monotonic().Add(apiTimeout), func(ctx context.Context) {
		defer func() {
			if cause := recover(); cause != nil && w.err == nil { // handlers abort a response by panicking
				w.err = fmt.Errorf("the API request failed: %v", cause)
			}
		}()
		n.config.API.ServeHTTP(w, r.WithContext(ctx))
	})
	if err != nil {
		return Text(http.StatusGatewayTimeout, "kuberow: the API request timed out\n")
	} else if w.err != nil {
		return Text(http.StatusInternalServerError, "kuberow: "+w.err.Error()+"\n")
	}
	p.Alloc(w.body.Len())
	return Response{Status: cmp.Or(w.status, http.StatusOK), Header: HeaderLines(w.header), Body: w.body.String()}
}

func isStream(r *http.Request) bool {
	query := r.URL.Query()
	enabled := func(name string) bool {
		return query.Has(name) && query.Get(name) != "0" && !strings.EqualFold(query.Get(name), "false")
	}
	parts := strings.Split(r.URL.Path+"////", "/")
	coreWatch := parts[1] == "api" && parts[3] == "watch"
	groupWatch := parts[1] == "apis" && parts[4] == "watch"
	return enabled("watch") || enabled("follow") || coreWatch || groupWatch || r.Header.Get("Upgrade") != ""
}

// recorder is an http.ResponseWriter with a size limit.
type recorder struct {
	header http.Header
	status int
	body   strings.Builder
	err    error
}

func (w *recorder) Header() http.Header    { return w.header }
func (w *recorder) WriteHeader(status int) { w.status = cmp.Or(w.status, status) }
func (w *recorder) Flush()                 {}

func (w *recorder) Write(b []byte) (int, error) {
	if w.body.Len()+len(b) > maxAPIResponse {
		w.err = errors.New("an API response over 8 MiB is not simulated")
		return 0, w.err
	}
	return w.body.Write(b)
}
