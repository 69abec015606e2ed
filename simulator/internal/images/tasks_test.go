package images_test

import (
	"net/netip"
	"strings"
	"testing"

	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

func (p *pod) grant(add, drop string) *pod {
	p.FS.User.SetCapabilities(vfs.GrantedCapabilities(strings.Fields(add), strings.Fields(drop)))
	return p
}

func TestStatusShowsCapabilities(t *testing.T) {
	box := newCluster(t).run("box", "busybox", "sleep", "1d")
	for _, c := range []struct{ add, drop, want string }{
		{"", "", "00000000a80425fb"},
		{"SYS_TIME net_admin", "", "00000000aa0435fb"},
		{"NET_BIND_SERVICE CHECKPOINT_RESTORE", "all", "0000010000000400"},
		{"ALL CHOWN", "CHOWN", "000001fffffffffe"},
	} {
		box.grant(c.add, c.drop).check("grep CapEff /proc/1/status", 0, "kuberow: *\nCapEff:\t"+c.want+"\n")
	}
	box.grant("", "").FS.User.UID = 7
	box.check("cat /proc/self/status", 0, "*Uid:\t7\t*Gid:\t0\t*CapEff:\t0000000000000000\nCapBnd:\t00000000a80425fb\n*")
}

func TestDroppedCapabilitiesLimitRoot(t *testing.T) {
	c := newCluster(t)
	box := c.run("box", "busybox", "sleep", "1d")
	box.check("touch f && chown 7 f && chmod 600 f && cat f && ping -c1 localhost", 0, "*")
	box.grant("", "CHOWN").check("chown 8 f", 1, "*Operation not permitted\n")
	box.grant("", "FOWNER").check("chmod 644 f", 1, "*Operation not permitted\n")
	box.grant("", "DAC_OVERRIDE").check("cat f", 1, "*Permission denied\n")
	box.grant("", "NET_RAW").check("ping -c1 localhost", 1, "ping: permission denied*")

	web := c.run("web", "nginx", "sleep", "1d")
	web.grant("", "ALL").check("nginx", 1, "nginx: [emerg] chown(*Operation not permitted)\n")
	web.grant("CHOWN", "ALL").check("nginx", 126, "*SETGID is not simulated\n")
	web.grant("CHOWN SETUID SETGID", "ALL").check("nginx && curl -s localhost", 0, "*Welcome*")
	c.run("apache", "httpd", "sleep", "1d").grant("", "ALL").check("httpd-foreground", 126, "*is not simulated\n")
}

func TestKillOfMainProcessSucceeds(t *testing.T) {
	web := newCluster(t).run("web", "nginx")
	web.check("kill 1", 0, "")
	if _, exited := web.Main().Result(); !exited {
		t.Error("nginx is still running")
	}
}

func TestGetentHosts(t *testing.T) {
	web := newCluster(t).run("web", "nginx")
	web.check("getent hosts desk", 0, "10.96.1.3       desk.default.svc.cluster.local\n")
	web.check("getent hosts alias", 0, "10.244.0.3      alias\n")
	web.check("getent hosts absent", 2, "")
	web.check("getent passwd", 126, "kuberow: getent passwd is not simulated\n")
}

func TestFrozenBusyBoxSearchesDottedNames(t *testing.T) {
	for image, status := range map[string]int{
		"gcr.io/google-containers/busybox": 0, "registry.k8s.io/busybox:latest": 0, "docker.io/library/busybox": 1,
	} {
		newCluster(t).run("box", image, "sleep", "1d").check("nslookup web.default", status, "*")
	}
}

func TestFailedTarStreamHasNoEndMarker(t *testing.T) {
	web := newCluster(t).run("web", "nginx")
	web.check("tar cf - absent | wc -c", 0, "tar: absent: No such file*\n0\n")
	web.check("tar cf - etc/group absent 2>/dev/null | tar tf -", 0, "etc/group\n")
}

func TestRepeatPrompt(t *testing.T) {
	c := newCluster(t)
	box := c.run("box", "busybox", "sleep", "1d")
	var screen strings.Builder
	terminal := c.kernel.NewTerminal(&screen)
	c.kernel.Do(func() {
		if _, err := box.Start(kernel.Command{Args: []string{"sh"}, Terminal: terminal}); err != nil {
			t.Error(err)
		}
	})
	for _, step := range [][2]string{{"", "\r/ # "}, {"PS1=$TERM:\rsle", "\rxterm:sle"}, {"ep 9\r", ""}} {
		if _, err := terminal.Keyboard(t.Context()).Write([]byte(step[0])); err != nil {
			t.Fatal(err)
		}
		screen.Reset()
		c.kernel.Do(terminal.RepeatPrompt)
		if screen.String() != step[1] {
			t.Errorf("after %q: got %q, want %q", step[0], &screen, step[1])
		}
	}
}

func TestNginxReplacesItsWorker(t *testing.T) {
	web := newCluster(t).run("web", "nginx:alpine")
	const list = "ps -o pid,user,args | grep nginx:"
	web.check(list, 0, "*1 root *nginx: master process nginx -g daemon off;\n*2 nginx *nginx: worker process\n*")
	for _, signal := range []string{"kill -HUP 1", "kill $old"} {
		web.check("old=$(pgrep -f '^nginx: w'); "+signal+"; sleep 1; test $(pgrep -f '^nginx: w') -gt $old", 0, "")
	}

	daemon := newCluster(t).run("daemon", "nginx:alpine", "sleep", "1d")
	for _, stop := range []string{"nginx -s stop", "killall nginx"} {
		daemon.check("nginx 2>/dev/null; "+stop+"; sleep 1; pidof nginx", 1, "*")
	}
}

func TestFrontendCallsBackend(t *testing.T) {
	c := newCluster(t)
	const frontend = "gcr.io/google-samples/hello-frontend:1.0"
	backend := c.run("backend", "gcr.io/google-samples/hello-go-gke:1.0")
	c.run("early", frontend).checkLog(`*host not found in upstream "hello"*`)

	web := netip.MustParseAddr("10.96.1.1")
	c.model = newModel()
	c.model.Records = append(c.model.Records, netmodel.AddressRecord("hello.default.svc.cluster.local.", web))
	c.run("frontend", frontend)
	client := c.run("client", "nginx")
	client.check("curl -s 10.244.0.3", 0, `{"message":"Hello"}`+"\n")
	c.kernel.Do(func() { backend.Kill(kernel.Exit{}) })
	client.check("curl -s 10.244.0.3", 0, "*502 Bad Gateway*")
}
