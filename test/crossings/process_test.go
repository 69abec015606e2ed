package crossings

import (
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"time"
)

// A process is a running or finished kuberow command.
type process struct {
	cmd  *exec.Cmd
	log  string // the file with its output
	done chan struct{}
}

// launch starts kuberow in a working directory.
func (r *run) launch(dir string, args ...string) *process {
	r.t.Helper()
	p := r.launchQuietly(r.binary, dir, args...)
	r.note("kuberow %s  > %s", strings.Join(args, " "), p.log)
	return p
}

// launchQuietly is launch for commands that are not steps.
func (r *run) launchQuietly(binary, dir string, args ...string) *process {
	r.t.Helper()
	return r.launchWithInput(binary, dir, nil, args...)
}

func (r *run) launchWithInput(binary, dir string, input io.Reader, args ...string) *process {
	r.t.Helper()
	log, err := os.CreateTemp(r.dir, args[0]+"-*.log")
	r.must(err)
	p := &process{cmd: exec.Command(binary, args...), log: log.Name(), done: make(chan struct{})}
	p.cmd.Dir = dir
	p.cmd.Stdin = input
	p.cmd.Stdout = log
	p.cmd.Stderr = log
	// The server can reach no engine but the run's own, and leaves no files outside the run's directory.
	p.cmd.Env = append(os.Environ(), "DOCKER_HOST=unix://"+r.path(engineSocket), "DOCKER_TLS_VERIFY=", "TMPDIR="+r.dir)
	r.must(p.cmd.Start())
	r.must(log.Close())
	go func() {
		_ = p.cmd.Wait() // ProcessState has the result
		close(p.done)
	}()
	r.processes = append(r.processes, p)
	return p
}

// kuberow runs a command that must succeed, and returns its output.
func (r *run) kuberow(args ...string) string {
	r.t.Helper()
	p := r.launch(r.dir, args...)
	if !r.succeeds(p) {
		r.t.Fatalf("kuberow %s failed:\n%s", strings.Join(args, " "), p.output())
	}
	return p.output()
}

// succeeds waits for a command to exit.
func (r *run) succeeds(p *process) bool {
	r.t.Helper()
	select {
	case <-p.done:
	case <-time.After(*patience):
		r.t.Fatalf("%s did not exit:\n%s", p.cmd, p.output())
	}
	return p.cmd.ProcessState.Success()
}

func (p *process) exited() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

func (p *process) output() string {
	text, err := os.ReadFile(p.log)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// stop interrupts the process, so that kuberow cluster can stop its members, and kills it if that takes too long.
func (p *process) stop() {
	_ = p.cmd.Process.Signal(os.Interrupt) // it may have exited
	select {
	case <-p.done:
	case <-time.After(30 * time.Second):
		_ = p.cmd.Process.Kill()
		<-p.done
	}
}

func (r *run) stopEverything() {
	for _, m := range r.running() {
		_ = m.server.Kill() // it may have exited
	}
	for _, p := range r.processes {
		p.stop()
	}
	if r.engine != nil {
		r.removeFromEngine()
	}
}

var printedCommand = regexp.MustCompile(`(?m)kuberow ((?:serve|cluster start) .*)$`)

// printed returns the arguments of the last command that some output tells the user to run.
func (r *run) printed(output string) []string {
	r.t.Helper()
	matches := printedCommand.FindAllStringSubmatch(output, -1)
	if matches == nil {
		r.t.Fatalf("found no command to continue with in:\n%s", output)
	}
	args := strings.Fields(matches[len(matches)-1][1])
	if args[0] == "serve" {
		args = append(args, "--secure-port=0") // runs share the machine's ports
	}
	return args
}

// workDir returns where a start runs. Flags name files in the run's directory.
func (r *run) workDir(kind start) string {
	if kind == plainStart && !r.beganDeterministic {
		return r.path(elsewhere)
	}
	return r.dir
}
