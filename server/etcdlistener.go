package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"kuberow/api/etcd"
	"kuberow/internal/base/freeport"
	"kuberow/server/settings"
)

// etcdListeners serves the etcd v3 API at the URLs of --listen-client-urls.
type etcdListeners struct {
	urls    []string                // with port 0 resolved
	sockets map[bool][]net.Listener // by whether they use TLS
}

// bind reserves the ports. Connections wait until serve.
func (e *etcdListeners) bind(ctx context.Context, life *lifecycle, urls []string) error {
	e.sockets = map[bool][]net.Listener{}
	for _, text := range urls {
		at, err := settings.ParseClientURL(text)
		if err != nil {
			return err
		}
		listener, err := freeport.ForClients.Listen(ctx, at.Host)
		if err != nil {
			return fmt.Errorf("listen on %s: %w; choose another port with --listen-client-urls", at.Host, err)
		}
		life.onStop(func() error { listener.Close(); return nil })
		if strings.HasSuffix(at.Host, ":0") {
			text = strings.TrimSuffix(strings.TrimSuffix(text, "/"), at.Host) + listener.Addr().String()
		}
		e.urls = append(e.urls, text)
		e.sockets[at.TLS] = append(e.sockets[at.TLS], listener)
	}
	return nil
}

// serve starts one server for the http URLs and one, with config, for the https URLs.
func (e *etcdListeners) serve(ctx context.Context, life *lifecycle, o etcd.Options, config *tls.Config) error {
	if len(o.ClientURLs) == 0 {
		o.ClientURLs = e.urls
	}
	for secure, sockets := range e.sockets {
		o.TLS = nil
		if secure {
			o.TLS = config
		}
		server, err := etcd.New(ctx, o)
		if err != nil {
			return fmt.Errorf("start the etcd API: %w", err)
		}
		life.onStop(func() error { server.Stop(); return nil })
		for _, listener := range sockets {
			go func() {
				if err := server.Serve(listener); err != nil {
					life.fail("the etcd API stopped listening", err)
				}
			}()
		}
	}
	return nil
}

// serveEtcd serves the etcd API next to the Kubernetes API. Its clients can read every Secret and bypass admission,
// so https requires an administrator's certificate, and Flags.Validate allows http only on loopback.
func (l *listeners) serveEtcd(ctx context.Context) error {
	config := l.api.keys.pki.TLSConfig()
	config.ClientAuth = tls.RequireAndVerifyClientCert
	config.VerifyConnection = func(s tls.ConnectionState) error {
		chain := s.PeerCertificates
		if len(chain) == 0 || !slices.Contains(chain[0].Subject.Organization, "system:masters") {
			return errors.New("the client certificate is not in the system:masters group")
		}
		return nil
	}
	return l.etcd.serve(ctx, l.lifecycle, etcd.Options{
		Store: l.api.store, Log: l.api.member.node, Clock: l.api.sources.clock.Now, Logger: l.log,
		Settle: l.api.member.fresh(), Name: l.api.config.Name,
	}, config)
}
