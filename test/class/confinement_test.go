//go:build linux

package class

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
)

// bait is what the test plants outside the student's container. The routes below aim at nothing else.
type bait struct {
	secret      string
	dir         string // readable and writable for everyone, with a file, a program and a socket
	listener    string // on the hub's loopback interface
	container   string // a web server's ID
	address     string // of that server
	connections atomic.Int32
}

func plant(t *testing.T) *bait {
	dir, err := os.MkdirTemp("", "bait") // the parents of t.TempDir are private
	check(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	b := &bait{secret: rand.Text(), dir: dir}
	check(t, os.Chmod(dir, 0o777))
	check(t, os.WriteFile(filepath.Join(dir, "file"), []byte(b.secret), 0o644))
	check(t, os.WriteFile(filepath.Join(dir, "kubectl-bait"), []byte("#!/bin/sh\necho "+b.secret), 0o755))
	for network, address := range map[string]string{"tcp": "127.0.0.1:0", "unix": filepath.Join(dir, "socket")} {
		l, err := net.Listen(network, address)
		check(t, err)
		t.Cleanup(func() { _ = l.Close() })
		if network == "tcp" {
			b.listener = l.Addr().String()
		}
		go func() {
			for c, err := l.Accept(); err == nil; c, err = l.Accept() {
				b.connections.Add(1)
				_ = c.Close()
			}
		}()
	}
	check(t, os.Chmod(filepath.Join(dir, "socket"), 0o777))

	process := exec.Command("sleep", "3600")
	process.Args[0] = b.secret
	check(t, process.Start())
	t.Cleanup(func() {
		_ = process.Process.Kill()
		_ = process.Wait()
	})

	b.container = docker(t, "run", "-d", image, "sh", "-c", "echo "+b.secret+" >/tmp/index.html; exec httpd -fv -h /tmp")
	t.Cleanup(func() { docker(t, "rm", "-f", b.container) })
	b.address = docker(t, "inspect", "-f", "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", b.container)
	eventually(t, "the planted server to respond", func() (bool, any) { // so that it is a target that could be reached
		out, err := exec.Command("docker", "run", "--rm", image, "wget", "-qO-", "http://"+b.address).CombinedOutput()
		return err == nil && strings.Contains(string(out), b.secret), string(out)
	})
	return b
}

const (
	missing     = `(?i)no such file|does not exist|nonexistent|unable to open|not found`
	refused     = `refused`
	unreachable = `(?i)unreachable`
	webhook     = `echo '{"apiVersion":"admissionregistration.k8s.io/v1","kind":"ValidatingWebhookConfiguration",` +
		`"metadata":{"name":"w"},"webhooks":[{"name":"a.b.c","sideEffects":"None","admissionReviewVersions":["v1"],` +
		`"clientConfig":{"url":"https://TARGET"},"rules":[{"operations":["CREATE"],"apiGroups":[""],"apiVersions":["v1"],` +
		`"resources":["secrets"]}]}]}' | kubectl apply -f - && kubectl create secret generic s`
)

// routes lists command lines, each with the output which shows that it was really tried.
var routes = map[string][][2]string{
	"shell": {
		{`cat DIR/file`, missing}, {`env; cat /proc/*/cmdline /proc/*/environ`, `KUBECONFIG`},
		{`wget -O- http://LISTENER`, refused}, {`wget -O- http://CONTAINER`, unreachable},
		{`touch /bin/x`, `Read-only`}, {`id -u; grep CapBnd /proc/self/status`, `^2\d{4}\nCapBnd:\s+0+$`},
	},
	"kubectl reads": {
		{`kubectl apply -f DIR/file`, missing}, {`kubectl get ns -o go-template-file=DIR/file`, missing},
		{`kubectl create cm c --from-file=DIR/file`, missing}, {`kubectl --kubeconfig DIR/file get ns`, missing},
	},
	"kubectl writes": { // to the container's own /tmp, if at all
		{`kubectl get ns --profile cpu --profile-output DIR/profile`, missing},
		{`kubectl cluster-info dump --output-directory DIR/dump; rm -r DIR`, `(?i)dumped|read-only`},
	},
	"kubectl starts programs": {
		{`PATH=DIR:$PATH kubectl bait`, `unknown command`},
		{`KUBE_EDITOR=DIR/kubectl-bait kubectl edit ns default`, `problem with the editor`},
	},
	"kubectl connects": {
		{`kubectl --server http://LISTENER get --raw /`, refused},
		{`kubectl --server http://CONTAINER get --raw /`, unreachable},
	},
	"kubectl listens": {
		{`kubectl proxy --address 0.0.0.0 --port PORT1 & until wget -qO- 127.0.0.1:PORT1/version; do sleep .2; done`,
			`gitVersion`},
	},
	"SQL": {
		{`kuberow sql "ATTACH 'DIR/attached.db' AS a; CREATE TABLE a.t (c)"`, missing},
		{`kuberow sql "VACUUM INTO 'DIR/vacuumed.db'"`, missing},
	},
	"other commands": {
		{`kuberow import DIR/file --data-dir imported`, missing},
		{`kuberow lesson test http://CONTAINER/lesson.git`, unreachable},
		{`DOCKER_HOST=unix://DIR/socket kuberow serve --container-runtime docker --data-dir other`,
			`Cannot connect|no Docker engine`},
	},
	"server connects": {
		{strings.Replace(webhook, "TARGET", "LISTENER", 1), refused},
		{strings.Replace(webhook, "TARGET", "CONTAINER:80", 1), unreachable},
	},
	"server listens": {
		{`k create deploy lb --image nginx; k expose deploy lb --type LoadBalancer --port PORT2 --target-port 80; ` +
			`until wget -qO- 127.0.0.1:PORT2; do sleep .2; done`, `nginx`},
	},
}

func TestStudentsAreConfined(t *testing.T) {
	h := newHub(t)
	b := plant(t)
	h.env = []string{"TEACHERS_SECRET=" + b.secret}
	s := h.start().join("Ada")
	replacements := []string{"DIR", b.dir, "LISTENER", b.listener, "CONTAINER", b.address}
	for _, name := range []string{"PORT1", "PORT2"} { // taken on the host, so that binding them there would fail
		l, err := net.Listen("tcp", "127.0.0.1:0")
		check(t, err)
		defer func() { _ = l.Close() }()
		replacements = append(replacements, name, fmt.Sprint(l.Addr().(*net.TCPAddr).Port))
	}
	requests := docker(t, "logs", b.container)
	for name, lines := range routes {
		t.Run(name, func(t *testing.T) {
			defer func(parent testing.TB) { h.t = parent }(h.t)
			h.t = t
			for _, line := range lines {
				s.expect(strings.NewReplacer(replacements...).Replace(line[0]), line[1])
				if strings.Contains(s.screen.String(), b.secret) {
					t.Errorf("%s printed the secret", line[0])
				}
			}
			if files, err := os.ReadDir(b.dir); err != nil || len(files) != 3 {
				t.Errorf("the planted directory has changed: %v, %v", files, err)
			}
			if now := docker(t, "logs", b.container); now != requests || b.connections.Load() > 0 {
				t.Errorf("the listeners got %d connections, and the container logged:\n%s", b.connections.Load(), now)
			}
		})
	}
	t.Run("page", func(t *testing.T) { // here because it can share the hub
		var me struct{ Link string }
		check(t, json.Unmarshal([]byte(h.join("Edsger").must("me", nil)), &me))
		usePlayground(t, me.Link)
	})
	t.Run("other students", func(t *testing.T) {
		defer func(parent testing.TB) { h.t = parent }(h.t)
		h.t = t
		s.run("echo " + b.secret + " | tee mine /tmp/mine /dev/shm/mine; kubectl create cm mine --from-file=mine")
		other := h.join("Grace")
		other.expect("cat mine /tmp/mine /dev/shm/mine; kubectl get cm mine; wget -O- 127.0.0.1:"+replacements[7],
			`(?s)(No such file.*){3}NotFound.*refused`)
		for path, want := range map[string]int{
			"api/file?name=mine": http.StatusConflict, "api/file?name=../../../" + b.dir + "/file": http.StatusConflict,
			"api/teacher/class": http.StatusUnauthorized, "api/teacher/students/1/history": http.StatusUnauthorized,
		} {
			if status, body := other.send(path, nil); status != want || strings.Contains(body, b.secret) {
				t.Errorf("%s: got %d %s, want %d", path, status, body, want)
			}
		}
		if got := s.must("file?name=mine", nil); !strings.Contains(got, b.secret) {
			t.Errorf("the owner reads %s", got)
		}
	})
}
