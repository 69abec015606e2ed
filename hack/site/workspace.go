package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"

	"kuberow/internal/base/process"
	"kuberow/walkthrough/manual/book"
)

// timeout bounds the work in one workspace. It is long, because all tests may run at once.
const timeout = 5 * time.Minute

const pollInterval = 200 * time.Millisecond

// A workspace is a reader's empty directory. Its commands do not see the user's home directory or kubeconfig.
type workspace struct {
	dir        string
	servers    []*process.Group
	hasMembers bool
}

func newWorkspace(kuberow string) (*workspace, error) {
	binary, err := filepath.Abs(kuberow)
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(binary); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "kuberow-book-")
	if err != nil {
		return nil, err
	}
	w := &workspace{dir: dir}
	if err := os.Symlink(binary, filepath.Join(dir, "kuberow")); err != nil {
		w.close()
		return nil, err
	}
	return w, nil
}

func (w *workspace) close() {
	for _, server := range w.servers {
		server.Kill()
		_ = server.Wait() // reports the kill
	}
	_ = os.RemoveAll(w.dir) // it is temporary
}

func (w *workspace) command(ctx context.Context, line string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "sh", "-c", line)
	cmd.Dir = w.dir
	cmd.Env = []string{"HOME=" + w.dir, "TZ=UTC", "PATH=" + w.dir + ":" + os.Getenv("PATH")}
	cmd.WaitDelay = time.Minute
	return cmd
}

var kubectlError = regexp.MustCompile(`^(error: |Error from server)`)

// run returns a command's output. Chapters show kubectl's errors on purpose, so those count as output.
func (w *workspace) run(ctx context.Context, line string) (string, error) {
	output, err := w.command(ctx, line).CombinedOutput()
	if err != nil && !kubectlError.Match(output) {
		return "", fmt.Errorf("%w: %s", err, output)
	}
	return book.Printed(string(output)), nil
}

// serve starts the cluster with which each chapter begins.
func (w *workspace) serve(ctx context.Context) error {
	_, err := w.start(ctx, "kuberow serve --deterministic 7 --secure-port 0", "kuberow: ready")
	return err
}

func (w *workspace) startMembers(ctx context.Context) error {
	w.hasMembers = true
	_, err := w.start(ctx, "kuberow cluster up 3 --lab --data-dir members", `(?s)(\d: ready.*){3}`)
	return err
}

// start runs a server until the workspace closes. It waits for output that matches a pattern, and returns the match.
func (w *workspace) start(ctx context.Context, line, ready string) (string, error) {
	cmd := w.command(ctx, "exec "+line+" 2>&1")
	pipe, err := cmd.StdoutPipe()
	if err != nil {
		return "", err
	}
	server, err := process.Start(ctx, cmd, process.Options{Detached: true})
	if err != nil {
		return "", err
	}
	w.servers = append(w.servers, server)
	pattern := regexp.MustCompile(ready)
	output := ""
	for lines := bufio.NewScanner(pipe); lines.Scan(); {
		output += lines.Text() + "\n"
		if match := pattern.FindString(output); match != "" {
			go func() { _, _ = io.Copy(io.Discard, pipe) }() // a full pipe would block the server
			return match, nil
		}
	}
	return "", fmt.Errorf("%s did not start:\n%s", line, output)
}
