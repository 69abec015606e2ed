package wire

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/process"
	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/redact"
)

// A command that ends in & runs until the end of the recording, with a proxy of its own. Its writes are collected
// here, and reconciled.go adds them to the step during which they happened.

// backgroundCommand returns a command without its final &, if the whole line runs in the background.
func backgroundCommand(line string) (command string, ok bool) {
	file, err := syntax.NewParser().Parse(strings.NewReader(line), "")
	if err != nil || len(file.Stmts) != 1 || !file.Stmts[0].Background {
		return "", false
	}
	return line[:file.Stmts[0].Semicolon.Offset()], true
}

// A job is a background command. It is the Witness of its own proxy.
type job struct {
	step   *Step
	log    string // the file that has its output
	began  time.Time
	stop   func()
	exited chan struct{}
	exit   int // valid once exited is closed

	mu      sync.Mutex
	paths   map[string]bool // that it has read
	newPath bool            // since the last call of take: a controller that is starting reads before it writes
	writing int
	writes  []*Exchange
	secrets []any // that it has read, and might copy elsewhere
}

// startJob starts a background command.
func (p *Replay) startJob(step *Step, command string, others ...Witness) (*job, error) {
	dir, err := os.MkdirTemp(p.temp, "job-")
	if err != nil {
		return nil, err
	}
	j := &job{
		step: step, log: filepath.Join(dir, "output"), began: time.Now(), exited: make(chan struct{}),
		paths: map[string]bool{},
	}
	output, err := os.OpenFile(j.log, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600) // see limitLog
	if err != nil {
		return nil, err
	}
	defer func() { _ = output.Close() }() // the process has its own descriptor
	proxy, env, err := p.openBackground(dir, append(witnesses(others), j))
	if err != nil {
		return nil, err
	}
	script := expandLine(command, proxy.Address())
	if p.shell.shared != nil { // as in a terminal, its own changes do not last
		if script, err = p.shell.shared.script(dir, script); err != nil {
			return nil, errors.Join(err, proxy.Close())
		}
		p.shell.shared.status = 0
	}
	cmd := exec.Command("sh", "-c", script)
	cmd.Dir = p.shell.Dir
	cmd.Stdout = output
	cmd.Stderr = output
	cmd.Env = env
	p.shell.home.Wrap(cmd)
	group, err := process.Start(context.Background(), cmd, process.Options{Detached: true})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("run %q: %w", step.Command, err), proxy.Close())
	}
	go func() {
		_ = group.Wait() // the exit status says the same
		j.exit = cmd.ProcessState.ExitCode()
		close(j.exited)
	}()
	stopped := make(chan struct{})
	go limitLog(j.log, stopped)
	j.stop = func() {
		close(stopped)
		group.Kill()
		<-j.exited
		_ = proxy.Close()
		p.contacted = p.contacted || proxy.used.Load()
	}
	return j, nil
}

// startTimeout is how long a background command may take to send its first request, for example to compile itself.
const startTimeout = time.Minute

// state reports whether the command has yet to send a request, and returns an error if it has failed.
// A signal is not a failure, so that a recording can kill a controller.
func (j *job) state(masks *redact.Masks) (starting bool, err error) {
	const firstSignal, shownLines = 128, 10 // sh exits with 128 plus the number of its child's signal
	select {
	case <-j.exited:
	default:
		j.mu.Lock()
		defer j.mu.Unlock()
		return len(j.paths) == 0 && time.Since(j.began) < startTimeout, nil
	}
	if j.exit <= 0 || j.exit > firstSignal {
		return false, nil
	}
	lines := strings.Split(strings.TrimSpace(masks.Text(logEnd(j.log))), "\n")
	return false, fmt.Errorf("the background command %q exited with status %d:\n%s",
		j.step.Command, j.exit, screen.Escape(strings.Join(lines[max(0, len(lines)-shownLines):], "\n")))
}

// take returns the writes since the last call. busy reports other signs that more will follow.
func (j *job) take(masks *redact.Masks) (writes []*Exchange, busy bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, secret := range j.secrets {
		masks.Learn(secret, true)
	}
	writes = j.writes
	busy = j.newPath || j.writing > 0
	j.writes = nil
	j.secrets = nil
	j.newPath = false
	return writes, busy
}

// routine matches the paths of leader election and Events, which a controller writes on its own schedule.
var routine = lazyregexp.New(
	`^/(api/v1|apis/(events|coordination)\.k8s\.io/\w+)/namespaces/[^/]+/(events|leases)(/[^/]+)?$`)

// collects reports whether a request belongs in the recording.
func (j *job) collects(e *Exchange) bool {
	read := e.Method == http.MethodGet || e.Method == http.MethodHead || e.Method == http.MethodOptions
	return !j.step.Until && !read && !review().MatchString(e.path()) && !routine().MatchString(e.path())
}

// Began implements Witness.
func (j *job) Began(e *Exchange) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.collects(e) {
		j.writing++
	}
	if !j.paths[e.path()] && !routine().MatchString(e.path()) {
		j.paths[e.path()] = true
		j.newPath = true
	}
}

// Headed implements Witness.
func (*job) Headed(*Exchange) {}

// Frame implements Witness.
func (*job) Frame(*Exchange, Frame) {}

// Event implements Witness.
func (j *job) Event(e *Exchange, event Event) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if e.secret() && !j.step.Until {
		j.secrets = append(j.secrets, event.Object)
	}
}

// Ended implements Witness.
func (j *job) Ended(e *Exchange) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.collects(e) {
		e.background = true
		j.writing--
		j.writes = append(j.writes, e)
	} else if e.secret() && !j.step.Until {
		j.secrets = append(j.secrets, decode(mediaType(e.Answer.Header), e.Answer.Body))
	}
}
