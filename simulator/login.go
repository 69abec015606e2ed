package simulator

import (
	"context"
	"fmt"
	"io"
	"sync"

	"kuberow/controllers/kubelet"
	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/login"
)

// Shell runs a shell on a node, and returns its exit status.
func (r *Runtime) Shell(ctx context.Context, node string, s nodeos.Session) (int, error) {
	m := r.machines[node]
	if m == nil {
		return 0, fmt.Errorf("node %q not found", node)
	}
	if s.Missing != nil {
		queue := &missingQueue{deliver: s.Missing, pending: make(chan string, maxPendingMissing)}
		defer queue.flush()
		s.Missing = queue.add
		s.Stdout = queue.before(s.Stdout)
		s.Stderr = queue.before(s.Stderr)
	}
	user := &login.Login{
		Session: s, Machines: r.machines, ControlPlane: r.config.Nodes.ControlPlane(),
		Network: r.network, Native: r.config.Nodes.Native,
	}
	sizes := make(chan kubelet.TerminalSize, 1)
	sizes <- kubelet.TerminalSize{Width: uint16(s.Width)}
	streams := kubelet.Streams{Stdin: s.Stdin, Stdout: s.Stdout, Stderr: s.Stderr, TTY: s.Width > 0, Resize: sizes}
	hangUp := func() {}
	defer r.kernel.Do(func() { hangUp() })
	return r.execute(ctx, login.Shell(s.Command), streams, func() (c *kernel.Container, err error) {
		c, hangUp, err = user.Connect(m)
		return c, err
	})
}

func (r *Runtime) loginFiles(node string) []nodeos.File {
	return login.Files(node, r.config.Nodes.ControlPlane())
}

const maxPendingMissing = 64

// missingQueue carries the reports for Session.Missing out of the kernel, which must not wait for a client.
type missingQueue struct {
	deliver func(what string)
	pending chan string
	mu      sync.Mutex // held while delivering, so that output cannot overtake a report
}

func (q *missingQueue) add(what string) {
	select {
	case q.pending <- what:
		go q.flush()
	default: // the pending reports already show that the script could not run
	}
}

func (q *missingQueue) flush() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.pending) > 0 {
		q.deliver(<-q.pending)
	}
}

// before returns a writer that delivers the pending reports before it writes to w.
func (q *missingQueue) before(w io.Writer) io.Writer {
	if w == nil {
		return nil
	}
	return flushingWriter{queue: q, next: w}
}

type flushingWriter struct {
	queue *missingQueue
	next  io.Writer
}

func (w flushingWriter) Write(b []byte) (int, error) {
	w.queue.flush()
	return w.next.Write(b)
}
