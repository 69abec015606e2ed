package test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rogpeppe/go-internal/txtar"
	"k8s.io/apimachinery/pkg/util/wait"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/golden/wire"
)

// session runs the commands of one transcript: a directory with the input files, which is also the home, a proxy that notes
// requests, and a namespace, which reads "default" in what is recorded.
type session struct {
	namespace string
	proxy     *wire.Proxy
	notes     notes
	dir       string
	env       []string
}

// openSession makes a session in an empty directory against the server of a kubeconfig.
func openSession(dir, kubectl, namespace string, config *clientcmdapi.Config, files []txtar.File) (*session, error) {
	for i := range files {
		files[i].Data = []byte(inNamespace(string(files[i].Data), namespace))
	}
	s := &session{namespace: namespace, dir: dir}
	proxy, err := wire.Open(config, &s.notes)
	if err != nil {
		return nil, err
	}
	kubeconfig, err := proxy.Kubeconfig()
	bin := filepath.Join(dir, ".bin")
	err = errors.Join(err, txtar.Write(&txtar.Archive{Files: files}, dir), os.MkdirAll(bin, 0o755), os.MkdirAll(filepath.Join(dir, ".tmp"), 0o755),
		os.WriteFile(filepath.Join(dir, ".kubeconfig"), kubeconfig, 0o600), os.Symlink(kubectl, filepath.Join(bin, "kubectl")))
	if err != nil {
		proxy.Close()
		return nil, fmt.Errorf("prepare session: %w", err)
	}
	for _, f := range files { // some are scripts
		err = errors.Join(err, os.Chmod(filepath.Join(dir, f.Name), 0o755))
	}
	s.proxy = proxy
	s.env = []string{
		"PATH=" + bin + ":/usr/local/bin:/usr/bin:/bin", // never the caller's: kubectl lists the plugins it finds there
		"HOME=" + dir, "TMPDIR=" + filepath.Join(dir, ".tmp"), "TZ=UTC", "LC_ALL=C",
		"KUBECONFIG=" + filepath.Join(dir, ".kubeconfig"), "GOGC=" + os.Getenv("GOGC"),
	}
	return s, err
}

// shell runs a command line, whose standard output and error come as one text.
func (s *session) shell(ctx context.Context, command string) (out string, exit int, err error) {
	var text strings.Builder
	cmd := exec.Command("sh", "-c", command)
	cmd.Dir = s.dir
	cmd.Env = s.env
	cmd.Stdout = &text
	cmd.Stderr = &text
	cmd.WaitDelay = time.Second
	exit, err = wire.Wait(ctx, cmd)
	return text.String(), exit, errors.Join(err, ctx.Err())
}

// until repeats a command line until it succeeds.
func (s *session) until(ctx context.Context, command string) error {
	var last string
	err := wait.PollUntilContextCancel(ctx, 100*time.Millisecond, true, func(ctx context.Context) (bool, error) {
		out, exit, err := s.shell(ctx, command)
		if err == nil {
			last = out
		}
		return exit == 0 && err == nil, err
	})
	if err != nil {
		return fmt.Errorf("wait for %q: %w\n%s", command, err, last)
	}
	return nil
}

// run executes a step, for which it has patience, and returns what it did, with names for what differs from run to run; nil for a "!" step.
func (s *session) run(ctx context.Context, step *transcriptStep) (*commandResult, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	command := inNamespace(step.Command, s.namespace)
	if step.Until {
		return nil, s.until(ctx, command)
	}
	s.notes.take()
	out, exit, err := s.shell(ctx, command)
	if err != nil {
		return nil, fmt.Errorf("run %q: %w\n%s", step.Command, err, out)
	}
	out = regexp.MustCompile(`(?m)^Warning: kuberow: .*\n`).ReplaceAllString(out, "") // upstream sends no hints
	r := &commandResult{Exit: exit}
	for _, line := range s.notes.take() {
		r.Requests = append(r.Requests, s.normalize(line))
	}
	if text := strings.TrimRight(s.normalize(out), "\n"); text != "" {
		for _, line := range strings.Split(text, "\n") {
			r.Output = append(r.Output, strings.TrimRight(line, " \t"))
		}
	}
	return r, nil
}

// inNamespace rewrites what names the namespace "default" for a session that
// has another one.
func inNamespace(text, namespace string) string {
	if namespace == "default" {
		return text
	}
	return strings.NewReplacer("namespace: default", "namespace: "+namespace, "namespaces/default/", "namespaces/"+namespace+"/",
		"-n default", "-n "+namespace, ":default:", ":"+namespace+":").Replace(text)
}

func (s *session) normalize(text string) string {
	text = strings.ReplaceAll(text, s.dir, "<dir>")
	if s.namespace != "default" {
		text = strings.ReplaceAll(text, s.namespace, "default")
	}
	return maskVarying(text)
}

// notes is a witness that keeps each exchange in one line. A request whose client has gone before the answer came says so.
type notes struct {
	mu    sync.Mutex
	lines map[*wire.Exchange]string
	order []*wire.Exchange
}

func (n *notes) Began(e *wire.Exchange) {
	n.Headed(e)
	n.mu.Lock()
	defer n.mu.Unlock()
	n.order = append(n.order, e)
}

func (n *notes) Headed(e *wire.Exchange) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.lines == nil {
		n.lines = map[*wire.Exchange]string{}
	}
	n.lines[e] = e.Line()
}

func (n *notes) Event(*wire.Exchange, wire.Event) {}
func (n *notes) Frame(*wire.Exchange, wire.Frame) {}
func (n *notes) Ended(*wire.Exchange)             {}

// take returns the lines since the last time, a repeated one once.
func (n *notes) take() (lines []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, e := range n.order {
		if line := n.lines[e]; !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	n.order, n.lines = nil, nil
	return lines
}
