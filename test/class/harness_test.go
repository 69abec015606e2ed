//go:build linux

// Package class tests kuberow class serve with real containers. The tests with the build tag "class" take longer.
package class

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"kuberow/test/e2e"
)

const patience = 3 * time.Minute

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

// newHub uses an image that already has kuberow, which saves the engine several seconds at each start.
func newHub(t testing.TB, args ...string) *hub {
	return newHubOn(t, sharedImage(t), args...)
}

func newHubOn(t testing.TB, base string, args ...string) *hub {
	needEngine(t)
	args = append([]string{"class", "serve", "--image", base, "--port", "0"}, args...)
	h := &hub{t: t, dir: t.TempDir(), args: args}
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
	// An earlier release may print other lines between the two links.
	links := regexp.MustCompile(`(?s)join at (\S+) with the code (\S+)\n.*?teacher#(\w+) `)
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
