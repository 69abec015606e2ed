package wire

import (
	"crypto/rand"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/internal/base/lazyregexp"
)

// An Endpoint is what a kubeconfig says about a proxy: its password, certificate and ports. One proxy after another can
// serve it, so a kubeconfig that one command has changed or copied still works in the next.
type Endpoint struct {
	password string
	key      *certificate
	ports    map[string]*tunnels // by the URL of the server that a direct listener stands for, or ownPort
	closed   chan struct{}
	sockets  []net.Listener
}

// ownPort is the key of the port that a kubeconfig's proxy-url names.
const ownPort = ""

// NewEndpoint makes up the credentials for the servers of a kubeconfig.
func NewEndpoint(config *clientcmdapi.Config) (*Endpoint, error) {
	key, err := newCertificate(hosts(config))
	if err != nil {
		return nil, err
	}
	return (&Endpoint{password: strings.ToLower(rand.Text()), key: key}).withNewPorts(), nil
}

// withNewPorts returns an endpoint that accepts the same credentials.
func (e *Endpoint) withNewPorts() *Endpoint {
	return &Endpoint{password: e.password, key: e.key, ports: map[string]*tunnels{}, closed: make(chan struct{})}
}

// listen returns a listener that accepts a port's connections until done is closed. The port itself stays open. If it
// is new, it gets the preferred number unless that is taken.
func (e *Endpoint) listen(name string, preferred int, done <-chan struct{}) (net.Listener, error) {
	if e.ports[name] == nil {
		socket, err := net.Listen("tcp", net.JoinHostPort(loopback, strconv.Itoa(preferred)))
		if err != nil {
			socket, err = net.Listen("tcp", loopback+":0")
		}
		if err != nil {
			return nil, fmt.Errorf("listen on loopback: %w", err)
		}
		port := &tunnels{conns: make(chan net.Conn), closed: e.closed, address: socket.Addr()}
		go acceptAll(socket, port.add)
		e.ports[name] = port
		e.sockets = append(e.sockets, socket)
	}
	return &tunnels{conns: e.ports[name].conns, closed: done, address: e.ports[name].address}, nil
}

func acceptAll(listener net.Listener, handle func(net.Conn)) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		handle(conn)
	}
}

var loopbackAddress = lazyregexp.New(`127\.0\.0\.1:\d+`)

// Token returns what a command's kubeconfig has in place of a user's credentials.
func (e *Endpoint) Token(user string) string { return e.password + "." + url.PathEscape(user) }

// Redirect replaces the addresses of e in a kubeconfig with those of another proxy for the same servers.
func (e *Endpoint) Redirect(kubeconfig []byte, to *Proxy) []byte {
	return loopbackAddress().ReplaceAllFunc(kubeconfig, func(address []byte) []byte {
		for name, port := range e.ports {
			if port.address.String() == string(address) {
				return []byte(to.endpoint.ports[name].address.String())
			}
		}
		return address
	})
}

// Close frees the ports.
func (e *Endpoint) Close() {
	close(e.closed)
	for _, socket := range e.sockets {
		_ = socket.Close() // nothing is buffered
	}
}
