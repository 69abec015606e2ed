package dockerhost

import (
	"context"
	"errors"
	"net"
	"net/http"

	"github.com/docker/docker/client"
)

// ErrNotAttached is the error of every request to a deferred client that has no engine yet.
var ErrNotAttached = errors.New("the cluster's Docker engine has not been found yet")

// Deferred returns a client that sends its requests to the engine that current returns, and fails while that is nil.
// The address cannot be resolved in advance: Docker Desktop and colima select their context only when they start.
func Deferred(current func() *Engine) (*client.Client, error) {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		if engine := current(); engine != nil {
			return engine.Dialer()(ctx) // includes TLS
		}
		return nil, ErrNotAttached
	}
	through := &http.Client{Transport: &http.Transport{DialContext: dial}, CheckRedirect: client.CheckRedirect}
	return client.NewClientWithOpts(client.WithHost("tcp://docker"), client.WithHTTPClient(through),
		client.WithVersionFromEnv(), client.WithAPIVersionNegotiation())
}
