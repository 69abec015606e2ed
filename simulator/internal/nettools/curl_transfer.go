package nettools

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/options"
	"kuberow/simulator/internal/vfs"
)

const (
	maxCurlRedirects = 50
	clusterCAFile    = "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt"
)

// transfer is curl's work for one URL. Its steps return an exit status, which is 0 to continue.
type transfer struct {
	*kernel.Process
	options *options.Options
	output  options.Option // -o, -O or neither
	data    []byte
	started kernel.Instant

	first, url *url.URL // before and after redirects
	remote     netip.AddrPort
	conn       *network.Conn
	reply      network.Reply
	heads      string // of all responses
	size       int64
	refused    bool
}

func (t *transfer) failf(status int, format string, args ...any) int {
	if !t.options.Has("s") || t.options.Has("S") {
		t.Errorf("(%d) %s", status, fmt.Sprintf(format, args...))
	}
	return status
}

func (t *transfer) trace(prefix, text string) {
	if t.options.Has("v") {
		printHead(t.Process, prefix, text)
	}
}

func (t *transfer) milliseconds() int64 { return t.Monotonic().Sub(t.started).Milliseconds() }

func (t *transfer) disconnect() {
	if t.conn != nil {
		t.conn.Close()
	}
}

func (t *transfer) run(raw string) int {
	defer t.disconnect()
	t.first, _ = parseURL(raw) // connect reports a nil URL
	if t.first != nil {
		t.first = t.first.ResolveReference(&url.URL{}) // curl resolves the dots in a path itself
	}
	t.url = t.first
	for range maxCurlRedirects + 1 {
		for _, step := range []func() int{t.connect, t.handshake, t.request} {
			if status := step(); status != 0 {
				return status
			}
		}
		next := t.reply.Redirect()
		if next == nil || !t.options.Has("L") {
			return t.save()
		}
		t.url = next
		if t.reply.StatusCode < http.StatusTemporaryRedirect {
			t.data = nil
		}
		t.disconnect()
	}
	return t.failf(curlRedirects, "Maximum (%d) redirects followed", maxCurlRedirects)
}

func (t *transfer) connect() int {
	var port uint16
	if t.url != nil && t.url.Hostname() != "" {
		port, _ = network.Port(t.url) // 0 if it is invalid
	}
	if port == 0 {
		return t.failf(curlBadURL, "URL using bad/illegal format or missing URL")
	}
	requireHTTP(t.Process, t.url)
	host := t.url.Hostname()
	end := network.After(t.started, t.options.Seconds("m", 0))
	deadline := network.Earliest(end, network.After(t.Monotonic(), t.options.Seconds("connect-timeout", 0)))
	addrs, err := t.resolve(host, port, deadline)
	defer func() { explain(t.Process, host, err) }()
	if errors.Is(err, kernel.ErrTimeout) && !deadline.IsZero() && !t.Monotonic().Before(deadline) {
		return t.failf(curlTimeout, "Resolving timed out after %d milliseconds", t.milliseconds())
	} else if err != nil {
		return t.failf(curlResolve, "Could not resolve host: %s", host)
	}
	for _, addr := range addrs {
		t.remote = netip.AddrPortFrom(addr, port)
		t.trace("* ", fmt.Sprintf("  Trying %s...", t.remote))
		if t.conn, err = network.Dial(t.Process, t.remote, deadline); err == nil {
			t.trace("* ", fmt.Sprintf("Connected to %s (%s) port %d (#0)", host, addr, port))
			t.conn.Deadline = end
			return 0
		}
		t.trace("* ", fmt.Sprintf("connect to %s port %d failed: %v", addr, port, err))
	}
	if errors.Is(err, kernel.ErrTimeout) {
		return t.failf(curlTimeout, "Connection timed out after %d milliseconds", t.milliseconds())
	}
	t.refused = errors.Is(err, network.ErrRefused)
	return t.failf(curlConnect, "Failed to connect to %s port %d after %d ms: Couldn't connect to server",
		host, port, t.milliseconds())
}

func (t *transfer) resolve(host string, port uint16, deadline kernel.Instant) ([]netip.Addr, error) {
	for _, entry := range t.options.All("resolve") {
		if addr, ok := strings.CutPrefix(entry, fmt.Sprintf("%s:%d:", host, port)); ok {
			host = addr
		}
	}
	resolver := network.NewResolver(t.Process)
	resolver.Deadline = deadline
	return resolver.Resolve(host)
}

func (t *transfer) handshake() int {
	if t.url.Scheme != "https" {
		return 0
	}
	certificate := t.conn.StartTLS(t.url.Hostname())
	caFile := t.options.String("cacert", t.Getenv("CURL_CA_BUNDLE"))
	switch {
	case certificate == network.NoCertificate:
		return t.failf(curlHandshake, "error:0A00010B:SSL routines::wrong version number")
	case t.options.Has("k") || certificate == network.PublicCertificate:
		return 0
	case caFile == "":
		return t.failf(curlUntrusted, "SSL certificate problem: unable to get local issuer certificate")
	}
	ca, err := t.ReadFile(caFile)
	if err != nil {
		return t.failf(curlCAFile, "error setting certificate file: %s", caFile)
	}
	clusterCA, err := t.ReadFile(clusterCAFile)
	if err != nil || certificate != network.ClusterCertificate || !bytes.Contains(ca, bytes.TrimSpace(clusterCA)) {
		return t.NotSimulated("curl --cacert, except for the API with the pod's ca.crt,")
	}
	return 0
}

func (t *transfer) call() network.Call {
	o := t.options
	method := http.MethodGet
	header := append(baseHeaders(t.url, o.String("A", "curl/"+curlVersion)), "Accept: */*")
	if o.Has("I") {
		method = http.MethodHead
	} else if t.data != nil {
		method = http.MethodPost
		header = append(header, formContentType)
	}
	if o.Has("json") {
		header = overrideHeaders(header, []string{"Content-Type: application/json", "Accept: application/json"})
	}
	custom := append(o.All("H"), "Referer: "+o.String("e", ""))
	if slices.ContainsFunc(custom, func(line string) bool { return strings.HasPrefix(line, "@") }) {
		t.NotSimulated("curl -H @FILE")
	}
	if o.Has("u") {
		custom = append(custom, basicAuth(o.String("u", "")))
	}
	if t.url.Host != t.first.Host {
		custom = overrideHeaders(custom, []string{"Host:", "Authorization:", "Cookie:"})
	}
	for _, line := range custom {
		t.Work(len(custom) * len(line) / 16) // each is compared with the others
	}
	header = overrideHeaders(header, custom)
	return network.Call{Method: o.String("X", method), URL: t.url, Header: header, Body: t.data}
}

func (t *transfer) request() int {
	call := t.call()
	t.trace("> ", call.Head())
	reply, err := t.conn.RoundTrip(call)
	switch {
	case errors.Is(err, kernel.ErrTimeout):
		return t.timedOut()
	case errors.Is(err, network.ErrNotHTTP):
		return t.failf(curlUnsupported, "Received HTTP/0.9 when not allowed")
	case err != nil:
		return t.failf(curlEmptyReply, "Empty reply from server")
	}
	t.trace("< ", reply.Head)
	t.reply = reply
	t.heads = t.heads + reply.Head
	if t.options.Has("f") && reply.StatusCode >= http.StatusBadRequest {
		return t.failf(curlHTTPError, "The requested URL returned error: %d", reply.StatusCode)
	}
	return 0
}

func (t *transfer) timedOut() int {
	return t.failf(curlTimeout, "Operation timed out after %d milliseconds with %d bytes received",
		t.milliseconds(), t.size)
}

func (t *transfer) save() int {
	name := cmp.Or(t.output.Value, "-")
	heads := ""
	body := t.reply.Body
	if t.output.Name == "O" {
		name = remoteName(t.first)
	}
	if t.options.Has("i", "I") {
		heads = t.heads
	}
	if t.options.Has("I") {
		body = http.NoBody
	}
	var err error
	if t.options.Has("D") {
		err = t.write(t.options.String("D", ""), t.heads, http.NoBody)
	}
	if err == nil {
		err = t.write(name, heads, body)
	}
	switch {
	case errors.Is(err, kernel.ErrTimeout):
		return t.timedOut()
	case errors.Is(err, io.ErrUnexpectedEOF):
		return t.failf(curlPartial, "transfer closed with outstanding read data remaining")
	case err != nil:
		return t.failf(curlWrite, "Failure writing output to destination")
	}
	return 0
}

func (t *transfer) write(name, heads string, body io.Reader) (err error) {
	out := t.Stdout()
	if name != "-" {
		if out, err = t.Open(name, vfs.Overwrite); err != nil {
			return err
		}
		defer out.Close()
	}
	if _, err = io.WriteString(out, heads); err == nil {
		t.size, err = kernel.Copy(out, body)
	}
	return err
}
