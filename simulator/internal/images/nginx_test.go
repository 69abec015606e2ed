package images_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"kuberow/internal/model/imagemodel"
)

// withSite returns a command that replaces nginx's default server with one that has these directives.
func withSite(directives string) string {
	return "echo 'server { " + directives + " }' >/etc/nginx/conf.d/default.conf; "
}

func (c *cluster) runNginx(name, directives string) *pod {
	return c.run(name, "nginx", "sh", "-c", withSite(directives)+"exec nginx -g 'daemon off;'")
}

func TestNginxReloads(t *testing.T) {
	web := newCluster(t).run("web", "nginx")
	web.check(withSite("listen 81; return 200 new;")+"curl -s localhost", 0, "*Welcome to nginx*")
	web.check("nginx -t && nginx -s reload && curl -s localhost:81", 0, "*test is successful\n*started\nnew")
	web.check("curl -s localhost", 7, "")
	web.check("nginx -T", 0, "*# configuration file /etc/nginx/conf.d/default.conf:\nserver { listen 81;*")

	web.check(withSite("listen 82")+"nginx -t", 1, `*unexpected "}" in /etc/nginx/conf.d/default.conf:1*test failed*`)
	web.check("nginx -s reload", 1, `nginx: [emerg] unexpected "}"*`)
	web.check("kill -HUP 1; sleep 1; curl -s localhost:81", 0, "new")
	web.checkLog(`*[emerg] 1#1: unexpected "}"*`)

	const lacks = `*directive "expires" in * is not simulated` + "\n"
	web.check(withSite("expires 1h;")+"nginx -t", 126, lacks)
	web.check("nginx -s reload; sleep 1; curl -si localhost", 0, "*HTTP/1.1 501 "+lacks)
	web.check("curl -s localhost:81", 7, "")
}

// The ports are those that nginx's documentation of listen gives.
func TestNginxOpensThePortsOfUnknownForms(t *testing.T) {
	const site = "http { server { listen 80; return 200; } server { listen %s; } }"
	for config, want := range map[string]string{
		fmt.Sprintf(site, "443 ssl"):                    "0.0.0.0:80 0.0.0.0:443",
		fmt.Sprintf(site, "443 quic"):                   "0.0.0.0:80",
		fmt.Sprintf(site, "unix:/tmp/s"):                "0.0.0.0:80",
		fmt.Sprintf(site, "localhost:81"):               "0.0.0.0:80 127.0.0.1:81",
		fmt.Sprintf(site, "[::]:81 ssl"):                "0.0.0.0:80",
		fmt.Sprintf(site, "[::]:81 ipv6only=off"):       "0.0.0.0:80 0.0.0.0:81",
		"http { server { listen 127.0.0.1; } }":         "127.0.0.1:80",
		"stream { server { listen 53 udp; } }":          "",
		"stream { include /tmp/tcp; }":                  "0.0.0.0:6379",
		"mail { server { listen 25; protocol smtp; } }": "0.0.0.0:25",
	} {
		web := newCluster(t).run("web", "nginx", "sleep", "1d")
		web.check("echo 'server { listen 6379; }' >/tmp/tcp; echo 'events {} "+config+"' >/tmp/c; nginx -c /tmp/c", 0, "*")
		var got []string
		for _, l := range web.host.Listeners() {
			got = append(got, l.Addr.String())
			if port := l.Addr.Port(); port != 80 {
				for _, scheme := range []string{"http", "https"} {
					web.check(fmt.Sprintf("curl -si %s://localhost:%d", scheme, port), 0, "*HTTP/1.1 501 *not simulated\n")
				}
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got the sockets %q, want %q", config, got, want)
		}
	}
}

func TestProxiesPassOnWhatIsNotSimulated(t *testing.T) {
	c := newCluster(t)
	c.runNginx("web", "location /admin { deny all; }")
	proxy := c.runNginx("proxy", "error_page 404 =200 /admin; location /admin { proxy_pass http://web; }")
	ingress := c.model.Addresses.Ingress.String()
	for _, target := range []string{"localhost/admin", "localhost/missing", "-H Host:web.test " + ingress + "/admin"} {
		proxy.check("curl -so /dev/null -w '%{http_code}' 2>&- "+target, 0,
			`kuberow: the nginx directive "deny" in * is not simulated`+"\n501")
	}
}

// The messages are those of nginx 1.22.
func TestNginxIsSignaledThroughItsPIDFile(t *testing.T) {
	newCluster(t).run("web", "nginx").check("nginx -t; cat /var/run/nginx.pid", 0, "*successful\n1\n")

	web := newCluster(t).run("web", "nginx:alpine", "sleep", "1d")
	web.check("nginx -s reload", 1, `*open() "/var/run/nginx.pid" failed (2: No such file or directory)`+"\n")
	web.check("nginx -t; nginx -s reload", 1, `*invalid PID number "" in "/var/run/nginx.pid"`+"\n")
	web.check("echo 999 >/run/nginx.pid; nginx -s reload", 1, "*kill(999, 1) failed (3: No such process)\n")
	const namesMaster = "test $(cat %s) = $(pgrep -f '^nginx: master')"
	web.check("nginx; ! nginx && "+fmt.Sprintf(namesMaster, "/run/nginx.pid"), 0, "*Address already in use*")
	web.check("sed -i s,/var/run/,/tmp/, /etc/nginx/nginx.conf; kill -HUP $(cat /run/nginx.pid); sleep 1; "+
		"test ! -e /run/nginx.pid && "+fmt.Sprintf(namesMaster, "/tmp/nginx.pid"), 0, "")
	web.check("nginx -s quit; sleep 1; pidof nginx || ls /tmp/nginx.pid", 1, "*No such file*")
}

// The official entrypoint ends with exec "$@". The statuses are those of dash and BusyBox.
func TestNginxEntrypointAddsNoProgram(t *testing.T) {
	for image, want := range map[string]int{"nginx": 127, "nginx:alpine": 2, "nginxinc/nginx-unprivileged": 127} {
		web := newCluster(t).run("web", image, "-g", "daemon off;")
		web.checkLog("docker-entrypoint.sh: *-g*")
		if exit, _ := web.Main().Result(); exit.Code != want {
			t.Errorf("%s ended with %+v, want status %d", image, exit, want)
		}
	}
}

func TestNginxSharesOnlyAnEqualConfiguration(t *testing.T) {
	const addSite = "echo 'server { server_name localhost; return 200 added; }' >/etc/nginx/conf.d/a.conf; "
	for name, test := range map[string]struct{ script, want string }{
		"same":    {"nginx", "*Welcome*"},
		"edited":  {withSite("return 200 edited;") + "nginx", "*edited"},
		"added":   {addSite + "nginx", "*added"},
		"removed": {"rm /etc/nginx/mime.types; nginx", "*mime.types*"},
		"globals": {"nginx -g 'pid /a;'", "*duplicate*"},
	} {
		t.Run(name, func(t *testing.T) {
			web := newCluster(t).run("web", "nginx", "sleep", "1d")
			web.check("nginx -t; "+test.script+"; curl -s localhost; true", 0, test.want)
		})
	}
}

func TestNginxProxiesToServices(t *testing.T) {
	c, _, _ := newSite(t)
	proxy := c.runNginx("proxy", `location /desk { proxy_pass http://desk; }
		location /empty { proxy_pass http://empty; }
		location /locked { proxy_pass http://locked; proxy_connect_timeout 3s; }
		location /loop { proxy_pass http://localhost; }
		location /outside { proxy_pass http://198.51.100.1; }`)
	proxy.check("for i in $(seq 20); do curl -s localhost/desk; echo; done | sort -u", 0, "east\nwest\n")
	proxy.check("curl -s localhost/empty", 0, "*502 Bad Gateway*")
	proxy.checkLog("*connect() failed (111: Connection refused) while connecting to upstream*")
	proxy.check("curl -sm 2 localhost/locked", 28, "")
	proxy.check("curl -sm 4 localhost/locked", 0, "*504 Gateway Time-out*")
	proxy.check("curl -s localhost/loop", 0, "*502 Bad Gateway*")

	var guesses []imagemodel.Guess
	proxy.OnGuess = func(g imagemodel.Guess, _ string) {
		if g.Kind != imagemodel.GuessedPeer && g.Kind < imagemodel.Entered { // the client is in the same container
			guesses = append(guesses, g)
		}
	}
	proxy.check("curl -s localhost/desk localhost/outside", 0, "*outside the cluster is not simulated\n")
	if len(guesses) != 1 || guesses[0].Path != "/outside" {
		t.Errorf("got the guesses %+v", guesses)
	}
}

func TestNginxFailsWhenItsBackendsAddressIsGone(t *testing.T) {
	c, web, _ := newSite(t)
	proxy := c.runNginx("proxy", `location /one { proxy_pass http://10.244.0.1/; }
		location /two { proxy_pass http://two/; } } upstream two { server 10.244.0.1; server 10.244.0.2:9376;`)
	proxy.check("curl -s localhost/one", 0, "*Welcome to nginx*")
	c.kernel.Do(web.host.Close)
	proxy.check("curl -si localhost/one", 0, "HTTP/1.1 502 Bad Gateway*")
	proxy.checkLog("*connect() failed (113: No route to host) while connecting to upstream*")
	proxy.check("curl -s localhost/two localhost/two", 0, "easteast")
}

func TestNginxResolvesHostsAtItsStart(t *testing.T) {
	c := newCluster(t)
	early := c.runNginx("early", "location / { proxy_pass http://backend:8080; }")
	early.checkLog(`nginx: [emerg] host not found in upstream "backend" in /etc/nginx/conf.d/default.conf:1` + "\n")
	if exit, _ := early.Main().Result(); exit.Code != 1 {
		t.Errorf("nginx ended with %+v", exit)
	}
	outside := c.runNginx("outside", "location /a { proxy_pass http://example.com; } location / { return 200 own; }")
	outside.check("curl -s localhost/a", 0, "*outside the cluster*not simulated\n")
	outside.check("curl -s localhost", 0, "own")
}

// A probe that passes rests until its pod changes, so it would miss that the backend has gone.
func TestProxiedProbesDoNotRest(t *testing.T) {
	c, _, _ := newSite(t)
	host := c.runNginx("proxy", "location / { proxy_pass http://desk; } location /own { return 200; }").host
	for path, want := range map[string]bool{"/own": false, "/": true} {
		changed := false
		host.OnChange = func() { changed = true }
		request := &http.Request{URL: &url.URL{Scheme: "http", Host: "proxy", Path: path}}
		c.kernel.Do(func() { host.ProbeHTTP(request, time.Second, func(int, string, error) {}) })
		if changed != want {
			t.Errorf("%s: changed: %t", path, changed)
		}
	}
}

func TestNginxLogs(t *testing.T) {
	web := newCluster(t).run("web", "nginx", "sh", "-c", `echo '
		log_format short escape=json "$status $http_user_agent $request_id";
		server { access_log /tmp/a short; error_log /tmp/e; location /quiet { access_log off; log_not_found off; } }
		' >/etc/nginx/conf.d/default.conf; exec nginx -g 'daemon off;'`)
	web.check(`curl -s -A '"x"' localhost/a localhost/quiet >/dev/null; cat /tmp/a`, 0, `404 \"x\" `+"\n")
	web.check("cut -d ' ' -f 3,5-7 /tmp/e", 0, `[error] open() "/etc/nginx/html/a" failed`+"\n")
	web.checkLog("*start worker processes\n")
}

func TestNginxValidatesABrowsersCopy(t *testing.T) {
	web := newCluster(t).run("web", "nginx")
	const get = `curl -so /dev/null -w '%{http_code}' localhost -H `
	web.check(get+`"If-None-Match: $(curl -sI localhost | sed -n 's/^ETag: //p' | tr -d '\r')"`, 0, "304")
	web.check(get+`'If-None-Match: "old"'`, 0, "200")
}

// FuzzNginxConfig checks that no configuration makes nginx panic, or leave a request without a response.
func FuzzNginxConfig(f *testing.F) {
	f.Add("server { location /a { alias /etc; try_files $uri $uri/ /a$uri$uri; autoindex on; } }", "/a/")
	f.Add(`server { error_page 404 = /b; location /b { proxy_pass http://localhost/; } } # "`, "/a?b")
	f.Fuzz(func(t *testing.T, config, target string) {
		c := newCluster(t)
		web := c.run("web", "nginx", "sleep", "1d")
		c.kernel.Do(func() { _ = web.FS.WriteFile("/etc/nginx/conf.d/default.conf", []byte(config), 0o644) })
		if _, exit := web.exec("nginx"); exit.Reason != "" {
			t.Fatalf("%+v", exit)
		}
		if conn, err := web.host.DialLoopback(80); err == nil {
			conn.Close()
			if got := web.send("GET " + target + " HTTP/1.1\r\nHost: a\r\n\r\n"); !matches("HTTP/1.1 *", got) {
				t.Errorf("got %q", got)
			}
		}
	})
}
