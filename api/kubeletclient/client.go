// Package kubeletclient is the API server's client for kubelets on other machines, and for their pods.
//
// Every request opens its own connection. That costs a TLS handshake, but a pooled connection to a machine that has
// lost power would hang instead of failing.
package kubeletclient

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	defaultPort  = 10250
	maxErrorBody = 4096
)

// Client connects to kubelets and pods. All fields are required.
type Client struct {
	TLS          *tls.Config
	AddressTypes []string      // of a Node's addresses, in order of preference
	Timeout      time.Duration // for the start of the TLS handshake

	Dial   func(ctx context.Context, network, address string) (net.Conn, error) // has its own timeout
	Node   func(ctx context.Context, name string) (*corev1.Node, error)
	Routes func() ([]netip.Prefix, error) // of this machine, without the default route
}

// Locate returns the URL of a node's kubelet, and a transport whose connection errors name the node.
func (c *Client) Locate(ctx context.Context, name string) (*url.URL, *http.Transport, error) {
	node, err := c.Node(ctx, name)
	if err != nil {
		return nil, nil, err
	}
	host := c.preferredAddress(node)
	if host == "" {
		return nil, nil, Unreachable(name, fmt.Errorf("it has no address of the types %s; see %s",
			strings.Join(c.AddressTypes, ", "), "--kubelet-preferred-address-types"))
	}
	port := cmp.Or(int(node.Status.DaemonEndpoints.KubeletEndpoint.Port), defaultPort)
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := c.Dial(ctx, network, address)
		if err != nil {
			return nil, Unreachable(name, err)
		}
		_ = conn.SetReadDeadline(time.Now().Add(c.Timeout)) // if the connection is broken, so is the first read
		return &greetedConn{Conn: conn, node: name}, nil
	}
	location := &url.URL{Scheme: "https", Host: net.JoinHostPort(host, strconv.Itoa(port))}
	return location, &http.Transport{DialContext: dial, TLSClientConfig: c.TLS.Clone(), DisableKeepAlives: true}, nil
}

func (c *Client) preferredAddress(node *corev1.Node) string {
	for _, kind := range c.AddressTypes {
		for _, a := range node.Status.Addresses {
			if string(a.Type) == kind {
				return a.Address
			}
		}
	}
	return ""
}

// Unreachable returns the API error for a failed connection to a node. An API error is returned as it is.
func Unreachable(node string, err error) error {
	if known := (*apierrors.StatusError)(nil); errors.As(err, &known) {
		return known
	}
	return apierrors.NewServiceUnavailable(fmt.Sprintf("node %s is unreachable: %v", node, err))
}

// greetedConn clears its read deadline at the first byte. The kernel accepts connections for a kubelet that hangs,
// and the libraries that upgrade connections would wait forever for its handshake.
type greetedConn struct {
	net.Conn
	node  string
	first sync.Once
}

func (c *greetedConn) Read(p []byte) (n int, err error) {
	n, err = c.Conn.Read(p)
	c.first.Do(func() {
		if err != nil {
			err = Unreachable(c.node, err)
		} else {
			err = c.SetReadDeadline(time.Time{})
		}
	})
	return n, err
}

// get returns the body of a successful response. The caller closes it.
func (c *Client) get(ctx context.Context, node string, target url.URL, insecure bool) (io.ReadCloser, error) {
	location, transport, err := c.Locate(ctx, node)
	if err != nil {
		return nil, err
	}
	if insecure {
		transport.TLSClientConfig.InsecureSkipVerify = true
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, location.ResolveReference(&target).String(), nil)
	if err != nil {
		return nil, Unreachable(node, err)
	}
	response, err := transport.RoundTrip(request) // which follows no redirects
	if err != nil {
		return nil, Unreachable(node, err)
	}
	if response.StatusCode == http.StatusOK {
		return response.Body, nil
	}
	defer func() { _ = response.Body.Close() }()
	body, _ := io.ReadAll(io.LimitReader(response.Body, maxErrorBody)) // the status code is enough
	return nil, responseError(node, response.StatusCode, strings.TrimSpace(string(body)))
}

func responseError(node string, code int, body string) error {
	switch code {
	case http.StatusBadRequest:
		return apierrors.NewBadRequest(body)
	case http.StatusNotFound:
		return &apierrors.StatusError{ErrStatus: metav1.Status{
			Status: metav1.StatusFailure, Code: http.StatusNotFound, Reason: metav1.StatusReasonNotFound,
			Message: fmt.Sprintf("node %s: %s", node, body),
		}}
	case http.StatusUnauthorized, http.StatusForbidden: // with these codes, kubectl would blame its user
		return apierrors.NewServiceUnavailable(fmt.Sprintf(
			"the kubelet of node %s rejected the API server (%s); its client certificate must be signed by the "+
				"kubelet's CA and bound to the ClusterRole system:kubelet-api-admin", node, body))
	}
	return apierrors.NewInternalError(fmt.Errorf("the kubelet of node %s returned status %d: %s", node, code, body))
}

// Logs copies the log of the container that o names to w.
func (c *Client) Logs(ctx context.Context, pod *corev1.Pod, o *corev1.PodLogOptions, w io.Writer) error {
	target := url.URL{
		Path: "/containerLogs/" + pod.Namespace + "/" + pod.Name + "/" + o.Container, RawQuery: logQuery(o).Encode(),
	}
	body, err := c.get(ctx, pod.Spec.NodeName, target, o.InsecureSkipTLSVerifyBackend)
	if err != nil {
		return err
	}
	defer func() { _ = body.Close() }()
	if o.Follow { // send the response header now; the container may stay silent
		if _, err := w.Write(nil); err != nil {
			return err
		}
	}
	_, err = io.Copy(w, body)
	return err
}

func logQuery(o *corev1.PodLogOptions) url.Values {
	query := url.Values{}
	for name, on := range map[string]bool{"follow": o.Follow, "previous": o.Previous, "timestamps": o.Timestamps} {
		if on {
			query.Set(name, "true")
		}
	}
	numbers := map[string]*int64{"sinceSeconds": o.SinceSeconds, "tailLines": o.TailLines, "limitBytes": o.LimitBytes}
	for name, n := range numbers {
		if n != nil {
			query.Set(name, strconv.FormatInt(*n, 10))
		}
	}
	if o.SinceTime != nil {
		query.Set("sinceTime", o.SinceTime.Format(time.RFC3339))
	}
	if o.Stream != nil && *o.Stream != corev1.LogStreamAll {
		query.Set("stream", *o.Stream)
	}
	return query
}
