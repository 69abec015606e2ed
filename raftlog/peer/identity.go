package peer

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"fmt"
	"math/big"
	"net/url"
	"slices"
	"strconv"
	"time"
)

// Who is who. Every member has the cluster's CA and its key, as each signs for users and nodes. So it makes its own certificate
// when it starts, and none lies in a file.

// An Identity is a member with the means to prove it.
type Identity struct {
	Cluster int64 // store.cluster_id
	Member  uint64
	CA      *x509.Certificate
	Key     *ecdsa.PrivateKey // the CA's
}

// extension marks a member's certificate; its value is cluster/member. The number is below the one that RFC 5612 sets aside for examples.
var extension = asn1.ObjectIdentifier{1, 3, 6, 1, 4, 1, 32473, 13}

// value is what the extension of a member holds.
func value(cluster int64, member uint64) string { return fmt.Sprintf("%d/%d", cluster, member) }

// serverName is what all members are called in TLS: their addresses change, and prove nothing.
const serverName = "member.kuberow"

// certificate makes one that lasts as long as the CA.
func (id Identity) certificate() (tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("generate the peer key: %w", err)
	}
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("create the peer certificate: %w", err)
	}
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		SerialNumber: serial, Subject: pkix.Name{CommonName: "system:member:" + strconv.FormatUint(id.Member, 10), Organization: []string{"system:members"}},
		NotBefore: time.Unix(0, 0), NotAfter: id.CA.NotAfter, DNSNames: []string{serverName},
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageServerAuth},
		ExtraExtensions: []pkix.Extension{{Id: extension, Value: []byte(value(id.Cluster, id.Member))}},
	}, id.CA, key.Public(), id.Key)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("create the peer certificate: %w", err)
	}
	return tls.Certificate{Certificate: [][]byte{der, id.CA.Raw}, PrivateKey: key}, nil // the CA comes along, for who joins and knows its digest only
}

// TLS gives what a member listens and calls with.
func (id Identity) TLS() (server, client *tls.Config, err error) {
	cert, err := id.certificate()
	if err != nil {
		return nil, nil, err
	}
	pool := x509.NewCertPool()
	pool.AddCert(id.CA)
	server = &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{cert}, ClientCAs: pool, ClientAuth: tls.VerifyClientCertIfGiven,
		NextProtos: []string{"http/1.1"}}
	client = &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{cert}, RootCAs: pool, ServerName: serverName,
		VerifyConnection: func(c tls.ConnectionState) error { _, err := memberOf(&c, id.Cluster); return err }}
	return server, client, nil
}

// Reaches says whether a member of the cluster answers at a URL.
func (id Identity) Reaches(ctx context.Context, at string) bool {
	u, err := url.Parse(at)
	if err != nil {
		return false
	}
	_, client, err := id.TLS()
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second) // a machine that is gone does not say so
	defer cancel()
	c, err := (&tls.Dialer{Config: client}).DialContext(ctx, "tcp", u.Host)
	if err != nil {
		return false
	}
	_ = c.Close()
	return true
}

// errStranger is for who shows no certificate of a member.
var errStranger = errors.New("a peer certificate of this cluster is required")

// memberOf says which member of the cluster a verified connection belongs to.
func memberOf(c *tls.ConnectionState, cluster int64) (uint64, error) {
	if c == nil || len(c.VerifiedChains) == 0 {
		return 0, errStranger
	}
	of, member, err := shown(c.VerifiedChains[0][0])
	if err == nil && of != cluster {
		err = errStranger
	}
	return member, err
}

// shown reads the extension of a certificate.
func shown(c *x509.Certificate) (cluster int64, member uint64, err error) {
	i := slices.IndexFunc(c.Extensions, func(e pkix.Extension) bool { return e.Id.Equal(extension) })
	if i < 0 {
		return 0, 0, errStranger
	}
	if _, err := fmt.Sscanf(string(c.Extensions[i].Value), "%d/%d", &cluster, &member); err != nil {
		return 0, 0, errStranger
	}
	return cluster, member, nil
}
