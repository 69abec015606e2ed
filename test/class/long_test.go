//go:build linux && class

package class

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"kuberow/internal/base/freeport"
)

// Each of these is bounded by a count that is a little above the container's limit, in case that limit were missing.
func TestExhaustionStaysInOneContainer(t *testing.T) {
	h := newHub(t, "--memory", "320", "--disk", "32", "--processes", "100", "--cpus", "0.5").start()
	eve := h.join("Eve")
	ada := h.join("Ada")
	eve.run("kubectl create cm precious")
	unaffected := func() {
		t.Helper()
		ada.expect("kubectl get ns default && dd if=/dev/zero of=f bs=1M count=8", `(?s)Active.*8\+0 records out`)
		if len(h.overview().Students) != 2 {
			t.Error("the teacher's page lacks a student")
		}
	}

	eve.expect("dd if=/dev/zero of=/dev/null bs=400M count=1; echo status $?", "status 137")
	unaffected()

	eve.expect("for f in big /tmp/big /dev/shm/big; do dd if=/dev/zero of=$f bs=1M count=40; done",
		`(?s)(No space left.*){3}`)
	unaffected()
	eve.must("restart", struct{}{}) // a full home directory is saved and restored
	eve.awaitClose()
	eve.dial("socket")
	eve.await(`\$ `)
	eve.press("rm ~/*/big; exit\r")
	eve.await(`(?s)\x1bc.*playground \$ `)

	eve.press("sh -c 'for i in $(seq 120); do sleep 600 & done'\r")
	eve.await("can't fork")
	unaffected()
	eve.must("restart", struct{}{})
	eve.awaitClose()
	eve.connect()

	eve.press("yes | head -c 100000000\r")
	began := time.Now()
	eventually(t, "a flood", func() (bool, any) { return len(eve.screen.String()) > 500_000, nil })
	unaffected()
	if size, allowed := len(eve.screen.String()), (time.Since(began).Seconds()+2)*(256<<10); float64(size) > allowed {
		t.Errorf("the terminal sent %d bytes, want at most %.0f", size, allowed)
	}
	eve.press("\x03")
	eve.await(`playground \$ [^y]*$`)
	eve.expect("kubectl get cm precious", "^NAME")

	eve.press(strings.Repeat("x", 20_000))
	if code := eve.awaitClose(); code != 1009 {
		t.Errorf("an oversized message closed the socket with %d", code)
	}
	unaffected()
}

func TestWorkSurvivesAnIdleStop(t *testing.T) {
	h := newHub(t, "--idle-timeout", "30s", "2", "drill:1", "16").start()
	ada := h.join("Ada")
	ada.step()
	grace := h.join("Grace")
	grace.open(3)
	grace.must("action", map[string]string{"action": "hint"})
	grace.run("kubectl create cm mine")
	edsger := h.join("Edsger")
	edsger.open(1)
	edsger.run("kubectl create deploy web --image nginx; echo notes >notes")
	for _, s := range []*student{ada, grace, edsger} {
		if code := s.awaitClose(); code != 4001 {
			t.Fatalf("the socket closed with %d", code)
		}
	}
	eventually(t, "the containers to be removed", func() (bool, any) {
		left := h.containerOf(1) + h.containerOf(2) + h.containerOf(3)
		return left == "", left
	})
	h.stop(syscall.SIGKILL)
	h.args = append(h.args, "--idle-timeout", "1h")
	h.start()
	if r := h.row("Ada"); r.Step != 1 || r.State != "away" {
		t.Errorf("the teacher sees %+v", r)
	}
	edsger.connect().expect("cat notes; kubectl get deploy web", `(?s)^notes.*web`)
	docker(t, "kill", h.containerOf(3))
	edsger.awaitClose()
	edsger.connect().expect("cat notes", "^notes")

	ada.connect().awaitView("You delete one of two pods")
	for range 6 {
		ada.step()
	}
	ada.run(`kubectl label $(kubectl get pods -o name | head -1) app-`)
	h.awaitScore("Ada", 2, "1/1")
	ada.open(4) // three members
	ada.expect("kuberow member list", "leader")
	ada.open(2)
	ada.awaitView("You can now explain reconciliation")
	ada.expect("kubectl get pods -o name | wc -l", "^3$")

	grace.connect().expect("kubectl get cm mine", "^NAME")
	grace.must("action", map[string]string{"action": "solution"})
	grace.awaitView(`"hints":1`)
	grace.solveDrill()
	h.awaitScore("Grace", 3, "0/1") // she gave up
}

// solveDrill types the commands of the solution on the page.
func (s *student) solveDrill() {
	s.t.Helper()
	for _, line := range s.drillSolution() {
		s.run(line)
	}
}

func (s *student) drillSolution() (lines []string) {
	s.t.Helper()
	s.awaitView("One way to fix it")
	_, pane, _ := strings.Cut(strings.Join(s.view().Status.Pane, ""), "One way to fix it")
	for _, fix := range regexp.MustCompile(`<pre class="command">([^<]*)`).FindAllStringSubmatch(pane, -1) {
		lines = append(lines, strings.TrimSpace(html.UnescapeString(fix[1])))
	}
	if lines == nil {
		s.t.Fatalf("the solution has no command: %s", pane)
	}
	return lines
}

func TestOwnLessonAndLabOverTLS(t *testing.T) {
	h := newHub(t, "--tls-cert-file", "cert.pem", "--tls-private-key-file", "key.pem", "./mine")
	port, err := freeport.Reserve(t.Context())
	check(t, err)
	h.args = append(h.args, "--url", fmt.Sprint("https://127.0.0.1:", port), "--port", fmt.Sprint(port))
	server := httptest.NewTLSServer(nil) // for its certificate
	server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	check(t, err)
	for name, block := range map[string]*pem.Block{
		"cert.pem": {Type: "CERTIFICATE", Bytes: server.Certificate().Raw}, "key.pem": {Type: "PRIVATE KEY", Bytes: key},
	} {
		check(t, os.WriteFile(filepath.Join(h.dir, name), pem.EncodeToMemory(block), 0o600))
	}
	h.transport.TLSClientConfig = server.Client().Transport.(*http.Transport).TLSClientConfig
	h.kuberow("lab", "new", "mine")
	h.kuberow("lesson", "new", "week-3")
	h.args = append(h.args, "week-3")
	ada := h.start().join("Ada")
	eve := h.join("Eve")
	ada.expect("unzip -l /tmp/mine.zip | grep -c 'grade.sql\\|solution'", "^0$")
	ada.run("kuberow lab reset; kuberow lab submit")
	eventually(t, "a grade", func() (bool, any) {
		scores := h.overview().Scores
		return len(scores) == 1 && scores[0].Maximum > 0, scores
	})

	// A submission in another student's name counts for neither.
	copying := exec.Command("docker", "exec", "-i", h.containerOf(2), "sh", "-c",
		"base64 -d >/home/student/.class/submission")
	copying.Stdin = strings.NewReader(docker(t, "exec", h.containerOf(1), "sh", "-c",
		"base64 /home/student/.class/submission"))
	check(t, copying.Run())
	eve.press(`sed -i 's/"submission":""/"submission":"copied"/' ~/.class/status.json; exit` + "\r")
	eventually(t, "the copy to be refused", func() (bool, any) {
		scores := h.overview().Scores
		return len(scores) == 2 && scores[1].Note == `it is the work of "Ada"`, scores
	})

	eve.open(3)
	eve.step()
	eve.expect("kuberow lesson submit; echo status $?", "status 0")
	h.awaitScore("Eve", 3, "0/1")
	if status, page := h.teacher.send("api/teacher/students/2/history", nil); status != 200 ||
		!strings.Contains(page, "<title>kuberow") {
		t.Errorf("the live history: %d %.200s", status, page)
	}
	check(t, os.WriteFile(filepath.Join(h.dir, "all.zip"),
		[]byte(h.teacher.must("teacher/assignments/2/submissions.zip", nil)), 0o600))
	offline := h.kuberow("lab", "grade", "mine", "all.zip", "--csv")
	csv := h.teacher.must("teacher/assignments/2/grades.csv", nil)
	if scores := regexp.MustCompile(`\nAda(,\d+)+`).FindString(csv); scores == "" || !strings.Contains(offline, scores) {
		t.Errorf("kuberow lab grade prints:\n%s\nthe hub:\n%s", offline, csv)
	}

	// The teacher's keys do not reach the student's terminal.
	watcher := &student{client: h.teacher}
	watcher.dial("teacher/students/1/socket")
	ada.awaitView(`"watched":true`)
	watcher.press("touch typed\r")
	ada.expect("ls typed", "No such file")
	watcher.await("No such file")

	h.teacher.must("teacher/assignments/2/open", false)
	ada.awaitClose()
	ada.connect().awaitView(`"assignment":3`)
	h.teacher.must("teacher/students/2/remove", struct{}{})
	if code := eve.awaitClose(); code != 4002 || h.containerOf(2) != "" {
		t.Errorf("after removal, the socket closed with %d, and the container is %q", code, h.containerOf(2))
	}
}

func TestUnsafeStartsAreRejected(t *testing.T) {
	needEngine(t)
	source := docker(t, "create", image)
	docker(t, "commit", "--change", "VOLUME /data", source, "kuberow.test/volume")
	defer docker(t, "rmi", "kuberow.test/volume")
	docker(t, "rm", source)
	for args, want := range map[string]string{
		"--bind-address 192.0.2.1":              "plain HTTP on 192.0.2.1",
		"--url http://class.example.org":        "plain HTTP beyond loopback",
		"--memory 300":                          "--memory must be from 448",
		"--image kuberow.test/volume":           "declares volumes (/data)",
		"--runtime none":                        "runtime",
		"--linux-binary class.db":               "not a Linux program",
		"--engine unix://" + t.TempDir() + "/x": "a class needs a Docker or Podman engine",
		"repiar":                                "expected a lesson's number, a lab",
	} {
		h := newHub(t, strings.Fields(args)...)
		if h.launch() || !strings.Contains(h.log.String(), want) {
			t.Errorf("%s: got %s, want %s", args, h.log, want)
		}
	}
}
