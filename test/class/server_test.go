//go:build linux

package class

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"kuberow/internal/base/freeport"
	"kuberow/test/e2e"
)

// These tests take the unit and the Caddyfile from docs/class-server.md.

const installedProgram = "/usr/local/bin/kuberow"

// recipeFile returns what the recipe writes to a path, for a server with the given name.
func recipeFile(t *testing.T, path, name string) string {
	t.Helper()
	manual, err := os.ReadFile("../../docs/class-server.md")
	check(t, err)
	found := regexp.MustCompile(`(?s)sudo tee ` + regexp.QuoteMeta(path) + ` <<END\n(.*?\n)END\n`).FindSubmatch(manual)
	if found == nil {
		t.Fatalf("the recipe does not write %s", path)
	}
	return strings.ReplaceAll(string(found[1]), "$name", name)
}

func needProgram(t *testing.T, name string) {
	t.Helper()
	if _, err := exec.LookPath(name); err != nil || os.Getenv("KUBEROW_E2E") == "" {
		t.Skipf("needs %s and the binaries that make test builds", name)
	}
}

func TestServerUnitIsValid(t *testing.T) {
	needProgram(t, "systemd-analyze")
	unit := recipeFile(t, "/etc/systemd/system/kuberow.service", "class.example.org")
	unit = strings.Replace(unit, installedProgram, e2e.Kuberow(t), 1)
	// systemd-analyze reports some mistakes only in its output, which also has those of this machine's other units.
	verify := func(unit string) (complaints []string) {
		path := filepath.Join(t.TempDir(), "kuberow.service")
		check(t, os.WriteFile(path, []byte(unit), 0o644))
		out, err := exec.CommandContext(t.Context(), "systemd-analyze", "verify", path).CombinedOutput()
		if err != nil {
			return []string{err.Error(), string(out)}
		}
		return regexp.MustCompile(`.*kuberow\.service.*`).FindAllString(string(out), -1)
	}
	if complaints := verify(unit); complaints != nil {
		t.Errorf("systemd-analyze verify: %q", complaints)
	}
	if verify(strings.Replace(unit, "KillMode", "KilMode", 1)) == nil {
		t.Error("systemd-analyze verify accepts a misspelled key")
	}
}

// unusedPort returns a port of the loopback interface, for a program that must know it before it starts.
func unusedPort(t *testing.T) string {
	port, err := freeport.Reserve(t.Context())
	check(t, err)
	return strconv.Itoa(port)
}

// caddyOptions keep Caddy on the loopback interface, with its own certificate authority, which only the test trusts.
// HTTP/3 is off, because the port's reservation holds its UDP twin.
const caddyOptions = `{
	admin off
	local_certs
	skip_install_trust
	auto_https disable_redirects
	default_bind 127.0.0.1
	servers {
		protocols h1 h2
	}
}
`

// startCaddy runs the recipe's Caddyfile, and returns a client's configuration once that accepts the certificate.
func startCaddy(t *testing.T, name, hubPort string) *tls.Config {
	dir := t.TempDir()
	site := strings.Replace(recipeFile(t, "/etc/caddy/Caddyfile", name), ":8000", ":"+hubPort, 1)
	check(t, os.WriteFile(filepath.Join(dir, "Caddyfile"), []byte(caddyOptions+site), 0o600))
	var log text
	caddy := exec.CommandContext(t.Context(), "caddy", "run")
	caddy.Dir = dir
	caddy.Env = []string{"HOME=" + dir}
	caddy.Stderr = &log
	check(t, caddy.Start())
	t.Cleanup(func() { _ = caddy.Wait() }) // the end of the test kills it
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	eventually(t, "Caddy's certificate", func() (bool, any) {
		root, _ := os.ReadFile(filepath.Join(dir, ".local/share/caddy/pki/authorities/local/root.crt")) // not at first
		config.RootCAs.AppendCertsFromPEM(root)
		connection, err := (&tls.Dialer{Config: config}).DialContext(t.Context(), "tcp", name)
		return err == nil && connection.Close() == nil, fmt.Sprint(err, "\n", &log)
	})
	return config
}

func TestServerRecipeHostsAClassBehindCaddy(t *testing.T) {
	needProgram(t, "caddy")
	name := "localhost:" + unusedPort(t)
	unit := recipeFile(t, "/etc/systemd/system/kuberow.service", name)
	command := regexp.MustCompile(`ExecStart=` + installedProgram + ` class serve (.*)`).FindStringSubmatch(unit)
	if command == nil {
		t.Fatalf("the unit does not start a hub:\n%s", unit)
	}
	hubPort := unusedPort(t)
	h := newHub(t, append(strings.Fields(command[1]), "--port", hubPort)...)
	h.transport.TLSClientConfig = startCaddy(t, name, hubPort)
	if !h.launch() {
		t.Fatal("the hub has exited")
	}
	h.teacher = h.newClient()
	h.teacher.must("login", map[string]string{"role": "teacher", "key": h.key})
	h.teacher.must("teacher/assignments?name=rollout", []byte{})

	ada := h.join("Ada")
	ada.expect("echo kept >notes; kubectl get namespace default -o name", "^namespace/default$")
	expectRippleEvents(ada)
	const question = "Where do I start?"
	ada.must("help", map[string]any{"waiting": true, "question": question})
	h.teacher.must("teacher/students/1/replies", map[string]string{"text": "Read task.md.", "question": question})
	ada.awaitView("Read task.md.")

	h.stop(syscall.SIGTERM) // as systemd does at a reboot
	if status, _ := ada.send("api/me", nil); status != http.StatusBadGateway {
		t.Errorf("without the hub, the status is %d", status)
	}
	if !h.launch() {
		t.Fatal("the hub has exited")
	}
	ada.connect().expect("cat notes", "^kept$")
	ada.awaitView("Read task.md.")
	for _, line := range rolloutSolution {
		ada.run(line)
	}
	ada.must("action", map[string]string{"action": "submit"})
	h.awaitScore("Ada", 2, "20/20")
	if got := h.columns(h.teacher.must("teacher/grades.csv", nil), "student", "points"); fmt.Sprint(got) != "[Ada|20]" {
		t.Errorf("the export has %q", got)
	}
}

// expectRippleEvents fails if the proxy holds back the web UI's event stream, which never ends.
func expectRippleEvents(s *student) {
	feed := s.url + regexp.MustCompile(`ripple/\w+/`).FindString(s.must("me", nil)) + "feed"
	request, err := http.NewRequestWithContext(s.t.Context(), http.MethodGet, feed, nil)
	check(s.t, err)
	response, err := s.http.Do(request)
	check(s.t, err)
	defer func() { _ = response.Body.Close() }()
	for lines := bufio.NewScanner(response.Body); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "data:") {
			return
		}
	}
	s.t.Errorf("the feed sent no event; its status is %s", response.Status)
}
