package hostnet

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	certutil "k8s.io/client-go/util/cert"

	"kuberow/internal/model/netmodel"
	"kuberow/internal/model/netmodel/build"
	"kuberow/internal/model/netmodel/modeltest"
)

const manifest = `
services:
- metadata: {namespace: a, name: web}
  spec:
    clusterIP: 10.96.1.1
    ports:
    - {name: http, port: 80, protocol: TCP}
    - {name: echo, port: 7, protocol: UDP}
    - {name: blocked, port: 81, protocol: TCP}
    - {name: empty, port: 82, protocol: TCP}
endpointSlices:
- metadata: {namespace: a, labels: {kubernetes.io/service-name: web}}
  ports: [{name: http, port: %d}, {name: echo, port: %d, protocol: UDP}, {name: blocked, port: 1}]
  endpoints: [{addresses: [127.0.0.1]}]
ingressClasses: [{metadata: {name: kuberow}, spec: {controller: kuberow.dev/ingress}}]
ingresses:
- metadata: {namespace: a, name: shop}
  spec:
    tls: [{hosts: [shop.test], secretName: cert}]
    rules:
    - host: shop.test
      http:
        paths:
        - {path: /app, backend: {service: {name: web, port: {name: http}}}}
        - {path: /blocked, backend: {service: {name: web, port: {number: 81}}}}
        - {path: /empty, backend: {service: {name: web, port: {number: 82}}}}
`

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func backend(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/app/socket":
		conn, in, _ := w.(http.Hijacker).Hijack()
		_, _ = io.WriteString(conn, "HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
		_, _ = io.CopyN(conn, in, 4)
		_ = conn.Close()
	case "/app/old":
		http.Redirect(w, r, "http://"+r.Host+"/app/new", http.StatusFound)
	case "/app/redirect":
		http.Redirect(w, r, r.URL.RawQuery, http.StatusFound)
	case "/app/headers":
		_ = r.Header.WriteSubset(w, map[string]bool{"User-Agent": true, "Connection": true})
	default:
		_, _ = fmt.Fprintf(w, "%s://%s%s", r.Header.Get("X-Forwarded-Proto"), r.Host, r.RequestURI)
	}
}

func echo(socket *net.UDPConn) {
	for buffer := make([]byte, 100); ; {
		n, from, err := socket.ReadFrom(buffer)
		if err != nil {
			return
		}
		_, _ = socket.WriteTo(buffer[:n], from)
	}
}

func start(t *testing.T) (*Gateway, build.Objects) {
	web := httptest.NewServer(http.HandlerFunc(backend))
	udp := must(net.ListenUDP("udp", &net.UDPAddr{IP: loopback.AsSlice()}))
	go echo(udp)
	model, objects := modeltest.Parse(t,
		fmt.Sprintf(manifest, web.Listener.Addr().(*net.TCPAddr).Port, udp.LocalAddr().(*net.UDPAddr).Port))
	g := New(t.Context(), Config{
		Model: func() *netmodel.Model { return model }, Now: time.Now, Logger: slog.New(slog.DiscardHandler),
		Dial: func(_ context.Context, _ netip.Addr, p netmodel.Protocol, to netip.AddrPort) (net.Conn, error) {
			if to.Port() == 1 {
				return nil, context.DeadlineExceeded
			}
			return net.Dial(strings.ToLower(string(p)), to.String())
		},
		Secret: func(context.Context, netmodel.Ref) (*corev1.Secret, error) {
			cert, key, err := certutil.GenerateSelfSignedCertKey("shop.test", nil, nil)
			return &corev1.Secret{Data: map[string][]byte{"tls.crt": cert, "tls.key": key}}, err
		},
	})
	var running sync.WaitGroup
	running.Go(g.Run)
	t.Cleanup(func() { running.Wait(); web.Close(); _ = udp.Close() })
	return g, objects
}

var transport = &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, ForceAttemptHTTP2: true}

func expect(t *testing.T, url, want string) *http.Response {
	t.Helper()
	response := must(transport.RoundTrip(must(http.NewRequest(http.MethodGet, url, nil))))
	defer response.Body.Close()
	got := fmt.Sprintf("%d %s", response.StatusCode, must(io.ReadAll(response.Body)))
	if !strings.HasPrefix(got, want) {
		t.Errorf("%s: got %q, want %q", url, got, want)
	}
	return response
}

func expectEcho(t *testing.T, conn io.ReadWriteCloser) {
	t.Helper()
	defer conn.Close()
	reply := make([]byte, must(io.WriteString(conn, "ping")))
	_, err := io.ReadFull(conn, reply)
	if string(reply) != "ping" {
		t.Errorf("got %q, %v", reply, err)
	}
}

func TestService(t *testing.T) {
	g, objects := start(t)
	svc := objects.Services[0]
	urls := must(g.ServiceURLs(svc, ""))
	g.SyncService(build.Ref(svc), svc) // must keep the ports that were opened on request
	expect(t, urls[0].URL, "200 ://127.0.0.1:")
	expectEcho(t, must(net.Dial("udp", strings.TrimPrefix(urls[1].URL, "udp://"))))
	if _, err := http.Get(urls[3].URL); err == nil || urls[3].Warning == "" {
		t.Errorf("port without endpoints: got %v and %+v", err, urls[3])
	}
	g.SyncService(build.Ref(svc), nil)
	if len(g.listeners) > 0 {
		t.Errorf("a deleted Service still has %d listeners", len(g.listeners))
	}
}

func TestIngress(t *testing.T) {
	g, objects := start(t)
	ing := objects.Ingresses[0]
	urls := must(g.IngressURLs(ing, "", false))
	g.SyncIngress(build.Ref(ing))
	app := urls[0].URL
	expect(t, app+"/a%2Fb?x=1;2", "200 http://shop.test/app/a%2Fb?x=1;2")
	expect(t, app+"le", "404")
	expect(t, urls[1].URL, "504")
	expect(t, urls[2].URL, "503")
	if got := expect(t, app+"/old", "302").Header.Get("Location"); got != app+"/new" {
		t.Errorf("redirected to %s", got)
	}

	secure := expect(t, must(g.IngressURLs(ing, "", true))[0].URL, "200 https://shop.test/app")
	if err := secure.TLS.PeerCertificates[0].VerifyHostname("shop.test"); err != nil || secure.ProtoMajor != 2 {
		t.Errorf("got %s, %v", secure.Proto, err)
	}

	upgrade := must(http.NewRequest(http.MethodGet, app+"/socket", nil))
	upgrade.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {"websocket"}}
	expectEcho(t, must(transport.RoundTrip(upgrade)).Body.(io.ReadWriteCloser))
}

func TestIngressReplacesTheClientsForwardingHeaders(t *testing.T) {
	g, objects := start(t)
	for secure, want := range map[bool]string{
		false: "X-Forwarded-Port: 80\r\nX-Forwarded-Proto: http",
		true:  "X-Forwarded-Port: 443\r\nX-Forwarded-Proto: https",
	} {
		app := must(g.IngressURLs(objects.Ingresses[0], "", secure))[0].URL
		request := must(http.NewRequest(http.MethodGet, app+"/headers", nil))
		for _, name := range []string{"Forwarded", "X-Forwarded-Port", "X-Forwarded-Prefix", "X-Real-IP"} {
			request.Header.Set(name, "forged")
		}
		response := must(transport.RoundTrip(request))
		got := string(must(io.ReadAll(response.Body)))
		_ = response.Body.Close()
		if strings.Contains(got, "forged") || !strings.Contains(got, want+"\r\nX-Real-Ip: 127.0.0.1\r\n") {
			t.Errorf("%s: the backend received\n%s", app, got)
		}
	}
}

func TestIngressTranslatesRedirectsToTheDefaultPort(t *testing.T) {
	g, objects := start(t)
	plain := must(g.IngressURLs(objects.Ingresses[0], "", false))[0].URL
	secure := must(g.IngressURLs(objects.Ingresses[0], "", true))[0].URL
	for _, c := range [][3]string{
		{plain, "http://shop.test:80/app", plain},
		{secure, "https://SHOP.test:443/app", secure},
		{plain, "http://shop.test:443/app", "http://shop.test:443/app"},
		{plain, "http://other.test:80/app", "http://other.test:80/app"},
	} {
		if got := expect(t, c[0]+"/redirect?"+c[1], "302").Header.Get("Location"); got != c[2] {
			t.Errorf("a redirect to %s became %s, want %s", c[1], got, c[2])
		}
	}
}

type enforcement struct{ err error }

func (e enforcement) PolicyError() error { return e.err }

func TestATimeoutNamesOnlyAPolicyThatBlocks(t *testing.T) {
	const pod = `
pods: [{metadata: {namespace: a, name: web, uid: web}, status: {podIP: 10.112.0.2}}]
policies: [{metadata: {namespace: %s, name: guard}, spec: {policyTypes: [Ingress], ingress: [%s]}}]
`
	for name, c := range map[string]struct {
		namespace, rule string
		unenforced      error
		blocks          bool
	}{
		"no policy selects the pod":  {namespace: "b"},
		"the policy admits the port": {namespace: "a", rule: "{ports: [{port: 1}]}"},
		"policies are not enforced":  {namespace: "a", unenforced: errors.ErrUnsupported},
		"the policy blocks":          {namespace: "a", blocks: true},
	} {
		t.Run(name, func(t *testing.T) {
			text := strings.Replace(fmt.Sprintf(manifest, 2, 3), "127.0.0.1", "10.112.0.2", 1)
			model, objects := modeltest.Parse(t, text+fmt.Sprintf(pod, c.namespace, c.rule))
			g := New(t.Context(), Config{
				Model: func() *netmodel.Model { return model }, Now: time.Now, Logger: slog.New(slog.DiscardHandler),
				Policies: enforcement{c.unenforced},
				Dial: func(context.Context, netip.Addr, netmodel.Protocol, netip.AddrPort) (net.Conn, error) {
					return nil, context.DeadlineExceeded
				},
			})
			var running sync.WaitGroup
			running.Go(g.Run)
			t.Cleanup(running.Wait)
			u := must(g.IngressURLs(objects.Ingresses[0], "", false))[1]
			response := must(http.Get(u.URL))
			defer response.Body.Close()
			body := string(must(io.ReadAll(response.Body)))
			if !strings.HasPrefix(body, "504") {
				t.Errorf("got %q", body)
			}
			for _, message := range []string{body, u.Warning} {
				if strings.Contains(message, "NetworkPolicy") != c.blocks ||
					strings.Contains(message, "a/guard") != c.blocks {
					t.Errorf("got %q", message)
				}
			}
		})
	}
}
