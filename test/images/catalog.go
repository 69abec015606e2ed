package images

import (
	_ "embed"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
)

//go:embed wget.sh
var wget []byte

// base is BusyBox, with replacements where Debian's build differs from the official image: its sh drops variables
// with a dash in their name, its nc has no -z, and its wget has no working -T.
var base = sync.OnceValue(func() *layer {
	l := newLayer().dir("/tmp", 0o1777).dir("/root", 0o700).dir("/var/run", 0o755).dir("/home", 0o755)
	l.text("/etc/passwd", "root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/home:/bin/false\n")
	l.text("/etc/group", "root:x:0:\nnogroup:x:65534:\n")
	l.text("/etc/nsswitch.conf", "hosts: files dns\n")
	l.program("/bin/busybox", "busybox", "busybox-static")
	l.program("/bin/bash", "bash", "bash").link("/bin/sh", "bash")
	l.program("/bin/nc", "nc.openbsd", "netcat-openbsd")
	l.program("/bin/timeout", "timeout", "coreutils").file("/bin/wget", 0o755, wget)
	applets, err := exec.Command("busybox", "--list").Output()
	for _, name := range strings.Fields(string(applets)) {
		l.link("/bin/"+name, "busybox")
	}
	return l.record(err).link("/usr/bin/env", "/bin/busybox")
})

var curl = sync.OnceValue(func() *layer { return newLayer().program("/usr/bin/curl", "curl", "curl") })

// BusyBox stands in for busybox.
func BusyBox() Image {
	return Image{Name: "busybox", layers: []*layer{base()}, cmd: []string{"sh"}}
}

// Nginx stands in for nginx. It reports the version of the installed package.
func Nginx() Image {
	site := nginx("listen 80; root /usr/share/nginx/html;")
	site.text("/usr/share/nginx/html/index.html", "<h1>Welcome to nginx!</h1>\n")
	return Image{Name: "nginx", layers: []*layer{base(), curl(), site}, cmd: []string{"nginx", "-g", "daemon off;"}}
}

// ServeHostname stands in for agnhost's serve-hostname command, without the minutes that agnhost takes to compile.
func ServeHostname() Image {
	return Image{
		Name:       "serve-hostname",
		layers:     []*layer{base(), nginx("listen 9376; return 200 $hostname;")},
		entrypoint: []string{"sh", "-c", "exec nginx -g 'daemon off;'"},
	}
}

func nginx(server string) *layer {
	const config = `user nobody nogroup;
pid /tmp/nginx.pid;
error_log stderr;
events {}
http {
    access_log /dev/stdout;
    server { %s }
}
`
	l := newLayer().program("/usr/bin/nginx", "nginx", "nginx").dir("/var/lib/nginx", 0o755).dir("/var/log/nginx", 0o755)
	return l.text("/etc/nginx/nginx.conf", fmt.Sprintf(config, server))
}

// Conformance returns the images of upstream's conformance and NetworkPolicy tests. The directory source is the
// k8s.io/kubernetes module, and programs has the executables that the Makefile builds from it.
func Conformance(source, programs string) []Image {
	built := func(name string, mode int64, program string) *layer {
		return newLayer().copy(name, mode, filepath.Join(programs, program))
	}
	tools := newLayer().program("/usr/bin/dig", "dig", "bind9-dnsutils").program("/usr/bin/getent", "getent", "libc-bin")
	tools.program("/usr/bin/nslookup", "nslookup", "bind9-dnsutils").program("/usr/bin/socat", "socat", "socat")
	tools.program("/usr/bin/ip", "ip", "iproute2").program("/usr/bin/ss", "ss", "iproute2")

	agnhost := built("/agnhost", 0o755, "agnhost").link("/agnhost-2", "agnhost").dir("/uploads", 0o755)
	for _, name := range []string{"localhost.crt", "localhost.key"} {
		agnhost.copy(name, 0o644, filepath.Join(source, "test/images/agnhost/porter", name))
	}
	// The image volume test recognizes its image by the name of upstream's base image.
	agnhost.text("/etc/os-release", "NAME=\"Stand-in for Alpine Linux\"\n")
	onAgnhost := func(name, command string, more ...*layer) Image {
		layers := append([]*layer{base(), curl(), tools, agnhost}, more...)
		return Image{Name: name, layers: layers, entrypoint: []string{"/agnhost"}, cmd: []string{command}}
	}
	site := func(name string) Image {
		data := filepath.Join(source, "test/images", name, "html/data.json")
		return onAgnhost(name, "test-webserver", newLayer().copy("/data.json", 0o644, data))
	}
	// One test expects BusyBox's own error message from /bin/sh. Those that need bash look up sh in the PATH.
	shells := newLayer().link("/bin/sh", "busybox").link("/usr/bin/sh", "/bin/bash")
	return []Image{
		{Name: "busybox", layers: []*layer{base(), shells}, cmd: []string{"sh"}},
		Nginx(), onAgnhost("agnhost", "pause"), site("nautilus"), site("kitten"),
		{Name: "glibc-dns-testing", layers: []*layer{base(), curl(), tools}, cmd: []string{"bash"}},
		{Name: "pause", layers: []*layer{built("/pause", 0o755, "pause")}, entrypoint: []string{"/pause"}},
		{Name: "nonewprivs", layers: []*layer{built("/bin/nnp", 0o6755, "nonewprivs")}, cmd: []string{"nnp"}},
		{Name: "etcd", layers: []*layer{built("/usr/local/bin/etcd", 0o755, "etcd")}, cmd: []string{"etcd"}},
		{
			Name:   "sample-apiserver",
			layers: []*layer{built("/sample-apiserver", 0o755, "sample-apiserver")},
			// Upstream's image is an older release, and the test grants only the permissions that it needs.
			entrypoint: []string{
				"/sample-apiserver", "--disable-admission-plugins=MutatingAdmissionPolicy,ValidatingAdmissionPolicy",
			},
		},
	}
}

// Gateway returns the images of Gateway API's conformance tests. The directory programs has their echo server.
func Gateway(programs string) []Image {
	echo := newLayer().copy("/echo-basic", 0o755, filepath.Join(programs, "echo-basic"))
	return []Image{
		{Name: "echo-basic", layers: []*layer{echo}, entrypoint: []string{"/echo-basic"}},
		// Only the tests of UDPRoute query CoreDNS, but all wait until its pod is ready.
		{Name: "coredns", layers: []*layer{echo}, entrypoint: []string{"/echo-basic"}},
	}
}
