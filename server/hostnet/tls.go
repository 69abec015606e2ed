package hostnet

import (
	"context"
	"crypto/tls"
	"fmt"
	"sync"

	corev1 "k8s.io/api/core/v1"
	certutil "k8s.io/client-go/util/cert"

	"kuberow/internal/model/netmodel"
)

// selfSigned is the certificate of hosts that have no usable Secret.
var selfSigned = sync.OnceValues(func() (*tls.Certificate, error) {
	cert, key, err := certutil.GenerateSelfSignedCertKey("kuberow-ingress", nil, nil)
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(cert, key)
	return &pair, err
})

func (g *Gateway) tlsConfig(entry netmodel.Entry, alias string) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS12, NextProtos: []string{"h2", "http/1.1"},
		GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
			host := effectiveHost(hello.ServerName, alias)
			if entry.Gateway.IsValid() {
				return g.listenerCertificate(hello, g.config.Model().Listener(entry.Gateway, host))
			}
			cert, err := g.certificate(hello.Context(), host)
			if err != nil {
				g.config.Logger.Warn("serving an Ingress with a self-signed certificate", "error", err)
				return selfSigned()
			}
			return cert, nil
		},
	}
}

// listenerCertificate returns the first certificate that suits the client, or else the last.
func (g *Gateway) listenerCertificate(
	hello *tls.ClientHelloInfo, l *netmodel.Listener,
) (cert *tls.Certificate, err error) {
	if l == nil {
		return nil, fmt.Errorf("no listener matches the server name %q", hello.ServerName)
	}
	for _, ref := range l.Secrets {
		if cert, err = g.readCertificate(hello.Context(), ref); err == nil && hello.SupportsCertificate(cert) == nil {
			break
		}
	}
	return cert, err
}

func (g *Gateway) certificate(ctx context.Context, host string) (*tls.Certificate, error) {
	ref, _ := g.config.Model().Certificate(host)
	if ref.Name == "" {
		return selfSigned()
	}
	return g.readCertificate(ctx, ref)
}

// readCertificate is called for each handshake, so a renewed certificate is used immediately.
func (g *Gateway) readCertificate(ctx context.Context, ref netmodel.Ref) (*tls.Certificate, error) {
	secret, err := g.config.Secret(ctx, ref)
	if err != nil {
		return nil, fmt.Errorf("read TLS Secret %s: %w", ref, err)
	}
	pair, err := tls.X509KeyPair(secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey])
	if err != nil {
		return nil, fmt.Errorf("read TLS Secret %s: %w", ref, err)
	}
	return &pair, nil
}
