package server

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"
)

func TestRunReportsFailedEtcdListener(t *testing.T) {
	config := testConfig(t.TempDir())
	config.ListenClientURLs = []string{"http://127.0.0.1:0"}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err := Run(ctx, config, func(c *Cluster) error { return c.listeners.etcd.sockets[false][0].Close() })
	if !errors.Is(err, net.ErrClosed) {
		t.Errorf("got %v, want the listener's error", err)
	}
}

// The requests never end, so a response shows that the server stopped reading.
func TestListenersRejectOversizedRequests(t *testing.T) {
	config := testConfig(t.TempDir())
	config.InsecurePort = 0
	c := mustStart(t, config)
	pki := c.api.keys.pki
	admin, err := tls.X509KeyPair(pki.Admin.CertPEM, pki.Admin.KeyPEM)
	must(t, err)
	secure := &tls.Config{RootCAs: pki.ClientCAs(), ServerName: "localhost", Certificates: []tls.Certificate{admin}}
	const post = "POST /api/v1/namespaces HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
	for _, listener := range []net.Listener{c.listeners.secure, c.listeners.insecure} {
		for head, want := range map[string]int{
			"X-Long: ":                                      http.StatusRequestHeaderFieldsTooLarge,
			"Content-Length: 1000000000\r\n\r\n":            http.StatusRequestEntityTooLarge,
			"Transfer-Encoding: chunked\r\n\r\nfffffff\r\n": http.StatusRequestEntityTooLarge,
		} {
			conn, err := net.Dial("tcp", listener.Addr().String())
			must(t, err)
			if listener == c.listeners.secure {
				conn = tls.Client(conn, secure)
			}
			go fmt.Fprint(conn, post, head, strings.Repeat("x", 4<<20))
			response, err := http.ReadResponse(bufio.NewReader(conn), nil)
			conn.Close()
			must(t, err)
			if response.StatusCode != want {
				t.Errorf("%q: got %s, want %d", head, response.Status, want)
			}
		}
	}
}
