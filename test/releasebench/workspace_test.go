//go:build linux

package releasebench

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kuberow/test/e2e"
)

type size struct {
	name  string
	scale int
}

var sizes = []size{{"usual", 1}, {"large", 10}}

// A workspace is a home directory in which one build runs.
type workspace struct {
	b      *testing.B
	binary string
	size   size
	home   string
}

// helpers are the functions of every script.
const helpers = `
sqlite() { sqlite3 -bail -cmd '.timeout 60000' .kuberow/cluster.db "$@"; }
has() { [ "$(grep -c -e "$2" out)" -ge "$1" ]; } # out has at least $1 lines that match $2
replayed() { [ "$(sed -n 's/^All \([0-9]*\) requests are as recorded.*/\1/p' out)" -ge "$1" ]; }
runs() { kuberow sql --data-dir "$1" "SELECT status FROM pods" >out && has $PODS Running; }
`

// shell returns a command that runs a script, under a wrapper if one is given. The script finds the build as kuberow,
// and its size in APPS, PODS and STUDENTS.
func (w workspace) shell(script string, wrapper ...string) *exec.Cmd {
	bin := w.b.TempDir()
	e2e.Must(w.b, os.Symlink(w.binary, filepath.Join(bin, "kuberow")))
	examples, err := filepath.Abs("../../examples")
	e2e.Must(w.b, err)
	args := append(wrapper, "sh", "-c", helpers+script)
	cmd := inHome(w.home, args[0], args[1:]...)
	cmd.Env = append(cmd.Env, "PATH="+bin+":/usr/bin:/bin", "HELM="+os.Getenv("HELM"), "EXAMPLES="+examples,
		fmt.Sprint("APPS=", 10*w.size.scale), fmt.Sprint("PODS=", 100*w.size.scale),
		fmt.Sprint("STUDENTS=", 3*w.size.scale))
	return cmd
}

func (w workspace) serve() *e2e.Process {
	return e2e.Serve(w.b, inHome(w.home, w.binary, "serve", "--secure-port=0", "--container-runtime=simulated",
		fmt.Sprint("--nodes=", 1+2*w.size.scale)))
}

// settle waits until a server uses less than a twentieth of a core.
func (w workspace) settle(server *e2e.Process) {
	const interval = 500 * time.Millisecond
	for range e2e.Timeout / interval {
		before := cpuTime(w.b, server.PID())
		time.Sleep(interval)
		if cpuTime(w.b, server.PID())-before < interval/20 {
			return
		}
	}
	w.b.Fatalf("the server stays busy:\n%s", server.Output())
}

type usage struct {
	cpu     time.Duration
	peakMiB float64
}

func (w workspace) usageOf(server *e2e.Process) usage {
	return usage{cpuTime(w.b, server.PID()), e2e.MemoryMiB(w.b, server.PID(), "VmHWM")}
}

// A measurement does the work of an interface, and leaves its output in the file out.
type measurement func(workspace) usage

// command measures the CPU time of all processes of a script, and the memory of the largest. GNU time reads the
// memory, because Linux counts this process's memory in the peak of its children.
func command(script string) measurement {
	return func(w workspace) usage {
		cmd := w.shell("{ "+script+"; } >out", "time", "--format=%M", "--output=peak")
		mustRun(w.b, cmd)
		peak, err := os.ReadFile(filepath.Join(w.home, "peak"))
		e2e.Must(w.b, err)
		var kiB float64
		_, err = fmt.Sscan(string(peak), &kiB)
		e2e.Must(w.b, err)
		return usage{cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), kiB / 1024}
	}
}

// after runs a script that is not measured.
func after(script string, measure measurement) measurement {
	return func(w workspace) usage {
		mustRun(w.b, w.shell(script))
		return measure(w)
	}
}

// asClient measures a script that needs a running server.
func asClient(script string) measurement {
	return func(w workspace) usage {
		defer w.serve().Kill()
		mustRun(w.b, w.shell("kuberow kubectl api-resources")) // fills the discovery cache
		return command(script)(w)
	}
}

// inServer measures the server from the start of a script until it is idle again.
func inServer(script string) measurement {
	return func(w workspace) usage {
		server := w.serve()
		defer server.Kill()
		w.settle(server)
		before := cpuTime(w.b, server.PID())
		command(script)(w)
		w.settle(server)
		used := w.usageOf(server)
		used.cpu -= before
		return used
	}
}

// inUI measures kuberow ui from its start until it has served the page and some paths, in which NEWEST stands for
// that revision.
func inUI(paths ...string) measurement {
	return func(w workspace) usage {
		newest := strings.TrimSpace(mustRun(w.b, w.shell(`sqlite "SELECT current_revision FROM store"`)))
		ui, err := e2e.Start(inHome(w.home, w.binary, "ui", "--no-browser"))
		e2e.Must(w.b, err)
		defer ui.Kill()
		link, err := ui.Await(`(http://\S+/)(\?key=\S+)\n`)
		e2e.Must(w.b, err)
		cookies, err := cookiejar.New(nil)
		e2e.Must(w.b, err)
		browser := &http.Client{Jar: cookies}
		out := w.get(browser, link[1]+link[2])
		for _, path := range paths {
			out = append(out, w.get(browser, link[1]+strings.ReplaceAll(path, "NEWEST", newest))...)
		}
		e2e.Must(w.b, os.WriteFile(filepath.Join(w.home, "out"), out, 0o600))
		return w.usageOf(ui)
	}
}

// get returns the body of a response, or the first event of a stream.
func (w workspace) get(browser *http.Client, url string) []byte {
	response, err := browser.Get(url)
	e2e.Must(w.b, err)
	defer response.Body.Close()
	var body []byte
	if strings.HasPrefix(response.Header.Get("Content-Type"), "text/event-stream") {
		for lines := bufio.NewReader(response.Body); err == nil && !strings.HasPrefix(string(body), "data:"); {
			body, err = lines.ReadBytes('\n')
		}
	} else {
		body, err = io.ReadAll(response.Body)
	}
	if err != nil || response.StatusCode != http.StatusOK {
		w.b.Fatalf("GET %s: %s: %.500s: %v", url, response.Status, body, err)
	}
	return body
}
