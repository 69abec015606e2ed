package kubectl

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"

	"k8s.io/client-go/rest"
	cmdutil "k8s.io/kubectl/pkg/cmd/util"

	"kuberow/internal/model/nodeos"
)

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// forbidDownloads stops the HTTP client that kubectl and kustomize use for URLs.
func (k *invocation) forbidDownloads() {
	http.DefaultTransport = roundTripper(func(r *http.Request) (*http.Response, error) {
		k.NotSimulated("a download from %s", r.URL.Host)
		return nil, errors.ErrUnsupported
	})
}

// confine builds a client's configuration from scratch, so that a setting that is not named here has no effect.
func (k *invocation) confine(wanted *rest.Config) *rest.Config {
	if wanted.ExecProvider != nil || wanted.AuthProvider != nil {
		k.NotSimulated("a credential plugin for kubectl")
	}
	if wanted.Proxy != nil {
		k.NotSimulated("a proxy for kubectl")
	}
	server, _, err := rest.DefaultServerUrlFor(wanted)
	cmdutil.CheckErr(err)
	k.names.add(k.API.Address, server.Host)
	config := &rest.Config{
		Host: "https://" + k.API.Address, TLSClientConfig: k.credentials(wanted),
		BearerToken: wanted.BearerToken, Username: wanted.Username, Password: wanted.Password,
		Impersonate: wanted.Impersonate, Timeout: wanted.Timeout, DisableCompression: wanted.DisableCompression,
	}
	config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			if err := k.checkRequest(server, r.URL); err != nil {
				return nil, err
			}
			if len(config.CAData) == 0 && !config.Insecure { // the host's authorities do not count
				return nil, errors.New("tls: failed to verify certificate: x509: certificate signed by unknown authority")
			}
			return next.RoundTrip(k.requestTTY(r))
		})
	})
	return config
}

func (k *invocation) credentials(wanted *rest.Config) rest.TLSClientConfig {
	cmdutil.CheckErr(rest.LoadTLSFiles(wanted)) // they are in the mirror
	config := rest.TLSClientConfig{
		Insecure: wanted.Insecure, ServerName: wanted.ServerName,
		CAData: wanted.CAData, CertData: wanted.CertData, KeyData: wanted.KeyData,
	}
	switch certificate := config.CertData; {
	case string(certificate) == nodeos.AdminCertificate && string(config.KeyData) == nodeos.AdminKey:
		config.CertData = k.API.Certificate
		config.KeyData = k.API.Key
	case bytes.Contains(certificate, []byte("placeholder")), bytes.Contains(certificate, []byte("system:node:")):
		k.NotSimulated("kubectl with a placeholder other than the administrator's certificate and key")
	}
	return config
}

// checkRequest sees each request, including those that follow a redirect. server is what the kubeconfig names.
func (k *invocation) checkRequest(server, target *url.URL) error {
	if target.Host != k.API.Address {
		k.NotSimulated("a redirect to %s", target.Host)
	}
	// These routes manage and describe the host's process, not the cluster.
	if route := path.Clean(target.Path); strings.HasPrefix(route, "/kuberow") || strings.HasPrefix(route, "/debug") {
		k.NotSimulated("a request for %s from a node", route)
	}
	host := server.Hostname()
	known := slices.Contains(k.APIHosts, host)
	if !known && host != "localhost" && host != "127.0.0.1" {
		k.NotSimulated("kubectl with the server %s instead of %s:6443", server.Host, k.APIHosts[0])
	}
	if !known || server.Port() != "6443" {
		return fmt.Errorf("dial tcp %s: connect: connection refused", server.Host)
	}
	if server.Scheme != "https" {
		return errors.New("client sent an HTTP request to an HTTPS server")
	}
	return nil
}

// requestTTY restores the effect of -t, which kubectl drops because the node's terminal is not one of the host.
func (k *invocation) requestTTY(r *http.Request) *http.Request {
	query := r.URL.Query()
	if !k.remoteTTY || query.Get("stdin") != "true" {
		return r
	}
	_, err := k.Call(nodeos.Call{Operation: nodeos.MakeRaw})
	cmdutil.CheckErr(err)
	query.Set("tty", "true")
	query.Del("stderr")
	r = r.Clone(r.Context())
	r.URL.RawQuery = query.Encode()
	return r
}
