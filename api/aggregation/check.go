package aggregation

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"reflect"
	"time"

	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints"
	"k8s.io/client-go/transport"
)

// Asking another server in this one's own name.

const (
	askTimeout = 5 * time.Second
	// checks are made at a time, each at an endpoint of its own choice: one that answers is enough.
	checks = 5
	// mostDocument bounds what a server may say of itself.
	mostDocument = 64 << 20
)

// errAlone is why no other server is reached where a cluster is shown as it was: it would answer of today.
var errAlone = errors.New("aggregated API servers are unavailable at a historical revision")

// checker is who asks for a server's health. He may read everything, so that a refusal is never about him.
var checker = &user.DefaultInfo{Name: "system:kube-aggregator", Groups: []string{user.SystemPrivilegedGroup}}

// Check asks the server behind an APIService what it serves, and remembers that for discovery. The error says why it is not available.
func (a *Aggregator) Check(ctx context.Context, name string) error {
	m := a.member(name)
	if m == nil {
		return nil // replaced since; the next check is on its way
	}
	type result struct {
		resources []apidiscoveryv2.APIResourceDiscovery
		err       error
	}
	results := make(chan result, checks)
	for range checks {
		go func() {
			ctx, cancel := context.WithTimeout(ctx, askTimeout) // each its own: who is still answering when another has is not cut off
			defer cancel()
			resources, err := m.discover(ctx)
			results <- result{resources, err}
		}()
	}
	var last result
	for range checks {
		if last = <-results; last.err == nil {
			break
		}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if asked := last.err == nil; asked != m.asked || !reflect.DeepEqual(m.resources, last.resources) {
		m.asked, m.resources = asked, last.resources
		a.epoch++
	}
	return last.err
}

// discover reads the discovery document of the member's version.
func (m *member) discover(ctx context.Context) ([]apidiscoveryv2.APIResourceDiscovery, error) {
	path := "/apis/" + m.spec.Group + "/" + m.spec.Version
	resp, at, err := m.ask(ctx, checker, http.MethodGet, path)
	if err != nil {
		return nil, fmt.Errorf("failing or missing response from %s: %w", at, err)
	}
	defer resp.Body.Close()
	if resp.StatusCode < 200 || resp.StatusCode > 299 {
		return nil, fmt.Errorf("failing or missing response from %s: bad status from %s: %d", at, at, resp.StatusCode)
	}
	var list metav1.APIResourceList
	if err := json.NewDecoder(io.LimitReader(resp.Body, mostDocument)).Decode(&list); err != nil {
		m.Logger.Debug("cannot read discovery from an aggregated API server", "apiservice", m.name, "error", err)
		return nil, nil // it answers, and that is what was asked
	}
	return endpoints.ConvertGroupVersionIntoToDiscovery(list.APIResources)
}

// ask sends a request of this server's own. at is where it went, for a message; the caller closes the answer.
func (m *member) ask(ctx context.Context, u user.Info, method, path string) (resp *http.Response, at string, err error) {
	if m.server.wrong != nil {
		return nil, path, m.server.wrong
	}
	location, err := m.locate("")
	if err == nil {
		location, err = location.Parse(path) // which may have a query
	}
	if err != nil {
		return nil, path, err
	}
	req, err := http.NewRequestWithContext(ctx, method, location.String(), nil)
	if err != nil {
		return nil, path, err
	}
	req.Header.Set("Accept", "application/json")
	transport.SetAuthProxyHeaders(req, u.GetName(), u.GetUID(), u.GetGroups(), u.GetExtra())
	client := &http.Client{Transport: m.server.transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	resp, err = client.Do(req)
	if err != nil {
		m.server.transport.CloseIdleConnections() // one of them may be to an endpoint that is gone
	}
	return resp, location.String(), err
}

// dial is the transport's way to the Service.
func (a *Aggregator) dial(ctx context.Context, network, address string) (net.Conn, error) {
	return a.Network.Dial(ctx, network, address)
}
