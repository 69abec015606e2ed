package auth

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"

	"k8s.io/client-go/util/cert"
)

// kubeletClientFile names the certificate that the API server shows to kubelets. Its user has no group, because a
// node chooses the address at which it is called, and could name the API server's own.
const kubeletClientFile, kubeletClientUser = "apiserver-kubelet-client", "kube-apiserver-kubelet-client"

// KubeletTLS returns the settings for connections to kubelets. It generates a missing client certificate, which Save
// writes. As in kube-apiserver, kubelets are verified only if a CA is given: kubeadm's sign their own certificates.
func (p *PKI) KubeletTLS(caFile, certFile, keyFile string) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12, InsecureSkipVerify: caFile == ""}
	if caFile != "" {
		var err error
		if config.RootCAs, err = parseFile(caFile, cert.NewPoolFromBytes); err != nil {
			return nil, fmt.Errorf("read --kubelet-certificate-authority: %w", err)
		}
	}
	if certFile != "" || keyFile != "" {
		pair, err := loadKeyPair(certFile, keyFile)
		if err != nil {
			return nil, fmt.Errorf("read --kubelet-client-certificate and --kubelet-client-key: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
		return config, nil
	}
	var current Pair // guarded by p.mu
	renew := func() (_ *tls.Certificate, err error) {
		p.mu.Lock()
		defer p.mu.Unlock()
		if current.Cert == nil || p.o.Now().After(current.Cert.NotAfter.Add(-renewBefore)) {
			if current, err = p.openKubeletClient(); err != nil {
				return nil, err
			}
		}
		return &tls.Certificate{Certificate: [][]byte{current.Cert.Raw}, PrivateKey: current.Key}, nil
	}
	config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		pair, err := renew()
		return pair, errors.Join(err, p.Save())
	}
	_, err := renew()
	return config, err
}

func (p *PKI) openKubeletClient() (Pair, error) {
	pair, found, err := readPair(p.o.Dir, kubeletClientFile)
	if err != nil || found && !p.stale(pair.Cert, p.CA) {
		return pair, err
	}
	template := p.leaf(pkix.Name{CommonName: kubeletClientUser}, x509.ExtKeyUsageClientAuth, nil, nil)
	return p.issue(kubeletClientFile, &p.CA, template)
}
