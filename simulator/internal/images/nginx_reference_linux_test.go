package images_test

import (
	"bufio"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"kuberow/internal/model/imagemodel"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

var nginxCases = flag.Int("nginx-cases", 40, "how many configurations each comparison with nginx uses")

// What an outcome has in place of a response.
const (
	noResponse      = "no response"
	unknownResponse = "unknown"
)

// nginxOutcome is what one nginx did with a case.
type nginxOutcome struct {
	unknown   string // what the simulator lacked to start
	setting   string // what it lacks, although it started
	rejection string // the error with which nginx stopped
	responses []string
}

// nginxScore counts the comparisons.
type nginxScore struct {
	served, rejected, unknown   int // configurations
	responses, unknownResponses int
	errors, answers             int // responses that a setting made unknown, and others from an open port
}

// findNginx skips the test without nginx. CI has it, and fails on a skipped test.
func findNginx(t *testing.T) string {
	for _, name := range []string{"nginx", "/usr/sbin/nginx"} { // only root has that directory in PATH
		if program, err := exec.LookPath(name); err == nil {
			return program
		}
	}
	t.Skip("nginx is not installed")
	return ""
}

func TestNginxAgreesOnGeneratedConfigurations(t *testing.T) {
	findNginx(t)
	var score nginxScore
	for seed := range uint64(*nginxCases) {
		score.compare(t, generateNginxCase(seed))
	}
	t.Logf("%+v", score)
	if score.served < *nginxCases/2 || score.rejected == 0 || score.unknownResponses > score.responses/20 {
		t.Error("too few results were compared")
	}
}

func TestNginxAgreesOnTheRulesOfDirectives(t *testing.T) {
	findNginx(t)
	cases := nginxRuleCases()
	var score nginxScore
	for _, i := range rand.New(rand.NewPCG(1, 0)).Perm(len(cases))[:min(len(cases), *nginxCases)] {
		score.compare(t, cases[i])
	}
	t.Logf("%+v", score)
	if score.served == 0 || score.rejected == 0 {
		t.Error("too few results were compared")
	}
}

func (s *nginxScore) compare(t *testing.T, c nginxCase) {
	t.Run(c.name, func(t *testing.T) {
		bed := newNginxBed(t, c)
		got := bed.simulate()
		if got.unknown != "" {
			t.Log(got.unknown)
			s.unknown++
			return
		}
		want := bed.runNginx(got.responses)
		switch {
		case got.setting != "" && want.rejection != "": // the simulator cannot judge that setting
			t.Log(want.rejection)
			s.unknown++
		case got.rejection != want.rejection:
			t.Errorf("got the error %q, want %q", got.rejection, want.rejection)
		case want.rejection != "":
			t.Log(want.rejection)
			s.rejected++
		default:
			s.served++
			s.compareResponses(t, c, got, want.responses)
		}
		for _, name := range slices.Sorted(maps.Keys(c.files)) {
			if t.Failed() {
				t.Logf("%s:\n%s", name, c.files[name])
			}
		}
	})
}

func (s *nginxScore) compareResponses(t *testing.T, c nginxCase, outcome nginxOutcome, want []string) {
	got := outcome.responses
	for i, call := range c.requests {
		s.responses++
		switch {
		case got[i] == unknownResponse && want[i] == noResponse:
			t.Errorf("socket %d is open, but nginx has closed it", call.socket)
		case got[i] == unknownResponse && outcome.setting != "":
			s.errors++
		case got[i] == unknownResponse:
			s.unknownResponses++
		case got[i] != want[i]:
			t.Errorf("%q\n got %s\nwant %s", call.text, got[i], want[i])
		case got[i] != noResponse:
			s.answers++
		}
	}
}

// nginxBed gives both servers the same paths and addresses.
type nginxBed struct {
	*testing.T
	nginxCase
	dir     string
	entries []vfs.Entry
	sockets []*os.File
	addrs   []netip.AddrPort
}

func (b *nginxBed) must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

func newNginxBed(t *testing.T, c nginxCase) *nginxBed {
	b := &nginxBed{T: t, nginxCase: c}
	var err error
	b.dir, err = os.MkdirTemp("", "nginx") //nolint:usetesting // another user cannot enter the parent of t.TempDir
	b.must(err)
	t.Cleanup(func() { b.must(os.RemoveAll(b.dir)) })
	words := []string{"DIR", b.dir, "RUN", b.dir + "/run"}
	for _, name := range []string{"ADDR0", "ADDR1", "BACKEND", "CLOSED"} {
		words = append(words, name, b.bind(name != "CLOSED").String())
	}
	b.entries = []vfs.Entry{{Path: "run", Mode: fs.ModeDir | 0o777}}
	for name, text := range c.files {
		data := []byte(strings.NewReplacer(words...).Replace(text))
		b.entries = append(b.entries, vfs.Entry{Path: name, Mode: 0o644, Data: data})
	}
	for _, name := range nginxDocuments {
		entry := vfs.Entry{Path: name, Mode: 0o644, Data: []byte(name)}
		if filepath.Base(name) == "secret" {
			entry.Mode = 0
		}
		b.entries = append(b.entries, entry)
	}
	return b
}

// bind reserves a port on the loopback interface. nginx inherits the socket, so no other program can take the port,
// and a request can wait for nginx to start.
func (b *nginxBed) bind(listen bool) netip.AddrPort {
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC|syscall.SOCK_NONBLOCK, 0)
	b.must(err)
	socket := os.NewFile(uintptr(fd), "socket")
	b.Cleanup(func() { socket.Close() })
	loopback := [4]byte{127, 0, 0, 1}
	b.must(syscall.Bind(fd, &syscall.SockaddrInet4{Addr: loopback}))
	if listen {
		b.must(syscall.Listen(fd, len(b.requests)+16))
		b.sockets = append(b.sockets, socket)
	}
	name, err := syscall.Getsockname(fd)
	b.must(err)
	addr := netip.AddrPortFrom(netip.AddrFrom4(loopback), uint16(name.(*syscall.SockaddrInet4).Port))
	b.addrs = append(b.addrs, addr)
	return addr
}

func (b *nginxBed) simulate() (outcome nginxOutcome) {
	c := newCluster(b)
	p := c.run("web", "nginxinc/nginx-unprivileged:1.22.1", "sleep", "1d")
	guessed := false
	c.kernel.Do(func() {
		files := vfs.NewImage(b.entries...).Overlay(1<<20, nil)
		mounts := append(slices.Clone(p.FS.Mounts()), vfs.Mount{Path: b.dir, Volume: files})
		p.FS = vfs.New(p.FS.User, c.kernel.Now, mounts...)
		p.OnGuess = func(g imagemodel.Guess, _ string) { guessed = guessed || g.Kind < imagemodel.Entered }
		p.host.OnUnknownSetting = func(_ *kernel.Process, setting string) bool {
			outcome.setting = setting
			return false
		}
	})
	output, exit := p.exec(append([]string{"nginx"}, b.arguments()...)...)
	if exit.NotSimulated != nil {
		return nginxOutcome{unknown: exit.NotSimulated.What}
	}
	if exit.Code != 0 {
		return nginxOutcome{rejection: nginxRejection(output)}
	}
	for _, call := range b.requests {
		guessed = false
		response := noResponse
		if conn, err := p.host.DialLoopback(b.addrs[call.socket].Port()); err == nil {
			response = exchangeWithNginx(conn, call)
		}
		c.kernel.Do(func() {
			if guessed && strings.HasPrefix(response, "501 ") {
				response = unknownResponse
			}
		})
		outcome.responses = append(outcome.responses, response)
	}
	return outcome
}

func (b *nginxBed) arguments() []string {
	return []string{"-c", b.dir + "/nginx.conf", "-g", b.globals}
}

func (b *nginxBed) writeFiles() {
	for _, entry := range b.entries {
		name := filepath.Join(b.dir, entry.Path)
		b.must(os.MkdirAll(filepath.Dir(name), 0o755))
		for dir := filepath.Dir(name); len(dir) >= len(b.dir); dir = filepath.Dir(dir) {
			b.must(os.Chmod(dir, 0o755)) // whatever the umask is
		}
		if entry.Mode.IsDir() {
			b.must(os.Mkdir(name, 0o700))
		} else {
			b.must(os.WriteFile(name, entry.Data, 0o600))
		}
		b.must(os.Chmod(name, entry.Mode.Perm()))
	}
}

// runNginx omits the requests whose simulated response is unknown. Some of them crash a worker of nginx 1.22.
func (b *nginxBed) runNginx(simulated []string) (outcome nginxOutcome) {
	b.writeFiles()
	var log strings.Builder
	nginx := exec.CommandContext(b.Context(), findNginx(b.T), "-p", b.dir, "-e", "stderr")
	nginx.Args = append(nginx.Args, b.arguments()...)
	nginx.Env = []string{"NGINX=3;4;5;"} // with inherited sockets, nginx stays in the foreground
	nginx.ExtraFiles = b.sockets
	nginx.Stderr = &log
	nginx.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	nginx.Cancel = func() error { return syscall.Kill(-nginx.Process.Pid, syscall.SIGKILL) } // with its worker
	if os.Getuid() == 0 {                                                                    // root could read any file
		nginx.SysProcAttr.Credential = &syscall.Credential{Uid: 65534, Gid: 65534}
	}
	// Connecting comes first, because another program could take a port that nginx has closed.
	conns := make([]net.Conn, len(b.requests))
	for i, call := range b.requests {
		var err error
		conns[i], err = net.Dial("tcp", b.addrs[call.socket].String())
		b.must(err)
		b.must(conns[i].SetDeadline(time.Now().Add(time.Minute)))
	}
	b.must(nginx.Start())
	for _, socket := range b.sockets {
		b.must(socket.Close())
	}
	for i, call := range b.requests {
		response := unknownResponse
		if simulated == nil || simulated[i] != unknownResponse || call.checksPort {
			response = exchangeWithNginx(conns[i], call)
		}
		conns[i].Close()
		outcome.responses = append(outcome.responses, response)
	}
	_ = nginx.Cancel() // it may have exited
	if nginx.Wait() != nil && nginx.ProcessState.ExitCode() == 1 {
		return nginxOutcome{rejection: nginxRejection(log.String())}
	}
	return outcome
}

var nginxFatalError = regexp.MustCompile(`\[(?:emerg|crit)\] (?:\d+#\d+: )?(.*)`)

func nginxRejection(log string) string {
	if match := nginxFatalError.FindStringSubmatch(log); match != nil {
		return match[1]
	}
	return "no error in: " + log
}

// incidental matches the version of nginx, and the times in a listing.
var incidental = regexp.MustCompile(`/1\.\d+\.\d+|\d\d-\w{3}-\d{4} \d\d:\d\d`)

// exchangeWithNginx returns the parts of a response that are compared.
func exchangeWithNginx(conn net.Conn, call nginxCall) string {
	defer conn.Close()
	if _, err := io.WriteString(conn, call.text); err != nil {
		return noResponse
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), &http.Request{Method: strings.Fields(call.text)[0]})
	if err != nil {
		return noResponse
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode == http.StatusNotModified {
		response.Header.Del("Content-Type")
	}
	text := fmt.Sprintf("%d %q %v", response.StatusCode, body, err)
	for _, name := range []string{"Location", "Content-Type", "X-Test", "Server"} {
		text += fmt.Sprintf(" %s: %q", name, response.Header[name])
	}
	return incidental.ReplaceAllString(text, "*")
}
