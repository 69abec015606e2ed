package optest

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/internal/base/podns"
	"kuberow/internal/base/process"
)

// A child is the operator or the script, with all of its descendants.
type child struct {
	pid   int
	group *process.Group
	pod   *podns.Pod // nil unless it has its own namespaces
	done  chan struct{}
	err   error // set before done is closed
}

// start runs a command, and appends its output to the file log. With a spec, the command gets its own namespaces.
func start(cmd *exec.Cmd, env []string, log string, spec *podns.Spec) (*child, error) {
	out, err := os.OpenFile(log, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	defer out.Close()
	name := strings.TrimSuffix(filepath.Base(log), ".log")
	cmd.Env = env
	cmd.Stdout = out
	cmd.Stderr = out
	p := &child{done: make(chan struct{})}
	if spec == nil {
		err = p.start(cmd)
	} else {
		p.pod, err = podns.Start(cmd, *spec, func() error { return p.start(cmd) })
	}
	if err == nil {
		return p, nil
	}
	if p.group != nil {
		p.kill()
	}
	return nil, fmt.Errorf("run the %s: %w", name, err)
}

func (p *child) start(cmd *exec.Cmd) (err error) {
	// Runs overlap, so a daemon that one of them started, such as a build server, may be serving another.
	p.group, err = process.Start(context.Background(), cmd, process.Options{Detached: true, SpareDaemons: true})
	if err != nil {
		return err
	}
	p.pid = cmd.Process.Pid
	go func() {
		p.err = p.group.Wait()
		close(p.done)
	}()
	return nil
}

// command appends the container's arguments to a shell command line, unless that refers to them itself.
func (c *container) command(line string) *exec.Cmd {
	if len(c.args) > 0 && !strings.Contains(line, "$@") {
		line = strings.TrimSpace(line) + ` "$@"`
	}
	words := append([]string{"-c", line, "sh"}, c.args...)
	switch {
	case c.shell != nil:
		return exec.Command(c.shell[0], slices.Concat(c.shell[1:], words)...)
	case len(c.args) == 0:
		return command([]string{line})
	}
	return command(append([]string{"sh"}, words...))
}

// shellCommand leaves the search for the program to sh, which uses the command's PATH instead of kuberow's.
func shellCommand(words []string) *exec.Cmd {
	if len(words) == 1 {
		return exec.Command("sh", "-c", words[0])
	}
	return exec.Command("sh", append([]string{"-c", `exec "$@"`, "sh"}, words...)...)
}

// scriptWords lets a script be a file, as in "-- test.sh", even if it is not executable.
func scriptWords(words []string) []string {
	info, err := os.Stat(words[0])
	if err != nil || !info.Mode().IsRegular() {
		return words
	}
	path, _ := filepath.Abs(words[0])
	if _, err := exec.LookPath(path); err != nil {
		return append([]string{"sh", path}, words[1:]...)
	}
	if len(words) == 1 { // a command line
		return []string{shellWord(path)}
	}
	return append([]string{path}, words[1:]...)
}

func (p *child) exited() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// kill ends the process and its descendants at once, as a crash would. p may be nil.
func (p *child) kill() {
	if p == nil {
		return
	}
	p.group.Kill()
	<-p.done
	if p.pod != nil {
		p.pod.Close()
	}
}

// tail returns the last lines of a log.
func tail(log string) []string {
	const lines, bytes = 8, 4096
	f, err := os.Open(log)
	if err != nil {
		return nil
	}
	defer f.Close()
	text := make([]byte, bytes)
	size, _ := f.Seek(0, io.SeekEnd)
	n, _ := f.ReadAt(text, max(size-bytes, 0))
	all := strings.FieldsFunc(string(text[:n]), func(r rune) bool { return r == '\n' || r == '\r' })
	all = all[max(len(all)-lines, 0):]
	for i, line := range all {
		all[i] = filepath.Base(log) + ": " + line
	}
	return all
}
