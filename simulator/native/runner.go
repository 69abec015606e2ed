// Package native runs the real code of kubectl, awk and jq for simulated nodes.
//
// That code has global state, exits its process and allocates freely, so each run gets a child process of this binary.
// The child starts in an empty directory, without the host's environment or PATH. It reaches its node's files and
// streams by sending calls over its own standard streams. Each program must keep its library from opening anything
// else, because package confine enforces that only on some systems.
package native

import (
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"

	"kuberow/internal/model/nodeos"
)

// maxChildren bounds the host's processes for one cluster.
const maxChildren = 32

// API is the only address that a child may connect to, with the administrator's credentials in PEM.
type API struct {
	Address, Version string
	Certificate, Key []byte
}

// Start is the first message to a child.
type Start struct {
	nodeos.Command
	API     API
	Scratch string // the host's directory for this run
	Cache   string // the host's directory that the runs of a cluster share
}

type request struct {
	ID   int64
	Call nodeos.Call
}

type response struct {
	ID    int64
	Reply nodeos.Reply
}

// Runner starts the children of one cluster.
type Runner struct {
	API API

	mu       sync.Mutex
	dir      directory                     // created for the first child
	children map[string]context.CancelFunc // by scratch directory
	closed   bool
	running  sync.WaitGroup
}

// Run implements nodeos.RunNative.
func (r *Runner) Run(ctx context.Context, command nodeos.Command, system func(nodeos.Call) nodeos.Reply) (int, error) {
	if !registered {
		return 0, errors.New("outside the kuberow binary")
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	scratch, cache, err := r.admit(cancel)
	if err != nil {
		return 0, err
	}
	release := sync.OnceFunc(func() { r.release(scratch) })
	defer release()
	start := Start{Command: command, API: r.API, Scratch: scratch, Cache: cache}
	return runChild(ctx, start, system, release)
}

func (r *Runner) admit(cancel context.CancelFunc) (scratch, cache string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return "", "", errors.New("while the server is stopping")
	}
	if len(r.children) == maxChildren {
		return "", "", fmt.Errorf("while %d others are running", maxChildren)
	}
	if scratch, cache, err = r.dir.prepare(); err != nil {
		return "", "", fmt.Errorf("without a temporary directory (%w)", err)
	}
	if r.children == nil {
		r.children = map[string]context.CancelFunc{}
	}
	r.children[scratch] = cancel
	r.running.Add(1)
	return scratch, cache, nil
}

func (r *Runner) release(scratch string) {
	_ = os.RemoveAll(scratch) // Close tries again
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.children, scratch)
	r.running.Done()
}

// Close kills the children and removes their files.
func (r *Runner) Close() {
	r.mu.Lock()
	r.closed = true
	for _, cancel := range r.children {
		cancel()
	}
	r.mu.Unlock()
	r.running.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.dir.remove()
}

// runChild calls exited before it passes on the child's last words, which can wait for a reader on the node.
func runChild(ctx context.Context, start Start, system func(nodeos.Call) nodeos.Reply, exited func()) (int, error) {
	child, err := childCommand(ctx, start.Scratch)
	if err != nil {
		return 0, err
	}
	responses, err := child.StdinPipe()
	if err != nil {
		return 0, err
	}
	requests, err := child.StdoutPipe()
	if err != nil {
		return 0, err
	}
	var stray boundedBuffer
	child.Stderr = &stray
	if err := child.Start(); err != nil {
		return 0, err
	}
	serve(start, requests, responses, system)
	err = child.Wait()
	exited()
	if len(stray) > 0 {
		system(nodeos.Call{Operation: nodeos.WriteError, Data: stray})
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.Exited() {
		return exit.ExitCode(), nil
	}
	return 0, err
}

func childCommand(ctx context.Context, scratch string) (*exec.Cmd, error) {
	self, err := Executable()
	if err != nil {
		return nil, err
	}
	child := exec.CommandContext(ctx, self, childArgument)
	child.Args[0] = "kuberow" // for ps
	child.Dir = scratch
	child.SysProcAttr = detached()
	for _, name := range []string{"HOME", "USERPROFILE", "PATH", "TMPDIR", "TMP"} {
		child.Env = append(child.Env, name+"="+scratch)
	}
	return child, nil
}

// serve responds to calls until the child exits. A failed write means that it has, which also ends the reads.
func serve(start Start, requests io.Reader, responses io.Writer, system func(nodeos.Call) nodeos.Reply) {
	var sending sync.Mutex
	encoder := gob.NewEncoder(responses)
	_ = encoder.Encode(start)
	decoder := gob.NewDecoder(requests)
	for {
		var r request
		if decoder.Decode(&r) != nil {
			return
		}
		go func() {
			reply := system(r.Call)
			sending.Lock()
			defer sending.Unlock()
			_ = encoder.Encode(response{r.ID, reply})
		}()
	}
}

// boundedBuffer keeps the start of what a library prints directly, bypassing the streams that it was given.
type boundedBuffer []byte

func (b *boundedBuffer) Write(data []byte) (int, error) {
	room := 16<<10 - len(*b)
	*b = append(*b, data[:min(room, len(data))]...)
	return len(data), nil
}
