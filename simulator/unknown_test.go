package simulator

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet/simapi"
)

func scripted(image, script string) corev1.Container {
	return corev1.Container{Image: image, Command: []string{"sh", "-c", script}}
}

func nginxWith(directives string) corev1.Container {
	return scripted("nginx", "echo 'server { "+directives+" }' >/etc/nginx/conf.d/default.conf; nginx -g 'daemon off;'")
}

func TestModelledServerNeverBecomesAPlaceholder(t *testing.T) {
	withArgs := func(image string, args ...string) corev1.Container { return corev1.Container{Image: image, Args: args} }
	for name, test := range map[string]struct {
		spec corev1.Container
		open int32 // the port that gives the error, if the container has one
	}{
		"nginx directive":    {nginxWith("listen 81; deny all;"), 81},
		"nginx flag":         {spec: withArgs("nginx", "nginx", "-p", "/srv")},
		"nginx address":      {spec: nginxWith("listen web.test:80;")},
		"script before":      {spec: scripted("nginx", "perl -v; nginx -g 'daemon off;'")},
		"script after":       {spec: scripted("nginx", "nginx; perl -v")},
		"httpd":              {scripted("httpd", "sed -i s/80/81/ conf/httpd.conf; httpd-foreground"), 81},
		"httpd flag":         {spec: withArgs("httpd", "httpd-foreground", "-X")},
		"Redis setting":      {withArgs("redis", "--databases", "2"), 6379},
		"Redis with TLS":     {withArgs("redis", "--port", "0", "--tls-port", "81"), 81},
		"Redis include":      {spec: withArgs("redis", "--include", "/conf")},
		"agnhost subcommand": {spec: withArgs("agnhost", "webhook")},
		"agnhost flag":       {spec: withArgs("agnhost", "netexec", "--delay-shutdown=1")},
		"http-echo flag":     {spec: withArgs("hashicorp/http-echo", "-version")},
		"BusyBox setting":    {withArgs("busybox", "httpd", "-f", "-p", "81", "-c", "/conf"), 81},
		"BusyBox file":       {scripted("busybox", "echo D:* >/etc/httpd.conf; httpd -f"), 80},
		"BusyBox flag":       {spec: withArgs("busybox", "httpd", "-f", "-i")},
		"another script":     {spec: withArgs("node-hello", "node", "other.js")},
	} {
		t.Run(name, func(t *testing.T) {
			p := startGuessedPod(t, test.spec)
			for _, port := range []int32{80, 81, 5678, 6379, 8080} {
				got := p.get(t, port, "/")
				isError := strings.Contains(got, "is not simulated") && !strings.Contains(got, "200 OK")
				if port == test.open && !isError || port != test.open && !strings.Contains(got, "refused") {
					t.Errorf("port %d: got %q", port, got)
				}
			}
			events := p.Report(t.Context()).Events
			if !slices.ContainsFunc(events, func(e simapi.Event) bool { return e.Reason == "NotSimulated" }) {
				t.Errorf("got the events %+v", events)
			}
			if test.open == 0 && !slices.ContainsFunc(events, isPortReport) {
				t.Errorf("trace is not told that the ports are unknown: %+v", events)
			}
			// Only a server that runs can show that a port is wrong.
			result, _ := p.Poll(p.id, simapi.Action{Name: "Readiness probe", Probe: true, Port: 1})
			if (result.Err != nil) != (test.open != 0) {
				t.Errorf("a probe of another port gives %+v", result)
			}
		})
	}
}

func TestProbesOfAServerWithAnUnknownSetting(t *testing.T) {
	get := func(scheme string, port int, path string) simapi.Action {
		target := &url.URL{Scheme: scheme, Host: "web:" + strconv.Itoa(port), Path: path}
		return simapi.Action{Request: &http.Request{URL: target}}
	}
	run := func(script string) simapi.Action { return simapi.Action{Command: []string{"sh", "-c", script}} }
	grpc := func(port int32) simapi.Action { return simapi.Action{GRPC: true, Port: port} }
	h2c := get("http", 80, "/")
	h2c.HTTP2 = true
	h2c.Port = 80
	web := nginxWith("location /admin { deny all; } location /own { return 200; } " +
		"location /proxy { proxy_pass http://127.0.0.1/admin; } } server { listen 443 ssl;")
	redis := corev1.Container{Image: "redis", Args: []string{"--databases", "2"}}
	for name, test := range map[string]struct {
		spec   corev1.Container
		action simapi.Action
		want   string
	}{
		"other location":     {web, get("http", 80, "/own"), "passes"},
		"missing page":       {web, get("http", 80, "/missing"), "fails"},
		"wrong port":         {web, get("http", 8080, "/admin"), "fails"},
		"directive":          {web, get("http", 80, "/admin"), "assumed"},
		"behind a proxy":     {web, get("http", 80, "/proxy"), "assumed"},
		"TLS":                {web, get("https", 443, "/"), "assumed"},
		"TLS port":           {web, simapi.Action{Port: 443}, "passes"},
		"command":            {web, run("until curl -f localhost/admin; do sleep 1; done"), "assumed"},
		"other command":      {web, run("curl -f localhost/missing"), "fails"},
		"Redis port":         {redis, simapi.Action{Port: 6379}, "passes"},
		"Redis command":      {redis, run("redis-cli ping | grep PONG"), "assumed"},
		"Redis over HTTP":    {redis, get("http", 6379, "/"), "fails"},
		"gRPC":               {corev1.Container{Image: "nginx"}, grpc(80), "fails"},
		"gRPC and directive": {web, grpc(80), "fails"},
		"gRPC to Redis":      {redis, grpc(6379), "fails"},
		"gRPC, closed port":  {web, grpc(9000), "fails"},
		"gRPC proxy":         {nginxWith("http2 on; location / { grpc_pass 127.0.0.1:9000; }"), grpc(80), "assumed"},
		"HTTP/2":             {corev1.Container{Image: "nginx"}, h2c, "fails"},
		"HTTP/2 is off":      {nginxWith("http2 off;"), h2c, "fails"},
		"HTTP/2 is on":       {nginxWith("http2 on;"), h2c, "assumed"},
		"gRPC, described":    {corev1.Container{Image: "ada/shop"}, grpc(8080), "assumed"},
	} {
		t.Run(name, func(t *testing.T) {
			p := startGuessedPod(t, test.spec)
			test.action.Name = "Readiness probe"
			test.action.Probe = true
			result, done := p.Poll(p.id, test.action)
			isAssumed := func(e simapi.Event) bool { return strings.HasSuffix(e.Message, "probe is assumed to succeed") }
			got := "passes"
			if result.Err != nil {
				got = "fails"
			} else if slices.ContainsFunc(p.Report(t.Context()).Events, isAssumed) {
				got = "assumed"
			}
			if !done || got != test.want {
				t.Errorf("the probe %s, with %+v; done: %t", got, result, done)
			}
		})
	}
}
