//go:build linux

package class

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/http/cookiejar"
	"regexp"
	"strings"

	"github.com/gorilla/websocket"
)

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

var clickable = regexp.MustCompile(`<pre class="command">([^<]*)</pre>`)

// commands returns those of the latest text that a student can click.
func (s *student) commands() (all []string) {
	pane := s.view().Status.Pane
	for _, match := range clickable.FindAllStringSubmatch(strings.Join(pane[max(0, len(pane)-1):], ""), -1) {
		all = append(all, html.UnescapeString(match[1]))
	}
	return all
}

// runScript runs lines that the terminal would take for several commands. Their input is empty.
func (s *student) runScript(text string) string {
	s.t.Helper()
	s.must("upload?replace&name=.step", []byte(text+"\n"))
	return s.run(". ./.step </dev/null")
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

// step types the command that the lesson waits for.
func (s *student) step() {
	s.t.Helper()
	var before, after view
	eventually(s.t, "a step", func() (bool, any) { before = s.view(); return before.Status.Failing != "", before })
	s.run(before.Status.Failing)
	eventually(s.t, "the next step", func() (bool, any) {
		after = s.view()
		return after.Status.Step > before.Status.Step, after
	})
}

type view struct {
	Status struct {
		Step    int
		Steps   int
		Failing string
		Pane    []string
		Draft   string
		Checks  int
	}
}

func (s *student) view() (v view) {
	_ = json.Unmarshal([]byte(s.views.String()), &v) // empty until the first view
	return v
}
