package images_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/simulator/internal/kernel"
)

var clientCases = []struct {
	script string
	status int
	output string
}{
	{"wget -O- desk --timeout 2", 0, "Connecting to desk (10.96.1.3:80)\nwriting to stdout\neast-*written to stdout\n"},
	{"wget -qO- desk desk.default desk.default.svc.cluster.local. alias:9376", 0, "eastwesteastwest"},
	{"wget -qO- 192.0.2.1:30080", 0, "east"},
	{"wget -q desk; cat index.html; wget -q desk", 1, "eastwget: can't open 'index.html': File exists\n"},
	{"wget -S --spider web", 0, "*  Server: nginx/1.27.3\n*remote file exists\n"},
	{"wget -q web/absent", 1, "wget: server returned error: HTTP/1.1 404 Not Found\n"},
	{"wget -q absent:80", 1, "wget: bad address 'absent:80'\n"},
	{"wget -q empty", 1, "wget: can't connect to remote host (10.96.1.2): Connection refused\n"},
	{"wget -q wrong", 1, "*Connection refused\n"},
	{"wget -q --timeout=2 locked", 1, "wget: download timed out\n"},
	{"wget -qT1 web:81", 1, "wget: download timed out\n"},
	{"wget -q example.test", 1, "wget: bad address 'example.test'\nkuberow: *not simulated\n"},
	{"wget -q 203.0.113.1", 1, "*No route to host\nkuberow: *not simulated\n"},
	{"wget -T soon web", 1, "wget: invalid number 'soon'\n"},
	{"wget --mirror web 2>/dev/null; echo continued", 126, "kuberow: wget --mirror is not simulated\n"},

	{"curl -sI web", 0, "HTTP/1.1 200 OK\r\nServer: nginx/1.27.3\r\n*\r\n\r\n"},
	{`curl -so /dev/null -w '%{http_code}\n' web/../../../../etc/passwd`, 0, "404\n"},
	{"curl -fsS -d a=b web", 22, "curl: (22) The requested URL returned error: 405\n"},
	{"curl -v -u a:b -H Accept: desk", 0, "*curl/7.88.1\n> Authorization: Basic YTpi\n*< HTTP/1.1 200 OK\n*east"},
	{"curl absent", 6, "curl: (6) Could not resolve host: absent\n"},
	{"curl -s -w %{http_code} empty", 7, "000"},
	{"curl --retry 2 absent", 6, "*\nWarning: Problem : timeout. Will retry in 1 seconds. 2 retries left.\n" +
		"*in 2 seconds. 1 retries left.\ncurl: (6) Could not resolve host: absent\n"},
	{"curl --retry 2 -s -w %{http_code} desk/ -o /dev/null", 0, "200"},
	{"curl --retry 2 -f web/absent", 22, "curl: (22) The requested URL returned error: 404\n"},
	{"curl --retry 1 --retry-all-errors -f web/absent", 22, "*Problem (retrying all errors). Will retry*404\n"},
	{"curl --retry 1 --retry-connrefused --retry-delay 3 empty", 7, "*: connection refused. Will retry in 3 seconds*"},
	{"curl --retry 9 --retry-max-time 1 -sS absent 2>&1 | wc -l", 0, "2\n"},
	{"curl -m 1.5 locked", 28, "curl: (28) Connection timed out after 1500 milliseconds\n"},
	{"curl -s -w %{url_effective} web:x", 3, ""},
	{"curl -sk https://web:80", 35, ""},
	{"curl -s https://kubernetes", 60, ""},
	{"curl kubernetes:443", 0, "Client sent an HTTP request to an HTTPS server.\n"},
	{"curl --cacert " + accountDir + "/ca.crt -H 'Authorization: T' https://kubernetes/api", 0, "/api T"},
	{"curl -k https://kubernetes/api/v1/pods?watch=1", 0, "*not simulated\n"},
	{"curl -k --resolve desk.test:443:10.96.0.9 https://desk.test", 0, "east"},
	{"for h in absent empty wrong locked; do curl -H Host:$h.test 10.96.0.9; done", 0, "404*503*502*504*"},

	{"nc -zv -w 2 web 80", 0, "web (10.96.1.1:80) open\n"},
	{"nc -v -w 2 locked 80", 1, "nc: locked (10.96.1.5:80): Connection timed out\n"},
	{"nc -z empty 80", 1, ""},
	{`printf 'GET / HTTP/1.0\r\n\r\n' | nc desk 80`, 0, "HTTP/1.1 200 OK*east"},
	{"echo nonsense | nc web 80", 0, "HTTP/1.1 400 *"},
	{"nc -lp 70 >got & echo hi | nc localhost 70; wait; cat got", 0, "hi\n"},
	{"nc -lk -p 70 -e cat & for w in a b; do echo $w | nc localhost 70; done", 0, "a\nb\n"},
	{`while :; do printf 'HTTP/1.1 200 OK\n\nx' | nc -lp 80; done >/dev/null & curl localhost localhost`, 0, "xx"},
	{"sleep 9 | nc -lp 80 >/dev/null & wget -qT1 localhost", 1, "wget: download timed out\n"},
	{"nc -u web 53", 126, "kuberow: nc -u is not simulated\n"},

	{"nslookup -type=a web.default.svc.cluster.local", 0, "Server:\t\t10.96.0.10\n*Address: 10.96.1.1\n\n"},
	{"nslookup web", 1, "*Address: 10.96.1.1\n*web.svc.cluster.local: NXDOMAIN\n\n"},
	{"nslookup web 203.0.113.1", 1, ";; connection timed out*not simulated\n"},
	{"ip a", 0, "1: lo: *inet 127.0.0.1/8 *2: eth0: *ether 0a:58:0a:f4:00:05 *inet 10.244.0.5/32 scope global eth0\n*"},
	{"ip -4 addr show dev eth0", 0, "2: eth0: * UP\n    inet 10.244.0.5/32 *forever\n"},
	{"ip link show lo", 0, "1: lo: *brd 00:00:00:00:00:00\n"},
	{"ip link show eth1", 1, "ip: can't find device 'eth1'\n"},
	{"ip route", 0, "default via 169.254.1.1 dev eth0\n*"},
	{"ip link set eth0 down", 126, "kuberow: ip link set eth0 down is not simulated\n"},
	{"ip addr add 10.0.0.1/8", 126, "*not simulated\n"},
	{"ip neigh", 126, "*not simulated\n"},
	{"ping -c2 10.244.0.1", 0, "*seq=1*2 packets received, 0% packet loss\n"},
	{"ping -w2 web", 1, "*2 packets transmitted, 0 packets received*"},
	{"ping -c1 10.244.0.4", 1, "*100% packet loss\n"},

	{"cd tmp; mkdir d; echo hi >d/index.html; httpd; wget -qO- localhost/d; curl -L 0.0.0.0/d", 0, "hi\nhi\n"},
	{"head -c 300000 /dev/zero >big; httpd; curl localhost/big | wc -c", 0, "300000\n"},
	{"httpd -p 127.0.0.1:80; netstat -tlnp; nc -z localhost 80 && curl -s 10.244.0.5", 7, "*127.0.0.1:80*/httpd\n"},
	{"httpd; httpd", 1, "httpd: bind: Address already in use\n"},
	{"httpd -f & nc -z localhost 80 && kill $! && wait && curl -s localhost", 7, "*"},
	{"httpd -h /etc/passwd", 1, "httpd: can't change directory to '/etc/passwd': Not a directory\n"},
}

func TestClients(t *testing.T) {
	for _, test := range clientCases {
		c, _, _ := newSite(t)
		c.run("client", "example.test/tools", "sleep", "9999").check(test.script, test.status, test.output)
	}
}

func TestEgressPolicyBlocksDNS(t *testing.T) {
	c, _, locked := newSite(t)
	start := c.now()
	locked.check("wget web", 1, "wget: bad address 'web'\n")
	if waited := c.now().Sub(start); waited != 10*time.Second {
		t.Errorf("the lookup took %v, want two attempts of 5s", waited)
	}
	locked.check("curl -m1 web", 28, "*Resolving timed out*")
	locked.check("nslookup web", 1, ";; connection timed out*")
	locked.check("curl -skm1 https://10.96.0.1", 28, "")
	locked.check("curl localhost", 0, "*Welcome to nginx!*")
}

func TestOtherVersionsOfNslookupSearch(t *testing.T) {
	c := newCluster(t)
	old := c.run("old", "busybox:1.28", "sleep", "99")
	bind := c.run("bind", "agnhost")
	old.check("nslookup web.default", 0, "*Name:      web.default\nAddress 1: 10.96.1.1\n")
	old.check("nslookup absent", 1, "*nslookup: can't resolve 'absent'\n")
	bind.check("nslookup web.default", 0, "*#53\n\nName:\tweb.default.svc.cluster.local\nAddress: 10.96.1.1\n\n")
	bind.check("nslookup absent", 1, "*can't find absent: NXDOMAIN\n\n")
}

// FuzzPrograms passes arbitrary arguments to each program, while a local server responds with arbitrary bytes.
func FuzzPrograms(f *testing.F) {
	imageOf := map[string]string{
		"wget": "busybox", "nc": "busybox", "nslookup": "busybox", "ping": "busybox", "httpd": "busybox",
		"curl": "nginx:alpine", "nginx": "nginx:alpine", "stress": "polinux/stress", "redis-server": "redis:alpine",
		"redis-cli": "redis:alpine", "ip": "busybox", "dig": "nicolaka/netshoot", "apk": "alpine",
	}
	names := slices.Sorted(maps.Keys(imageOf))
	for _, test := range clientCases {
		name, args, _ := strings.Cut(test.script, " ")
		f.Add(uint8(slices.Index(names, name)), args, "")
	}
	f.Add(uint8(0), "-L localhost", "HTTP/1.1 302 Found\r\nLocation: //web\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n")
	f.Fuzz(func(t *testing.T, program uint8, args, response string) {
		c, _, _ := newSite(t)
		name := names[int(program)%len(names)]
		client := c.run("client", imageOf[name], "nc", "-lkp80", "-e", "printf", "%s", response)
		if _, exit := client.exec(strings.Split(name+" "+args, " ")...); exit.Reason == kernel.ReasonPanic {
			t.Fatal(exit.Message)
		}
	})
}

func TestIngressReplacesTheClientsForwardingHeaders(t *testing.T) {
	c := newCluster(t)
	c.run("web", "agnhost", "netexec", "--http-port=80")
	c.run("client", "example.test/tools", "sleep", "9999").check(`
		for name in X-Forwarded-Port X-Forwarded-Prefix Forwarded X-Real-IP; do
			curl -H Host:web.test -H $name:forged 10.96.0.9/header?key=$name; echo -n ,
		done
		curl -k -H Host:web.test https://10.96.0.9/header?key=X-Forwarded-Port`, 0, "80,,,10.244.0.2,443")
}
