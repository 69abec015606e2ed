//go:build linux

// Package class tests kuberow class serve with real containers. The tests with the build tag "class" take longer.
package class

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"kuberow/docker/dockertest"
	"kuberow/golden/internal/e2e"
)

const (
	image    = "kuberow.test/class:1"
	patience = 3 * time.Minute
)

var importImage = sync.OnceValue(func() error { return dockertest.Busybox(context.Background(), image) })

// text is a buffer that one goroutine fills while another reads it.
type text struct {
	mu    sync.Mutex
	b     []byte
	grown chan struct{} // closed by the next write, if someone waits for it
}

// await is for measurements, and has no timeout.
func (t *text) await(want string) {
	for {
		grown := make(chan struct{})
		t.mu.Lock()
		found := bytes.Contains(t.b, []byte(want))
		t.grown = grown
		t.mu.Unlock()
		if found {
			return
		}
		<-grown
	}
}

func (t *text) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.b = append(t.b, p...)
	if t.grown != nil {
		close(t.grown)
		t.grown = nil
	}
	return len(p), nil
}

func (t *text) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(t.b)
}

func (t *text) reset() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.b = nil
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// eventually waits until a condition holds. What the condition returns besides is shown on failure.
func eventually(t testing.TB, what string, condition func() (bool, any)) {
	t.Helper()
	// The pauses grow, because polling a browser takes CPU time from what the test waits for.
	for began := time.Now(); ; <-time.After(min(20*time.Millisecond+time.Since(began)/10, time.Second/2)) {
		ok, seen := condition()
		if ok {
			return
		}
		if time.Since(began) > patience {
			t.Fatalf("timed out waiting for %s; last seen:\n%+v", what, seen)
		}
	}
}

func docker(t testing.TB, args ...string) string {
	t.Helper()
	out, err := exec.Command("docker", args...).CombinedOutput()
	if err != nil {
		t.Fatalf("docker %v: %v: %s", args, err, out)
	}
	return strings.TrimSpace(string(out))
}

// hub is a kuberow class serve process.
type hub struct {
	t              testing.TB
	dir            string
	binary         string // empty for $KUBEROW
	args, env      []string
	process        *exec.Cmd
	exited         chan struct{}
	log            *text
	url, code, key string
	teacher        *client
	transport      http.Transport
}

func newHub(t testing.TB, args ...string) *hub {
	if os.Getenv("KUBEROW_E2E") == "" || !dockertest.Answers(t) {
		t.Skip("needs Docker and the binaries that make test builds")
	}
	check(t, importImage())
	h := &hub{t: t, dir: t.TempDir(), args: append([]string{"class", "serve", "--image", image, "--port", "0"}, args...)}
	t.Cleanup(func() {
		h.stop(syscall.SIGTERM)
		if t.Failed() {
			t.Logf("the hub printed:\n%s", h.log)
		}
	})
	return h
}

// launch returns once the hub is ready or has exited.
func (h *hub) launch() (ready bool) {
	h.t.Helper()
	current := e2e.Kuberow(h.t)
	process := exec.Command(cmp.Or(h.binary, current), h.args...)
	exited := make(chan struct{})
	h.process = process
	h.exited = exited
	h.log = &text{}
	process.Dir = h.dir
	process.Env = append(os.Environ(), h.env...)
	process.Stderr = h.log
	check(h.t, process.Start())
	go func() {
		_ = process.Wait()
		close(exited)
	}()
	var found []string
	links := regexp.MustCompile(`join at (\S+) with the code (\S+)\n.*teacher#(\w+) `)
	eventually(h.t, "the hub to start", func() (bool, any) {
		select {
		case <-exited:
			return true, nil
		default:
			found = links.FindStringSubmatch(h.log.String())
			return found != nil, h.log
		}
	})
	if found != nil {
		h.url = found[1]
		h.code = found[2]
		h.key = found[3]
	} else if strings.Contains(h.log.String(), "xterm.js") && os.Getenv("KUBEROW_REQUIRE_NODE") == "" {
		h.t.Skip("kuberow was built without npm")
	}
	return found != nil
}

// start also restarts the hub, on the same port.
func (h *hub) start() *hub {
	h.t.Helper()
	if !h.launch() {
		h.t.Fatal("the hub has exited")
	}
	h.args = append(h.args, "--port", strings.Trim(h.url[strings.LastIndex(h.url, ":"):], ":/"))
	h.teacher = h.newClient()
	h.teacher.must("login", map[string]string{"role": "teacher", "key": h.key})
	return h
}

func (h *hub) stop(signal syscall.Signal) {
	if h.process != nil {
		_ = h.process.Process.Signal(signal)
		<-h.exited
	}
}

type row struct {
	ID, Assignment, Step, Hints int
	Name, State, Failing        string
	Question, Warning           string
	Running, Solved             bool
}

type overview struct {
	Students []row
	Scores   []struct {
		Student, Assignment int
		Points, Maximum     float64
		Note                string
		Collecting, Grading bool
	}
}

func (h *hub) overview() (o overview) {
	check(h.t, json.Unmarshal([]byte(h.teacher.must("teacher/class", nil)), &o))
	return o
}

func (h *hub) row(name string) row {
	for _, r := range h.overview().Students {
		if r.Name == name {
			return r
		}
	}
	return row{}
}

// awaitScore waits for a student's score, such as "20/20".
func (h *hub) awaitScore(name string, assignment int, want string) {
	h.t.Helper()
	id := h.row(name).ID
	eventually(h.t, "the score "+want, func() (bool, any) {
		scores := h.overview().Scores
		for _, s := range scores {
			if s.Student == id && s.Assignment == assignment && fmt.Sprint(s.Points, "/", s.Maximum) == want {
				return true, nil
			}
		}
		return false, scores
	})
}

// client is a browser without a page.
type client struct {
	*hub
	http *http.Client
}

func (h *hub) newClient() *client {
	jar, _ := cookiejar.New(nil)
	return &client{h, &http.Client{Jar: jar, Transport: &h.transport, Timeout: patience}}
}

// send makes a POST request if there is a body, which is sent as JSON unless it is bytes.
func (c *client) send(path string, body any) (status int, response string) {
	c.t.Helper()
	method := http.MethodGet
	data, isBytes := body.([]byte)
	if body != nil {
		method = http.MethodPost
		if !isBytes {
			data, _ = json.Marshal(body)
		}
	}
	request, err := http.NewRequest(method, c.url+path, bytes.NewReader(data))
	check(c.t, err)
	r, err := c.http.Do(request)
	check(c.t, err)
	defer func() { _ = r.Body.Close() }()
	data, err = io.ReadAll(r.Body)
	check(c.t, err)
	return r.StatusCode, string(data)
}

func (c *client) must(route string, body any) string {
	c.t.Helper()
	status, response := c.send("api/"+route, body)
	if status != http.StatusOK {
		c.t.Fatalf("%s: %d %s", route, status, response)
	}
	return response
}

// student has a terminal.
type student struct {
	*client
	socket *websocket.Conn
	screen text
	views  text
	closed chan int // receives the socket's close code
	marks  int
}

func (h *hub) join(name string) *student {
	h.t.Helper()
	s := &student{client: h.newClient()}
	s.must("join", map[string]string{"code": h.code, "name": name})
	return s.connect()
}

// shellPrompt matches the prompt of an exercise's shell, or of a scenario's node.
const shellPrompt = `( \$ |root@controlplane:~# )`

// connect waits for a prompt.
func (s *student) connect() *student {
	s.t.Helper()
	s.dial("socket")
	s.await(shellPrompt)
	return s
}

func (s *student) dial(route string) {
	s.t.Helper()
	dialer := websocket.Dialer{Jar: s.http.Jar, TLSClientConfig: s.transport.TLSClientConfig}
	origin := http.Header{"Origin": {strings.Join(strings.Split(s.url, "/")[:3], "/")}}
	socket, _, err := dialer.Dial(strings.Replace(s.url, "http", "ws", 1)+"api/"+route, origin)
	check(s.t, err)
	s.t.Cleanup(func() { _ = socket.Close() })
	closed := make(chan int, 1)
	s.socket = socket
	s.closed = closed
	s.screen.reset()
	go func() {
		for {
			kind, data, err := socket.ReadMessage()
			if err != nil {
				code := &websocket.CloseError{}
				errors.As(err, &code)
				closed <- code.Code
				return
			}
			to := &s.screen
			if kind == websocket.TextMessage {
				to = &s.views
				to.reset()
			}
			_, _ = to.Write(data)
		}
	}()
}

func (s *student) press(keys string) {
	s.t.Helper()
	check(s.t, s.socket.WriteMessage(websocket.BinaryMessage, []byte(keys)))
}

func (s *student) await(pattern string) {
	s.t.Helper()
	re := regexp.MustCompile(pattern)
	eventually(s.t, "the terminal to show "+pattern, func() (bool, any) {
		return re.MatchString(s.screen.String()), s.screen.String() + s.views.String()
	})
}

// awaitView waits for text in the JSON of the latest view.
func (s *student) awaitView(want string) {
	s.t.Helper()
	eventually(s.t, "the page to show "+want, func() (bool, any) {
		return strings.Contains(s.views.String(), want), &s.views
	})
}

// run types a command line, and returns its output.
func (s *student) run(line string) string {
	s.t.Helper()
	s.marks++
	s.screen.reset()
	s.press(fmt.Sprintf("echo B''EGIN; %s; echo E''ND%d\r", line, s.marks))
	end := fmt.Sprint("END", s.marks)
	s.await(`(?s)` + end + `\r\n.*` + shellPrompt)
	_, out, _ := strings.Cut(s.screen.String(), "BEGIN\r\n")
	out, _, _ = strings.Cut(out, end)
	return strings.TrimSpace(strings.ReplaceAll(out, "\r", ""))
}

func (s *student) expect(line, pattern string) {
	s.t.Helper()
	if out := s.run(line); !regexp.MustCompile(pattern).MatchString(out) {
		s.t.Errorf("%s\nprinted:\n%s\nwant a match for %s", line, cmp.Or(out, "(nothing)"), pattern)
	}
}

// rolloutSolution solves the lab rollout with the student's own names.
var rolloutSolution = []string{
	`d=$(kubectl get deploy -o name); i=$(grep -o "[a-z]*/${d#*/}:[a-z]*" task.md)`,
	`kubectl patch $d -p '{"spec":{"strategy":{"type":"RollingUpdate","rollingUpdate":{"maxUnavailable":1}}}}'`,
	`kubectl set image $d "*=$i" && kuberow clock +2m`,
}

func (c *client) refused(route string, body any, reason string) {
	c.t.Helper()
	if status, response := c.send("api/"+route, body); status == http.StatusOK || !strings.Contains(response, reason) {
		c.t.Errorf("%s: got %d %.200s, want %s", route, status, response, reason)
	}
}

func (s *student) awaitClose() (code int) {
	s.t.Helper()
	eventually(s.t, "the socket to close", func() (bool, any) { return len(s.closed) > 0, &s.views })
	return <-s.closed
}

// open switches to another assignment. They are numbered from 2, after the playground.
func (s *student) open(assignment int) {
	s.t.Helper()
	s.must("open", map[string]int{"assignment": assignment})
	s.awaitClose()
	s.connect()
}
