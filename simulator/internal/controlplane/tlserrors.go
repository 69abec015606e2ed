package controlplane

import (
	"errors"
	"fmt"
	"path"
	"strings"

	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/openssl"
)

var (
	errKeyMismatch = errors.New("tls: private key does not match public key")
	errUnknownCA   = errors.New("x509: certificate signed by unknown authority")
	errUntrusted   = fmt.Errorf("tls: failed to verify certificate: %w", errUnknownCA)
)

// keyFlags maps the flag for a certificate to the flag for its private key.
var keyFlags = map[string]string{
	"cert-file":                  "key-file",
	"cluster-signing-cert-file":  "cluster-signing-key-file",
	"etcd-certfile":              "etcd-keyfile",
	"kubelet-client-certificate": "kubelet-client-key",
	"peer-cert-file":             "peer-key-file",
	"proxy-client-cert-file":     "proxy-client-key-file",
	"tls-cert-file":              "tls-private-key-file",
}

// credentialError returns the kind of error that upstream logs if a flag names another certificate or key than the
// original, or nil if that one works too. Upstream logs some of these for each connection, and keeps running.
func (pl *Plane) credentialError(c *component, p *kernel.Process, flags map[string]string, flag string) error {
	for certificate, key := range keyFlags {
		if flag == certificate || flag == key {
			return pl.pairError(p, flags, certificate, key)
		}
	}
	given, err := pl.identifyFile(p, flags[flag])
	wantsCA := path.Ext(c.defaults[flag]) == ".crt" // the remaining flags name the key of service accounts
	switch {
	case err != nil:
		return err
	case !wantsCA && given == "":
		return fmt.Errorf("error reading %s: data does not contain a valid RSA or ECDSA key", flags[flag])
	case flag == "service-account-key-file" && given == "sa.key": // a private key includes the public one
		return nil
	case !wantsCA:
		return errors.New("unable to authenticate the request: invalid bearer token: invalid signature")
	case path.Ext(given) != ".crt":
		return fmt.Errorf("error reading %s: data does not contain any valid RSA or ECDSA certificates", flags[flag])
	case flag == "etcd-cafile":
		return etcdHandshakeError(flags, errUntrusted)
	case c.name == nodeos.Etcd:
		return fmt.Errorf("rejected connection: %w", errUntrusted)
	case flag == "root-ca-file":
		return errUntrusted
	}
	return fmt.Errorf("unable to authenticate the request: %w", errUnknownCA)
}

func (pl *Plane) pairError(p *kernel.Process, flags map[string]string, certificateFlag, keyFlag string) error {
	if flags[certificateFlag] == "" || flags[keyFlag] == "" {
		return fmt.Errorf("--%s and --%s must both be specified", certificateFlag, keyFlag)
	}
	certificate, err := pl.identifyFile(p, flags[certificateFlag])
	if err != nil {
		return err
	}
	key, err := pl.identifyFile(p, flags[keyFlag])
	switch {
	case err != nil:
		return err
	case certificate == "":
		return errors.New("tls: failed to find any PEM data in certificate input")
	case path.Ext(certificate) != ".crt":
		return errors.New("tls: failed to find certificate PEM data in certificate input, but did find a private key")
	case key == "":
		return errors.New("tls: failed to find any PEM data in key input")
	case path.Ext(key) == ".crt":
		return errors.New("tls: found a certificate rather than a key in the PEM for the private key")
	case key != strings.TrimSuffix(certificate, ".crt")+".key":
		return errKeyMismatch
	case certificateFlag == "etcd-certfile":
		err := CheckEtcdClient(Credential("etcd/ca.crt"), Credential(certificate), Credential(key))
		return etcdHandshakeError(flags, err)
	}
	return errors.New("TLS handshake error: remote error: tls: bad certificate")
}

func etcdHandshakeError(flags map[string]string, cause error) error {
	if cause == nil {
		return nil
	}
	return fmt.Errorf("grpc: failed to connect to %s: transport: authentication handshake failed: %w",
		flags["etcd-servers"], cause)
}

// identifyFile is Identify for a file, and also names real certificates and keys.
func (pl *Plane) identifyFile(p *kernel.Process, file string) (string, error) {
	content, err := readFile(p, file)
	switch {
	case err != nil:
		return "", err
	case pl.holds(content, nodeos.CAFile):
		return "ca.crt", nil
	case openssl.Parse(content) != nil:
		return "foreign.crt", nil
	case strings.Contains(string(content), "PRIVATE KEY-----"):
		return "foreign.key", nil
	}
	return Identify(content), nil
}
