package wire

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"os"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/client-go/transport"
)

// Commands can add users to their kubeconfig, and switch to them. A token passes through the proxy unchanged. In the
// two cases below, the proxy must read the kubeconfig to learn who is asking.

// LoadKubeconfig reads a kubeconfig, and makes its paths absolute.
func LoadKubeconfig(path string) (*clientcmdapi.Config, error) {
	config, err := clientcmd.LoadFromFile(path)
	if err != nil {
		return nil, err
	}
	return config, clientcmd.ResolveLocalPaths(config)
}

// keyPair returns a user's client certificate and key, or nils if they cannot be read.
func keyPair(user *clientcmdapi.AuthInfo) (certificate, key []byte) {
	read := func(data []byte, path string) []byte {
		if len(data) == 0 {
			data, _ = os.ReadFile(path) // the client reports a missing file itself
		}
		return data
	}
	return read(user.ClientCertificateData, user.ClientCertificate), read(user.ClientKeyData, user.ClientKey)
}

var errForeignCertificate = errors.New("cannot forward a client certificate passed as a flag; put it in the kubeconfig")

// holderOf returns the user who has a client certificate. The handshake has shown that the client has its key.
func (p *Proxy) holderOf(peer *x509.Certificate) (string, error) {
	if p.kubeconfigPath == "" {
		return "", errForeignCertificate
	}
	config, err := LoadKubeconfig(p.kubeconfigPath)
	if err != nil {
		return "", err
	}
	for _, user := range config.AuthInfos {
		certificate, key := keyPair(user)
		if pair, err := tls.X509KeyPair(certificate, key); err == nil && bytes.Equal(pair.Certificate[0], peer.Raw) {
			return p.upstream.addKeyPair(certificate, key), nil
		}
	}
	return "", errForeignCertificate
}

// currentTarget returns the server and the user for a request to [Proxy.Address], which has no credentials.
func (p *Proxy) currentTarget(r *http.Request) (server, user string, err error) {
	if p.kubeconfigPath == "" {
		current := p.config.Contexts[p.config.CurrentContext]
		return p.config.Clusters[current.Cluster].Server, p.userOf(r, current.AuthInfo), nil
	}
	config, err := LoadKubeconfig(p.kubeconfigPath)
	if err != nil {
		return "", "", err
	}
	current := config.Contexts[config.CurrentContext]
	if current == nil || config.Clusters[current.Cluster] == nil {
		return "", "", errNoContext
	}
	if server, err = p.serverBehind(config.Clusters[current.Cluster].Server); err != nil {
		return "", "", err
	}
	if info := config.AuthInfos[current.AuthInfo]; info != nil && r.Header.Get("Authorization") == "" {
		user = p.lendCredentials(r, info)
	}
	return server, p.userOf(r, user), nil
}

// lendCredentials adds to a request what a client would send as that user. It returns the holder of the user's client
// certificate, if there is one.
func (p *Proxy) lendCredentials(r *http.Request, info *clientcmdapi.AuthInfo) (holder string) {
	if info.Token != "" {
		r.Header.Set("Authorization", "Bearer "+info.Token)
	}
	if info.Impersonate != "" && r.Header.Get(transport.ImpersonateUserHeader) == "" {
		r.Header.Set(transport.ImpersonateUserHeader, info.Impersonate)
		r.Header[transport.ImpersonateGroupHeader] = info.ImpersonateGroups
	}
	if certificate, key := keyPair(info); len(certificate) > 0 {
		return p.upstream.addKeyPair(certificate, key)
	}
	return ""
}
