package wire

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// upstream is an API server as one user reaches it.
type upstream struct {
	address *url.URL
	h1, h2  http.RoundTripper
}

func (u *upstream) transport(r *http.Request) http.RoundTripper {
	if r.ProtoMajor == 2 {
		return u.h2
	}
	return u.h1
}

// upstreams are made at the first request of a user to a server, and kept, since connections are.
type upstreams struct {
	config *clientcmdapi.Config
	mu     sync.Mutex
	made   map[[2]string]*upstream
	added  map[string]*clientcmdapi.AuthInfo // users that a command has put into its kubeconfig
}

// addKeyPair returns the name of a user who has only this client certificate.
func (u *upstreams) addKeyPair(certificate, key []byte) (user string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	user = string(certificate) // which no user of the kubeconfig has as a name
	if u.added == nil {
		u.added = map[string]*clientcmdapi.AuthInfo{}
	}
	u.added[user] = &clientcmdapi.AuthInfo{ClientCertificateData: certificate, ClientKeyData: key}
	return user
}

// of is the server at an address, for a user of the kubeconfig; "" is nobody.
func (u *upstreams) of(address, user string) (*upstream, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	key := [2]string{address, user}
	if up := u.made[key]; up != nil {
		return up, nil
	}
	config := u.config.DeepCopy()
	if u.added[user] != nil {
		config.AuthInfos = u.added
	}
	config.CurrentContext, config.Contexts = "wire", map[string]*clientcmdapi.Context{"wire": {Cluster: u.clusterAt(address), AuthInfo: user}}
	rc, err := clientcmd.NewDefaultClientConfig(*config, &clientcmd.ConfigOverrides{}).ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("read the kubeconfig: %w", err)
	}
	rc.Host = address // which --server can have changed
	up, err := newUpstream(rc)
	if err != nil {
		return nil, err
	}
	if u.made == nil {
		u.made = map[[2]string]*upstream{}
	}
	u.made[key] = up
	return up, nil
}

// clusterAt finds the cluster whose server an address is; the current one stands in for an address that the kubeconfig does not have.
func (u *upstreams) clusterAt(address string) string {
	for _, name := range slices.Sorted(maps.Keys(u.config.Clusters)) {
		server, err := url.Parse(u.config.Clusters[name].Server)
		if err == nil && server.Port() == "" && server.Scheme == "https" {
			server.Host += ":443"
		}
		if err == nil && server.Scheme+"://"+server.Host == address {
			return name
		}
	}
	return u.config.Contexts[u.config.CurrentContext].Cluster
}

// newUpstream makes the transports of a user, which change nothing that passes.
func newUpstream(config *rest.Config) (*upstream, error) {
	address, err := url.Parse(strings.TrimSuffix(config.Host, "/"))
	if err != nil {
		return nil, fmt.Errorf("read the server's address: %w", err)
	}
	config.UserAgent, config.Impersonate = "", rest.ImpersonationConfig{} // the client says these itself
	tlsConfig, err := rest.TLSConfigFor(config)
	if err != nil {
		return nil, fmt.Errorf("read certificates of the kubeconfig: %w", err)
	}
	proxy := config.Proxy
	if proxy == nil {
		proxy = http.ProxyFromEnvironment
	}
	transport := func(http2 bool) (http.RoundTripper, error) {
		t := &http.Transport{TLSClientConfig: tlsConfig.Clone(), Proxy: proxy, DisableCompression: true, MaxIdleConnsPerHost: idlePerHost, Protocols: new(http.Protocols)}
		t.Protocols.SetHTTP1(true)
		t.Protocols.SetHTTP2(http2)
		return rest.HTTPWrappersForConfig(config, t)
	}
	up := &upstream{address: address}
	if up.h1, err = transport(false); err == nil {
		up.h2, err = transport(true)
	}
	if err != nil {
		return nil, fmt.Errorf("read credentials of the kubeconfig: %w", err)
	}
	return up, nil
}

// idlePerHost is enough for a client that asks many things side by side.
const idlePerHost = 100
