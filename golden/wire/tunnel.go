package wire

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"net/url"
	"time"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

type tunnelKey struct{}

// tunnel is a connection that a client opened to a server, and that ends here.
type tunnel struct {
	net.Conn
	target string // host:port
	direct bool   // it came from a direct listener, without the proxy's password
}

// tunnels is a listener for connections that are open already.
type tunnels struct {
	conns   chan net.Conn
	closed  <-chan struct{}
	address net.Addr
}

func (t *tunnels) add(c net.Conn) {
	select {
	case t.conns <- c:
	case <-t.closed:
		c.Close()
	}
}

// Accept implements net.Listener.
func (t *tunnels) Accept() (net.Conn, error) {
	select {
	case c := <-t.conns:
		return c, nil
	case <-t.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener; Proxy.Close has done it.
func (t *tunnels) Close() error { return nil }

// Addr implements net.Listener.
func (t *tunnels) Addr() net.Addr { return t.address }

// certificate is what the proxy shows inside of tunnels. It lives as long as the proxy, and only the kubeconfig that the proxy writes trusts it.
type certificate struct {
	tls.Certificate
	pem []byte
}

// hosts are the names that the servers of a kubeconfig are known by.
func hosts(config *clientcmdapi.Config) (names []string) {
	names = []string{loopback}
	for _, c := range config.Clusters {
		if server, err := url.Parse(c.Server); err == nil {
			names = append(names, server.Hostname())
		}
		names = append(names, c.TLSServerName)
	}
	return names
}

func newCertificate(hosts []string) (*certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generate a key: %w", err)
	}
	const day = 24 * time.Hour // longer than a command takes, and allows for a clock that is off
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "kuberow wire"}, NotBefore: time.Now().Add(-day), NotAfter: time.Now().Add(365 * day),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	for _, name := range hosts {
		if ip := net.ParseIP(name); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else if name != "" {
			template.DNSNames = append(template.DNSNames, name)
		}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, fmt.Errorf("create a certificate: %w", err)
	}
	return &certificate{tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})}, nil
}

func (c *certificate) config() *tls.Config {
	return &tls.Config{Certificates: []tls.Certificate{c.Certificate}, NextProtos: []string{"h2", "http/1.1"}, ClientAuth: tls.RequestClientCert}
}
