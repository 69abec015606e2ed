package server

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"

	"kuberow/api/etcd"
)

// The door for etcd's clients, beside the API server (serve --listen-client-urls) and without one (kuberow etcd, see etcd.go).

// address is a URL that clients of etcd may use.
type address struct {
	host string // with its port
	tls  bool
}

func clientAddress(text string) (address, error) {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Port() == "" || u.Path != "" && u.Path != "/" {
		return address{}, wrongFlag("--listen-client-urls=%s: give a URL such as http://127.0.0.1:2379", text)
	}
	return address{u.Host, u.Scheme == "https"}, nil
}

// loopback says whether nobody outside of this machine reaches the address.
func (a address) loopback() bool {
	host, _, err := net.SplitHostPort(a.host)
	ip := net.ParseIP(host)
	return err == nil && (host == "localhost" || ip != nil && ip.IsLoopback())
}

// etcdListeners are servers at the URLs of a flag, one for plain connections and one for TLS.
type etcdListeners struct {
	urls    []string // with the ports that were free
	servers []*etcd.Server
	failed  chan error
}

// openEtcd listens, and answers from then on. config is for https.
func openEtcd(ctx context.Context, urls []string, o etcd.Options, config *tls.Config) (d *etcdListeners, err error) {
	d = &etcdListeners{failed: make(chan error, len(urls))}
	var listeners []net.Listener
	defer func() {
		if err != nil {
			d.stop()
			for _, l := range listeners {
				_ = l.Close()
			}
		}
	}()
	for _, text := range urls {
		at, err := clientAddress(text)
		if err != nil {
			return d, err
		}
		if at.tls && config == nil {
			return d, wrongFlag("--listen-client-urls=%s: https wants --cert-file and --key-file", text)
		}
		listener, err := openAt(ctx, at.host)
		if err != nil {
			return d, fmt.Errorf("listen on %s: %w; choose another port with --listen-client-urls", at.host, err)
		}
		listeners = append(listeners, listener)
		if _, port, err := net.SplitHostPort(at.host); err == nil && port == "0" {
			text = strings.TrimSuffix(strings.TrimSuffix(text, "/"), at.host) + listener.Addr().String()
		}
		d.urls = append(d.urls, text)
	}
	if len(o.ClientURLs) == 0 {
		o.ClientURLs = d.urls
	}
	made := map[bool]*etcd.Server{}
	for i, listener := range listeners {
		at, err := clientAddress(d.urls[i])
		if err != nil {
			return d, err
		}
		server := made[at.tls]
		if server == nil {
			if o.TLS = nil; at.tls {
				o.TLS = config
			}
			if server, err = etcd.New(ctx, o); err != nil {
				return d, fmt.Errorf("open etcd's door: %w", err)
			}
			made[at.tls], d.servers = server, append(d.servers, server)
		}
		go func() {
			if err := server.Serve(listener); err != nil {
				d.failed <- err
			}
		}()
	}
	return d, nil
}

func (d *etcdListeners) stop() {
	for _, s := range d.servers {
		s.Stop()
	}
}

// serveEtcd opens it beside the API server. Whoever comes in there may read all Secrets and write what no admission has seen, so that
// a certificate must be a cluster administrator's, and a port without TLS is for this machine only.
func (l *listeners) serveEtcd(ctx context.Context) error {
	urls := l.config.ListenClientURLs
	if len(urls) == 0 {
		return nil
	}
	for _, text := range urls {
		if at, err := clientAddress(text); err != nil {
			return err
		} else if !at.tls && !at.loopback() {
			return wrongFlag("--listen-client-urls=%s: without TLS it must be an address of loopback; give https://", text)
		}
	}
	config := l.keys.pki.TLSConfig()
	config.ClientAuth = tls.RequireAndVerifyClientCert
	config.VerifyConnection = func(s tls.ConnectionState) error {
		if len(s.PeerCertificates) == 0 || !slices.Contains(s.PeerCertificates[0].Subject.Organization, "system:masters") {
			return errors.New("the certificate is not a cluster administrator's")
		}
		return nil
	}
	var err error
	l.etcd, err = openEtcd(ctx, urls, etcd.Options{Store: l.store, Log: l.node, Clock: l.clock.Now, Logger: l.log, Settle: l.fresh(), Name: l.config.Name}, config)
	l.onStop(func() error { l.etcd.stop(); return nil })
	return err
}
