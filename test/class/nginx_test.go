//go:build linux && class

package class

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kuberow/internal/base/freeport"
)

// nginxConfig connects from an address of its own, so that the hub can tell it from the test.
const nginxConfig = `daemon off; master_process off; pid nginx.pid; events {}
http {
	access_log off; client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
	server { listen %s; proxy_bind 127.0.0.2; proxy_set_header Host $http_host; %s }
}`

// startNginx runs the manual's configuration in front of a hub, and returns its address.
func startNginx(t *testing.T, h *hub) string {
	manual, err := os.ReadFile("../../docs/class-reference.md")
	check(t, err)
	server := regexp.MustCompile("proxy_http_version[^`]*").FindString(string(manual))
	server = strings.ReplaceAll(server, "http://127.0.0.1:8000", strings.TrimSuffix(h.url, "/"))
	port, err := freeport.Reserve(t.Context())
	check(t, err)
	address := fmt.Sprint("127.0.0.1:", port)
	dir := t.TempDir()
	check(t, os.WriteFile(filepath.Join(dir, "nginx.conf"), fmt.Appendf(nil, nginxConfig, address, server), 0o600))
	check(t, os.WriteFile(filepath.Join(dir, "users"), []byte("ada:{PLAIN}a\ntess:{PLAIN}t\n"), 0o600))
	var log text
	nginx := exec.CommandContext(t.Context(), "nginx", "-p", dir, "-c", "nginx.conf", "-e", "stderr")
	nginx.Stderr = &log
	check(t, nginx.Start())
	t.Cleanup(func() { _ = nginx.Wait() })
	eventually(t, "nginx to listen", func() (bool, any) {
		c, err := net.Dial("tcp", address)
		return err == nil && c.Close() == nil, &log
	})
	return address
}

func TestSingleSignOnWithNginx(t *testing.T) {
	h := newHub(t, "--user-header", "X-Remote-User", "--trusted-proxy", "127.0.0.2").start()
	h.teacher.must("teacher/roster", []byte("Name,Login\nAda Lovelace,ada\nGrace Hopper,grace\n"))
	h.teacher.must("teacher/assistants", map[string]string{"name": "Tess", "login": "tess"})
	proxy := startNginx(t, h)
	// Each request claims to be Grace's.
	get := func(url string, status int, want string) string {
		t.Helper()
		request, err := http.NewRequest(http.MethodGet, url, nil)
		check(t, err)
		request.Header.Set("X-Remote-User", "grace")
		request.Header.Set("X-Forwarded-For", "127.0.0.2")
		response, err := h.newClient().http.Do(request)
		check(t, err)
		defer func() { _ = response.Body.Close() }()
		body, err := io.ReadAll(response.Body)
		if err != nil || response.StatusCode != status || !strings.Contains(string(body), want) {
			t.Errorf("%s: got %s %.200s, %v; want %d %s", url, response.Status, body, err, status, want)
		}
		return string(body)
	}
	get(h.url+"api/me", 401, "join the class")
	get("http://"+proxy+"/api/me", 401, "nginx")
	get("http://ada:a@"+proxy+"/api/teacher/class", 401, "teacher's link")
	get("http://tess:t@"+proxy+"/api/teacher/class", 200, "Grace Hopper")
	me := get("http://ada:a@"+proxy+"/api/me", 200, "Ada Lovelace")
	get("http://"+proxy+"/"+regexp.MustCompile(`ripple/\w+/`).FindString(me), 200, "<title>kuberow")

	b := openTab(t, "http://ada:a@"+proxy+"/teacher") // the browser keeps the password
	b.eval(fmt.Sprintf(`location = 'http://%s/'`, proxy))
	b.await(screenOf("room.screen"), "playground $")
	b.see("#account", "Ada Lovelace")
}
