package wire

// Some clients, such as the Python one, ignore a kubeconfig's proxy-url. So each server also gets a direct listener on
// loopback, whose address replaces the server's. The proxy-url stays, so that --server still passes through the proxy.

import (
	"fmt"
	"hash/crc32"
	"net"
	"net/http"
	"net/url"
	"strings"
)

const (
	loopback  = "127.0.0.1"
	anonymous = "kuberow-wire-anonymous" // the user of a context that has none
)

// DirectKubeconfig is Kubeconfig with the addresses of direct listeners, which it opens.
func (p *Proxy) DirectKubeconfig() ([]byte, error) {
	config := p.config.DeepCopy()
	listeners := map[string]string{} // by the server's scheme, host and port
	for _, c := range config.Clusters {
		u, err := url.Parse(c.Server)
		if err != nil || u.Host == "" {
			continue // the client reports it, if it uses this cluster
		}
		server := u.Scheme + "://" + u.Host
		if u.Scheme == "https" && u.Port() == "" {
			server += ":443"
		}
		if listeners[server] == "" {
			if listeners[server], err = p.listenDirect(server); err != nil {
				return nil, err
			}
		}
		u.Scheme = "https"
		u.Host = listeners[server]
		c.Server = u.String()
	}
	return p.kubeconfig(config)
}

// listenDirect accepts TLS connections for a server until the proxy closes. It prefers the same port on every run,
// because kubectl caches discovery by address. The range is below those of node ports and ephemeral ports.
func (p *Proxy) listenDirect(server string) (address string, err error) {
	port := 20000 + int(crc32.ChecksumIEEE([]byte(server))%10000)
	listener, err := p.endpoint.listen(server, port, p.tunnels.closed)
	if err != nil {
		return "", err
	}
	address = listener.Addr().String()
	p.direct.Store(address, server)
	p.passing.Go(func() {
		acceptAll(listener, func(conn net.Conn) { p.tunnels.add(&tunnel{Conn: conn, target: address, direct: true}) })
	})
	return address, nil
}

// serverBehind returns the real URL of a server that the command's kubeconfig names by its direct listener.
func (p *Proxy) serverBehind(direct string) (string, error) {
	if u, err := url.Parse(direct); err == nil {
		if server, found := p.direct.Load(u.Host); found {
			return fmt.Sprint(server, u.Path), nil
		}
	}
	return "", fmt.Errorf("the current context's server, %s, is not one of replay's", direct)
}

// admitsDirect reports whether to forward a request from a direct listener, which any local process can reach. A token
// of the client's own is left to the server to check, unless that would lend the client the user's own proxy.
func (p *Proxy) admitsDirect(r *http.Request, server string) bool {
	given := r.Header.Get("Authorization")
	return strings.HasPrefix(given, "Bearer "+p.endpoint.password+".") ||
		given != "" && p.config.Clusters[p.upstream.clusterAt(server)].ProxyURL == ""
}
