package images_test

import (
	"fmt"
	"io"
	"path"
	"strings"
	"testing"

	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/images"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

func TestPackages(t *testing.T) {
	c, _, _ := newSite(t)
	box := c.run("box", "ubuntu", "sleep", "1d")
	box.check("apt-get install -y curl", 100, "E: Unable to locate package curl\n")
	box.check("apt-get install procps", 0, "*nothing was downloaded\n")
	box.check("apt update -qq", 0, "*nothing was downloaded\n")
	box.check("apt-get install curl tcpdump || true", 126, "*available: * curl *package tcpdump is not simulated\n")
	box.check("curl web", 127, "*not found\n")
	box.check("apt install -y curl dnsutils && curl -s web && nslookup web.default", 0, "*Welcome*#53*10.96.1.1\n\n")
	box.check("apt-get remove curl", 126, "*not simulated\n")
	c.run("other", "ubuntu", "sleep", "1d").check("curl web", 127, "*not found\n")
	box.FS.User.UID = 1000
	box.check("apt-get update", 100, "E: *Permission denied, are you root?\n")

	alpine := c.run("alpine", "alpine", "sleep", "1d")
	alpine.check("apk add --no-cache curl bash && bash -c 'curl -s web'", 0, "*nothing was downloaded\n*Welcome*")
	alpine.check("apk add dnsutils", 126, "*the package dnsutils is not simulated\n")
	alpine.FS = vfs.New(vfs.User{}, c.kernel.Now,
		vfs.Mount{Path: "/", Volume: images.Lookup("alpine").Files.Overlay(0, nil), ReadOnly: true})
	alpine.check("apk add curl", 99, "ERROR: *Read-only file system\n")
}

// The programs are taken from the file lists of Debian 12's packages.
func TestInstalledProgramsAreNeverNotFound(t *testing.T) {
	for name, programs := range map[string]string{
		"ca-certificates": "/usr/sbin/update-ca-certificates openssl",
		"coreutils":       "b2sum sha384sum",
		"dnsutils":        "host nsupdate",
		"iproute2":        "ss /sbin/tc",
		"net-tools":       "ifconfig /sbin/ifconfig /usr/sbin/arp route",
		"procps":          "pmap w",
		"psmisc":          "fuser pstree",
		"redis-tools":     "redis-benchmark",
	} {
		t.Run(name, func(t *testing.T) {
			box := newCluster(t).run("box", "debian", "sleep", "1d")
			for program := range strings.FieldsSeq(programs) {
				box.check(program, 127, "*not found\n")
			}
			box.check("apt-get update && apt-get install -y "+name, 0, "*nothing was downloaded\n")
			for program := range strings.FieldsSeq(programs) {
				box.check(program, 126, "*the program "+path.Base(program)+" is not simulated\n")
			}
		})
	}
}

// The programs are taken from the APKBUILD files of Alpine's packages.
func TestAlpinesPackagesHaveTheirOwnPrograms(t *testing.T) {
	for name, want := range map[string]struct{ installed, absent string }{
		"bash":            {"", "bashbug"},
		"ca-certificates": {"c_rehash update-ca-certificates", "openssl"},
		"grep":            {"", "rgrep"},
		"iproute2":        {"ss /sbin/tc", "dcb devlink rdma tipc vdpa"},
		"iputils":         {"/usr/sbin/arping /usr/sbin/tracepath", ""},
		"netcat-openbsd":  {"", "nc.openbsd netcat"},
		"tar":             {"", "tarcat"},
	} {
		t.Run(name, func(t *testing.T) {
			box := newCluster(t).run("box", "alpine", "sleep", "1d")
			box.check("apk add "+name, 0, "*nothing was downloaded\n")
			for program := range strings.FieldsSeq(want.installed) {
				box.check(program, 126, "*is not simulated\n")
			}
			for program := range strings.FieldsSeq(want.absent) {
				box.check(program, 127, "*not found\n")
			}
		})
	}
}

func TestDig(t *testing.T) {
	c := newCluster(t)
	const web = "web.default.svc.cluster.local"
	c.model.Records = append(c.model.Records,
		netmodel.Record{Name: "_http._tcp." + web + ".", Type: netmodel.SRV, Target: web + ".", Port: 80},
		netmodel.Record{Name: "1.1.96.10.in-addr.arpa.", Type: netmodel.PTR, Target: web + "."})
	box := c.run("box", "nicolaka/netshoot", "sleep", "1d")
	box.check("dig "+web, 0, "*NOERROR*ANSWER: 1,*SECTION:\n"+web+".\t30\tIN\tA\t10.96.1.1\n\n;; SERVER: 10.96.0.10#53*")
	box.check("dig web", 0, "*NXDOMAIN*ANSWER: 0,*")
	box.check("dig +search +short web", 0, "10.96.1.1\n")
	box.check("dig @10.96.0.10 SRV _http._tcp."+web+" +noall +answer", 0, "*\tIN\tSRV\t0 100 80 "+web+".\n")
	box.check("dig +short -x 10.96.1.1", 0, web+".\n")
	box.check("dig +short example.test", 0, "kuberow: *outside network is not simulated\n")
	box.check("dig +trace web", 126, "kuberow: dig +trace is not simulated\n")
	box.check("dig web mx", 126, "*not simulated\n")
	c.run("locked", "nicolaka/netshoot", "sleep", "1d").check("dig "+web, 9, ";; connection timed out*")
}

func TestProc(t *testing.T) {
	c := newCluster(t)
	web := c.run("web", "nginx")
	web.check("cd /proc/1; cat comm mounts; tr '\\0' ' ' <cmdline", 0, "nginx\n* / ext4 rw*nginx -g daemon off; ")
	web.check("grep ^Pid /proc/$$/status | grep -c $$", 0, "kuberow: *\n1\n")
	web.check("readlink /proc/1/root; ls /proc/1/root/etc/nginx", 0, "/\nconf.d\n*nginx.conf\n*")
	web.check("ls /proc/999 /proc/1/root/absent", 2, "*No such file*No such file*")
	web.check("cat /proc/1/maps", 126, "kuberow: the file /proc/1/maps is not simulated\n")
	web.check("touch /proc/1/status", 1, "*Read-only file system\n")

	debugger := &pod{cluster: c}
	c.kernel.Do(func() {
		image := images.Lookup("busybox")
		debugger.Container = c.kernel.NewContainer(kernel.ContainerConfig{
			FS: c.files(image), Programs: image.Programs, SharePIDs: web.Container,
		})
		if _, err := debugger.Start(kernel.Command{Args: []string{"sleep", "1d"}}); err != nil {
			t.Error(err)
		}
	})
	debugger.check("cd /proc/1/root; ls etc; head -1 etc/hosts", 0, "*hosts\nnginx\n*127.0.0.1 localhost\n")
	debugger.check("sed -i s/Welcome/Ahoy/ /proc/1/root/usr/share/nginx/html/index.html", 0, "")
	web.check("curl -s localhost", 0, "*Ahoy*")
	debugger.check("find /proc -name nginx.conf; cat /proc/[0-9]*/comm", 0, "nginx\nsleep\n*")
	debugger.check("rm /proc/1/root/etc/hosts", 1, "*busy\n")
	web.FS.User.UID = 101
	debugger.check("ls /proc/1/root/etc; cat /proc/1/environ", 1, "*Permission denied\n*Permission denied\n")
	debugger.grant("SYS_PTRACE", "").check("ls /proc/1/root/etc/nginx; cat /proc/1/environ", 0, "conf.d*NGINX_VERSION*")
}

func TestRedis(t *testing.T) {
	c := newCluster(t)
	db := c.run("db", "redis:7-alpine", "sleep", "1d")
	db.check("redis-cli ping", 1, "Could not connect to Redis at 127.0.0.1:6379: Connection refused\n")
	db.check("redis-server absent.conf", 1, "*can't open config file*")
	db.check("echo maxmemory lots | redis-server -", 1, "*FATAL CONFIG FILE ERROR*maxmemory lots*")
	db.check("redis-server --include other.conf", 126, "*setting include is not simulated\n")
	db.check("redis-server --replicaof leader 6379 --port 7000 & redis-cli -p 7000 ping; redis-cli ping; kill $!; wait", 0,
		"*ERR kuberow: redis-server with the setting replicaof is not simulated\n*6379: Connection refused\n")
	db.check("echo REDIS0011 >real; redis-server --dbfilename real & redis-cli save; kill $!; wait; cat real", 0,
		"*did not write is not simulated\nREDIS0011\n")

	const start = "redis-server conf --requirepass 'a b' >/dev/null & export REDISCLI_AUTH='a b'; "
	db.check("printf '# note\\nmaxmemory 2MB\\n' >conf; "+start+`
		redis-cli config get 'maxmemory*'; REDISCLI_AUTH= redis-cli get a; redis-cli -a wrong ping
		printf 'set a "x\\r\\n"\nincr n\nincr n\nincr a\nset b 1\ndel b c\nlpush l 1\n' | redis-cli
		kill $!; wait`, 0, "maxmemory\n2097152\nmaxmemory-policy\nnoeviction\nNOAUTH*WRONGPASS*"+
		"\nOK\n1\n2\nERR value is not*\nOK\n1\nERR unknown command 'lpush'*not simulated*")
	db.check(start+"redis-cli keys '*'; redis-cli get a; redis-cli incr n; kill -9 $!; wait", 0, "a\nn\nx\r\n\n3\n")
	db.check("echo appendonly yes >conf; "+start+"redis-cli incr n; kill -9 $!; wait", 0, "3\n")
	db.check(start+"redis-cli get n; kill $!", 0, "3\n")

	c.run("local", "redis", "--bind", "127.0.0.1", "-::1").check("redis-cli ping; redis-cli -h 10.244.0.2 ping", 1,
		"PONG\n*refused\n")
	c.run("unknown", "shop", "serve")
	db.check("redis-cli -h 10.244.0.3 ping", 1, "*not a simulated Redis\n")
	// A Secret that was made with echo ends in a newline.
	c.run("echo", "redis", "--requirepass", "a\n").check("redis-cli -a 'a\n' ping", 0, "PONG\n")
}

func TestRedisAnswersOutsideClients(t *testing.T) {
	db := newCluster(t).run("db", "redis", "--port", "80")
	big := fmt.Sprintf("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$%d\r\n%s\r\n", 1<<20, strings.Repeat("x", 1<<20))
	for request, want := range map[string]string{
		"PING\r\n\r\n*2\r\n$3\r\nGET\r\n$1\r\nk\r\nQUIT\r\nPING\r\n": "+PONG\r\n$-1\r\n+OK\r\n",
		"*1\r\n$99999999999\r\n":             "-ERR Protocol error*",
		"*1\r\n*1\r\n":                       "-ERR Protocol error*",
		"POST / HTTP/1.1\r\n\r\nSET k 1\r\n": "",
	} {
		if got := db.send(request); !matches(want, got) {
			t.Errorf("%q: got %q, want %q", request, got, want)
		}
	}
	// Large requests are delayed, so the clock must run.
	conn, err := db.host.DialLoopback(80)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	reply := make(chan []byte)
	go func() {
		_, _ = io.WriteString(conn, big+"QUIT\r\n") // a failure shows in the reply
		data, _ := io.ReadAll(conn)
		reply <- data
	}()
	for {
		select {
		case got := <-reply:
			if !matches("-ERR *1 MiB*+OK\r\n", string(got)) {
				t.Errorf("got %q", got)
			}
			return
		default:
			db.cluster.advance(1e9)
		}
	}
}

func TestRedisPrompt(t *testing.T) {
	c := newCluster(t)
	db := c.run("db", "redis")
	var screen strings.Builder
	terminal := c.kernel.NewTerminal(&screen)
	c.kernel.Do(func() {
		if _, err := db.Start(kernel.Command{Args: []string{"redis-cli"}, Terminal: terminal}); err != nil {
			t.Error(err)
		}
	})
	if _, err := io.WriteString(terminal.Keyboard(t.Context()), "CONFIG GET maxmemory\rget a\rincr a\r"); err != nil {
		t.Fatal(err)
	}
	c.advance(0)
	const want = `127.0.0.1:6379> *1) "maxmemory"*2) "0"*(nil)*(integer) 1*6379> `
	if !matches(want, screen.String()) {
		t.Errorf("got %q, want %q", &screen, want)
	}
}

func TestDatabaseClient(t *testing.T) {
	c := newCluster(t)
	c.run("db", "busybox", "sh", "-c", "MYSQL_ROOT_PASSWORD=secret exec httpd -f -p 3306")
	for variables, want := range map[string]string{
		"DB_HOST=10.244.0.1 DB_USER=root DB_PASSWORD=secret": "Successfully connected to database!",
		"DB_HOST=10.244.0.1 DB_USER=me DB_PASSWORD=secret":   "Failed *Access denied for user 'me'@*",
		"DB_HOST=10.244.0.1 DB_USER=root":                    "Failed *Access denied for user 'root'@*",
		"DB_HOST=absent":                                     "Failed *getaddrinfo absent*",
		"DB_HOST=web":                                        "Failed *timed out",
		"":                                                   "Failed *refused",
	} {
		c.run("app", "bmuschko/web-app:1.0.1", "sh", "-c", variables+" exec node server.js").
			check("curl -s localhost:3000", 0, want)
	}
}
