package images_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"runtime"
	"strings"
	"testing"
	"time"

	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/images"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
)

func TestServersRespond(t *testing.T) {
	for _, test := range []struct{ command, path, want string }{
		{"docker.io/library/nginx:1.18-alpine", "/", "*nginx/1.18.0*Welcome to nginx!*"},
		{"nginxinc/nginx-unprivileged", ":8080", "*Welcome to nginx!*"},
		{"httpd:2.4.53@sha256:00", "/", "*Apache/2.4.53*It works!*"},
		{"registry.k8s.io/e2e-test-images/agnhost:2.53 netexec --http-port=80", "/clientip", "*10.244.0.2:*"},
		{"agnhost netexec", ":8080/echo?msg=hi&code=418", "HTTP/1.1 418*hi"},
		{"agnhost webhook", ":1234", "kuberow: the server on port 1234 of pod server is not simulated\n*"},
		{"alpine apk list", ":1234", "*\nserver\nkuberow: *simulated*"},
		{"registry.k8s.io/serve_hostname", ":9376", "*\nserver"},
		{"gcr.io/google-samples/kubernetes-bootcamp:v1", ":8080", "*Running on: server | v=1\n"},
		{"docker.io/jocatalin/kubernetes-bootcamp:v2", ":8080", "*v=2\n"},
		{"us-docker.pkg.dev/google-samples/containers/gke/hello-app:2.0", ":8080", "*2.0.0\nHostname: server\n"},
		{"hashicorp/http-echo -text=blue -listen :80", "/", "*\nblue\n"},
		{"registry.k8s.io/echoserver:1.4", ":8080", "*client_address=10.244.0.2\n*"},
		{"registry.k8s.io/goproxy:0.1", ":8080", "*not simulated\n"},
		{"dgkanatsios/simpleapp", ":8080", "*Hello world from server *"},
		{"ahmet/app-on-two-ports", ":5000/metrics", "*http.requests=0\n*"},
	} {
		c := newCluster(t)
		fields := strings.Fields(test.command)
		c.run("server", fields[0], append([]string(nil), fields[1:]...)...)
		c.run("client", "curlimages/curl", "10.244.0.1"+test.path, "-i").checkLog(test.want)
	}
}

func TestNamesakesAreUnknown(t *testing.T) {
	for _, reference := range []string{"", "bitnami/nginx", "localhost:5000/team/redis:7", "perl:5.34"} {
		if image := images.Lookup(reference); image.Known || image.Cmd != nil {
			t.Errorf("%q is known", reference)
		}
	}
}

func TestNginx(t *testing.T) {
	web := newCluster(t).run("web", "nginx:1.27.3")
	const page = " /usr/share/nginx/html/index.html; curl localhost"
	web.check("echo ahoy >"+page, 0, "ahoy\n")
	web.checkLog(`*127.0.0.1 - - [15/Jan/2027:08:00:00 +0000] "GET / HTTP/1.1" 200 5 "-" "curl/7.88.1" "-"` + "\n")
	web.check("chmod 600"+page, 0, "*403 Forbidden*")
	web.check("rm"+page, 0, "*403 Forbidden*")
	web.checkLog("*Permission denied*directory index of*")
	web.check("wget", 127, "*not found\n")
	web.check("dpkg -l", 126, "*not simulated\n")
	web.check("nginx", 1, "*Address already in use)\n")
	web.FS.User.UID = 1000
	web.check("nginx", 1, "*client_temp\" failed (13: Permission denied)\n")
	web.FS.User.UID = 0
	web.exec("nginx", "-s", "quit")
	if exit, done := web.Main().Result(); !done || exit.Code != 0 || len(web.host.Listeners()) > 0 {
		t.Errorf("after quit: %+v, done: %v, listeners: %v", exit, done, web.host.Listeners())
	}
}

func TestProbes(t *testing.T) {
	c := newCluster(t)
	changed := false
	host := c.run("locked", "agnhost", "liveness").host
	host.OnChange = func() { changed = true }
	probe := func(target, want string) {
		t.Helper()
		u, err := url.Parse(target)
		if err != nil {
			t.Fatal(err)
		}
		var got string
		done := func(status int, body string, err error) { got = fmt.Sprintf("%d %s %v", status, body, err) }
		c.kernel.Do(func() { host.ProbeHTTP(&http.Request{URL: u}, time.Second, done) })
		if !matches(want, got) {
			t.Errorf("%s: got %q, want %q", target, got, want)
		}
	}
	probe("http://10.244.0.1:8080/redirect?loc=/healthz", "200 ok <nil>")
	probe("http://10.244.0.1:8080/redirect?loc=http://other.test", "302 *")
	probe("http://10.244.0.1:81", "*dial tcp 10.244.0.1:81: connect: connection refused")
	probe("https://10.244.0.1:8080", "*server gave HTTP response to HTTPS client")
	c.advance(11 * time.Second)
	if !changed {
		t.Error("the server did not report that it became unhealthy")
	}
	probe("http://10.244.0.1:8080/healthz", "500 *")
}

func TestModelledUsage(t *testing.T) {
	c := newCluster(t)
	php := c.run("php", "registry.k8s.io/hpa-example")
	c.run("load", "busybox:1.28", "sh", "-c", "while sleep 0.01; do wget -q -O- http://web; done")
	cpu := c.run("cpu", "vish/stress", "-cpus", "2", "-mem-total", "150Mi")
	hog := c.run("hog", "polinux/stress", "stress", "--vm", "1", "--vm-bytes", "250M", "--vm-hang", "1")
	c.advance(10 * time.Second)
	if used := php.Usage().CPU; used.Truncate(time.Second) != 6*time.Second {
		t.Errorf("hpa-example used %v in 10s, want 6s to 7s", used)
	}
	if used := cpu.Usage(); used.CPU.Truncate(time.Second) != 20*time.Second || used.Memory>>20 != 150 {
		t.Errorf("stress used %+v, want 20s and 150 MiB", used)
	}
	if exit, _ := hog.Main().Result(); exit.Reason != kernel.ReasonMemory {
		t.Errorf("stress over its limit ended with %+v", exit)
	}
}

// send writes bytes to a pod's port 80 from outside the kernel, and returns the response.
func (p *pod) send(request string) string {
	conn, err := p.host.DialLoopback(80)
	if err != nil {
		p.cluster.Fatal(err)
	}
	defer conn.Close()
	go func() {
		fmt.Fprint(conn, request)
		_ = conn.(interface{ CloseWrite() error }).CloseWrite()
	}()
	response, err := io.ReadAll(conn)
	if err != nil {
		p.cluster.Fatal(err)
	}
	return string(response)
}

func TestDialFromOutside(t *testing.T) {
	c, web, locked := newSite(t)
	for request, want := range map[string]string{
		"HEAD / HTTP/1.1\nHost: a\n\nGET /a HTTP/1.1\nHost: a\n\n": "HTTP/1.1 200*\r\n\r\nHTTP/1.1 404*",
		"\x16": "HTTP/1.1 400*TLS*",

		"PUT / HTTP/1.1\nContent-Length: 9999999\n\n" + strings.Repeat("x", 2<<20): "HTTP/1.1 413*",
		"GET /" + strings.Repeat("x", 1<<20):                                       "HTTP/1.1 400*",
	} {
		if got := locked.send(request); !matches(want, got) {
			t.Errorf("%.40q: got %q, want %q", request, got, want)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for to, want := range map[netip.AddrPort]error{
		netip.AddrPortFrom(web.host.Addr, 80):    nil,
		netip.AddrPortFrom(web.host.Addr, 81):    network.ErrRefused,
		netip.AddrPortFrom(locked.host.Addr, 80): context.Canceled,
	} {
		if _, err := c.network.DialFrom(ctx, c.model.Addresses.External, netmodel.TCP, to); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", to, err, want)
		}
	}
}

// FuzzRequests checks that servers respond to any bytes. A handler that panics sends nothing.
func FuzzRequests(f *testing.F) {
	f.Add("GET /echo?code=204 HTTP/1.1\r\nHost: a")
	f.Add("POST /%2e%2e/etc HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0")
	f.Fuzz(func(t *testing.T, request string) {
		c := newCluster(t)
		for _, p := range []*pod{
			c.run("nginx", "nginx"), c.run("apache", "httpd"), c.run("busybox", "busybox", "httpd", "-fvv"),
			c.run("netexec", "agnhost", "netexec", "--http-port=80"),
		} {
			if got := p.send(request + "\r\n\r\n"); !strings.HasPrefix(got, "HTTP/1.1 ") {
				t.Errorf("%s responded with %q", p.Hostname, got)
			}
		}
	})
}

func TestIdleServersHaveNoGoroutineOrTimer(t *testing.T) {
	c := newCluster(t)
	before := runtime.NumGoroutine()
	for range 100 {
		c.run("web", "nginx").exec("curl", "localhost")
	}
	if added := runtime.NumGoroutine() - before; added >= 50 || !c.kernel.Next().IsZero() {
		t.Errorf("100 servers added %d goroutines, and the next timer is at %v", added, c.kernel.Next())
	}
}

func BenchmarkIdleNginx(b *testing.B) {
	heap := func() float64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return float64(stats.HeapAlloc)
	}
	c := newCluster(b)
	before := heap()
	for b.Loop() {
		c.run("web", "nginx")
	}
	b.ReportMetric((heap()-before)/float64(b.N), "retained-B/pod")
	runtime.KeepAlive(c)
}
