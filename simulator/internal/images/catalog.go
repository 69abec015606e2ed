package images

import (
	"io/fs"
	"regexp"

	"kuberow/simulator/internal/coreutils"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/nettools"
	"kuberow/simulator/internal/servers"
	"kuberow/simulator/internal/vfs"
)

const mib = 1 << 20

var (
	alpineTag     = regexp.MustCompile(`alpine`)
	secondVersion = regexp.MustCompile(`^v?2`)
	oldBusyBox    = regexp.MustCompile(`^1\.2[0-8]\b`)
	// frozenBusyBox matches the copies in the Kubernetes registries, whose latest tag is an old version.
	frozenBusyBox = regexp.MustCompile(`(^registry\.k8s\.io|^k8s\.gcr\.io|/google[-_]containers)/busybox(:latest)?$`)
)

var unknown = &definition{base: busybox, tools: "curl", Image: Image{Memory: 16 * mib}, files: append(
	directories(0o755, "/mnt /opt /run /srv /var/lib /var/log"), kernel.Binary("/bin/bash"), link("/var/run", "/run"),
)}

// distroless images are unknown, except that they have no shell unless their tag says debug.
var distroless = &definition{Image: Image{Memory: 16 * mib}}

// catalog lists the known images. The first match applies.
var catalog = []*definition{
	busyboxImage().with("/bin/nslookup", nettools.LibcLookup).forTags(oldBusyBox),
	busyboxImage(),
	system("radial/busyboxplus", busybox, "/bin/sh").with("/bin/nslookup", nettools.LibcLookup).withTools("curl"),
	system("alpine", alpine, "/bin/sh"),
	system("debian", debian, "bash"),
	system("ubuntu", ubuntu, "/bin/bash"),
	system("dnsutils jessie-dnsutils tutum/dnsutils", debian, "bash").withBIND().withTools("ip ping " + procps),
	system("infoblox/dnstools", alpine, "/bin/sh").withBIND().withTools("curl jq tcpdump"),
	system("nicolaka/netshoot", alpine, "bash").withBIND().withTools(
		"ab bash curl drill git iperf iperf3 iptables jq mtr nft nmap openssl socat ss strace tcpdump vim zsh"),
	curl("curlimages/curl curl/curl", 100, 101),
	curl("alpine/curl appropriate/curl", 0, 0),

	nginx(alpine).forTags(alpineTag), nginx(debian), slimNginx(),
	unprivilegedNginx(alpine).forTags(alpineTag), unprivilegedNginx(debian),
	apache(alpine).forTags(alpineTag), apache(debian),
	redisImage(alpine).forTags(alpineTag), redisImage(debian),

	entrypoint("pause", nil, "/pause", servers.Pause).withoutServer().withUser(65535).withMemory(mib / 4),
	entrypoint("agnhost", alpine, "/agnhost", servers.Agnhost, "pause").with("/usr/bin/agnhost", servers.Agnhost).
		with("/agnhost-2", servers.Agnhost).withBIND().withTools("bash curl iperf openssl socat ss"),
	entrypoint("serve_hostname serve-hostname", busybox, "/serve_hostname", servers.ServeHostname),
	entrypoint("goproxy", nil, "/goproxy", servers.GoProxy),
	entrypoint("hashicorp/http-echo", nil, "/http-echo", servers.HTTPEcho).
		withUser(65532).withEnv("ECHO_TEXT=hello-world"),
	entrypoint("ahmet/app-on-two-ports", alpine, "/app", servers.TwoPorts),
	entrypoint("vish/stress", nil, "/stress", servers.GoStress).withoutServer(),
	entrypoint("progrium/stress", ubuntu, "/usr/bin/stress", servers.Stress).withoutServer(),
	system("polinux/stress", alpine, "/bin/sh").with("/usr/local/bin/stress", servers.Stress).withTools("bash"),

	application("liveness", nil, "/server", servers.Liveness),
	application("hello-app", alpine, "/hello-app", servers.HelloApp(2)).withEnv("PORT=8080").forTags(secondVersion),
	application("hello-app", alpine, "/hello-app", servers.HelloApp(1)).withEnv("PORT=8080"),
	application("hello-go-gke", alpine, "/usr/bin/hello", servers.Greeting(":80", `{"message":"Hello"}`+"\n")),
	application("hello-frontend", debian, "/usr/sbin/nginx", servers.HelloFrontend),
	application("echoserver", ubuntu, "/usr/local/bin/run.sh", servers.EchoServer).withTools("curl"),
	application("hpa-example", debian, "/usr/local/bin/apache2-foreground", servers.HPAExample).
		withTools("curl php " + procps).withMemory(10 * mib),

	node("kubernetes-bootcamp jocatalin/kubernetes-bootcamp", servers.Bootcamp(2)).forTags(secondVersion),
	node("kubernetes-bootcamp jocatalin/kubernetes-bootcamp", servers.Bootcamp(1)),
	node("bmuschko/web-app", servers.DatabaseClient).forTags(regexp.MustCompile(`^1\.0\.1$`)),
	node("bmuschko/nodejs-hello-world", servers.Greeting(":3000", "Hello World\n")).
		forTags(regexp.MustCompile(`^1\.0\.0$`)),
	node("node-hello", servers.Greeting(":8080", "Hello Kubernetes!")),
	node("dgkanatsios/simpleapp", servers.Greeting(":8080", "Hello world from $HOSTNAME and version 2.0\n")),
}

// system defines an image whose default command is part of its base.
func system(names string, b *base, cmd ...string) *definition {
	return &definition{names: names, base: b, programs: programs{}, Image: Image{Cmd: cmd, Memory: mib / 2}}
}

// application defines an image with a program that a container's arguments replace.
func application(names string, b *base, file string, program kernel.Program) *definition {
	d := system(names, b, file)
	d.HasServer = true
	return d.with(file, program).withMemory(4 * mib)
}

// entrypoint defines an image with a program that receives a container's arguments.
func entrypoint(names string, b *base, file string, program kernel.Program, cmd ...string) *definition {
	d := application(names, b, file, program)
	d.Entrypoint = d.Cmd
	d.Cmd = cmd
	return d
}

func busyboxImage() *definition {
	return system("busybox", busybox, "sh").with("/bin/ping", nettools.RawPing)
}

func node(names string, program kernel.Program) *definition {
	d := system(names, debian, "node", "server.js").with("/usr/local/bin/node", servers.Script("/server.js", program))
	d.files = []vfs.Entry{textFile("/server.js", "// This application is simulated. Its source is not run.\n")}
	d.HasServer = true
	return d.withTools("curl npm wget " + procps).withMemory(12 * mib)
}

func curl(names string, uid, gid int) *definition {
	d := entrypoint(names, alpine, "/entrypoint.sh", servers.Entrypoint("curl"), "curl")
	d.UID = uid
	d.GID = gid
	if uid != 0 {
		d.Dir = "/home/curl_user"
		d.user = "curl_user:x:100:101::/home/curl_user:/sbin/nologin"
		d.files = []vfs.Entry{{Path: d.Dir, Mode: fs.ModeDir | 0o755, UID: uid, GID: gid}}
	}
	return d.withoutServer().withTools("curl").withMemory(mib / 2)
}

func nginx(b *base) *definition {
	return nginxImage("nginx nginx/nginx", b, &servers.Nginx{Alpine: b == alpine})
}

func slimNginx() *definition {
	return nginxImage("nginx-slim", debian, &servers.Nginx{Unofficial: true})
}

func unprivilegedNginx(b *base) *definition {
	server := &servers.Nginx{Alpine: b == alpine, Unprivileged: true}
	return nginxImage("nginxinc/nginx-unprivileged nginx/nginx-unprivileged", b, server).withUser(101)
}

func nginxImage(names string, b *base, server *servers.Nginx) *definition {
	d := entrypoint(names, b, "/docker-entrypoint.sh", server.Entrypoint, "nginx", "-g", "daemon off;")
	d.files = server.Files()
	d.user = "nginx:x:101:101:nginx user:/nonexistent:/bin/false"
	d.versionVariable = "NGINX_VERSION"
	d.latest = "1.29.0"
	d.StopSignal = kernel.SIGQUIT
	return d.with("/usr/sbin/nginx", server.Run).with("/usr/bin/envsubst", coreutils.Envsubst).
		withTools("curl nginx-debug openssl").withMemory(3 * mib)
}

func apache(b *base) *definition {
	d := application("httpd", b, "/usr/local/bin/httpd-foreground", servers.ApacheForeground)
	d.files = servers.ApacheFiles()
	d.Dir = "/usr/local/apache2"
	d.versionVariable = "HTTPD_VERSION"
	d.latest = "2.4.63"
	d.StopSignal = kernel.SIGWINCH
	return d.with("/usr/local/apache2/bin/httpd", servers.Apache).
		withTools("ab apachectl htpasswd httpd").withMemory(6 * mib)
}

func redisImage(b *base) *definition {
	script := servers.Entrypoint("redis-server")
	d := entrypoint("redis", b, "/usr/local/bin/docker-entrypoint.sh", script, "redis-server")
	d.Dir = "/data"
	d.user = "redis:x:999:999::/home/redis:/bin/sh"
	d.versionVariable = "REDIS_VERSION"
	d.latest = "8.0.0"
	d.files = append(binaries("/usr/local/bin", []string{"redis-server", "redis-cli"}),
		vfs.Entry{Path: d.Dir, Mode: fs.ModeDir | 0o755, UID: 999, GID: 999})
	return d.withTools("redis-benchmark redis-sentinel").withMemory(4 * mib)
}

func (d *definition) forTags(tags *regexp.Regexp) *definition {
	d.tags = tags
	return d
}

func (d *definition) with(file string, program kernel.Program) *definition {
	d.programs[file] = program
	return d
}

func (d *definition) withoutServer() *definition {
	d.HasServer = false
	return d
}

func (d *definition) withTools(names string) *definition {
	d.tools += " " + names
	return d
}

func (d *definition) withBIND() *definition {
	return d.with("/usr/bin/nslookup", nettools.BINDLookup).withTools("dig host")
}

func (d *definition) withEnv(variable string) *definition {
	d.Env = append(d.Env, variable)
	return d
}

func (d *definition) withUser(id int) *definition {
	d.UID = id
	d.GID = id
	return d
}

func (d *definition) withMemory(bytes int64) *definition {
	d.Memory = bytes
	return d
}
