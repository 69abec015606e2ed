package network

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/textproto"
	"net/url"
	"strings"
	"time"

	"kuberow/internal/model/imagemodel"
	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/kernel"
)

const (
	ingressDialTimeout = 5 * time.Second
	ingressReadTimeout = time.Minute
)

// serveIngress proxies a pod's request to an Ingress or a Gateway. The proxy behind the host's listeners uses
// goroutines and real timers, so it would make runs differ.
func (n *Network) serveIngress(r *Request) Response {
	m := n.config.Model()
	entry, ok := m.Entry(r.Conn.Local)
	if !ok { // see ListenAsIngress
		entry = netmodel.Entry{Secure: r.Conn.secure}
	}
	d := n.balancer.Decide(m, netmodel.Request{
		Entry: entry, Client: r.Conn.Remote.Addr(), ServerName: r.Conn.serverName,
		Method: r.Method, Host: r.Host, URL: r.URL, Header: textproto.MIMEHeader(r.Header),
	}, n.kernel.Now())
	failed := func(status int, format string, args ...any) {
		if report := n.config.OnFailure; report != nil && status >= http.StatusBadRequest {
			what := fmt.Sprintf("It got %d, because ", status) + fmt.Sprintf(format, args...) + "."
			report(imagemodel.Guess{Kind: imagemodel.ProxiedError, Path: r.Host + r.URL.Path, What: what})
		}
	}
	if d.Status != 0 {
		failed(d.Status, "%s", d.Reason)
		response := ingressError(d.Status)
		header := http.Header{}
		d.EditResponse(textproto.MIMEHeader(header))
		response.Header = append(response.Header, HeaderLines(header)...)
		return response
	}
	call := forwarded(r, &d)
	// The client waits for the sum of all delays. The attempts themselves are made at once.
	for waited := time.Duration(0); ; waited += d.Retry.Backoff {
		conn, err := n.connect(m, m.Peer(m.Addresses.Ingress), d.Endpoint)
		r.relay(conn, err)
		if err != nil {
			response := backendError(err, ingressDialTimeout)
			waited += response.Delay
			if unknownServer(err) == "" && d.NextAttempt(netmodel.NoConnection) {
				continue
			}
			failed(response.Status, "the proxy could not connect to port %d of Service %s's pod",
				d.Endpoint.Port(), d.Service)
			response.Delay = waited
			return response
		}
		conn.Timeout = ingressReadTimeout
		reply, err := conn.RoundTrip(call)
		if err != nil {
			conn.Close()
			response := backendError(err, 0)
			response.Delay = waited
			return response
		}
		if d.NextAttempt(reply.StatusCode) {
			conn.Close()
			continue
		}
		failed(reply.StatusCode, "the proxy passed it to Service %s with the path %s, and that is its pod's response",
			d.Service, d.URL.Path)
		d.EditResponse(textproto.MIMEHeader(reply.Header))
		return Response{
			Status: reply.StatusCode, Header: HeaderLines(reply.Header),
			Stream: proxiedBody{reply.Body, conn}, Length: reply.ContentLength, Delay: waited,
		}
	}
}

func forwarded(r *Request, d *netmodel.Decision) Call {
	scheme := "http"
	port := "80"
	if r.Conn.secure {
		scheme = "https"
		port = "443"
	}
	// Backends trust these headers, so none may come from the client.
	maps.DeleteFunc(r.Header, func(name string, _ []string) bool {
		return name == "Forwarded" || strings.HasPrefix(name, "X-Forwarded-")
	})
	r.Header.Set("X-Real-Ip", r.Conn.Remote.Addr().String())
	r.Header.Set("X-Forwarded-For", r.Conn.Remote.Addr().String())
	r.Header.Set("X-Forwarded-Host", r.Host)
	r.Header.Set("X-Forwarded-Port", cmp.Or((&url.URL{Host: r.Host}).Port(), port))
	r.Header.Set("X-Forwarded-Proto", scheme)
	host := d.EditRequest(textproto.MIMEHeader(r.Header))
	header := append([]string{"Host: " + host}, HeaderLines(r.Header)...)
	return Call{Method: r.Method, URL: &d.URL, Header: header, Body: r.Data}
}

func backendError(err error, timeout time.Duration) Response {
	if !errors.Is(err, kernel.ErrTimeout) {
		return ingressError(http.StatusBadGateway)
	}
	response := ingressError(http.StatusGatewayTimeout)
	response.Delay = timeout
	return response
}

func ingressError(status int) Response {
	return Text(status, fmt.Sprintf("%d %s\n", status, http.StatusText(status)))
}

type proxiedBody struct {
	io.Reader
	conn *Conn
}

func (b proxiedBody) Close() error {
	b.conn.Close()
	return nil
}
