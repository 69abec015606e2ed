package replay

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"kuberow/golden/internal/recording"
	"kuberow/golden/wire"
)

// Upstream's namespace controller waits five seconds before it empties a deleted Namespace, and kubectl delete -f needs
// that time to delete the objects in it. The pacer's wait before each request would use the time up. So the controller
// is suspended for as long as the command keeps deleting objects.

const namespaceDelay = 5 * time.Second

// A namespaceHold suspends the namespace controller during one command.
type namespaceHold struct {
	keep func(ctx context.Context, keep bool) error // nil if the cluster is not paced

	mu      sync.Mutex
	deleted map[string]bool // paths, from the first Namespace on; repeating a request must not extend the hold
	release *time.Timer     // set while the controller is suspended
	err     error
}

// pace runs the pacer's wait before a request. If the request extends the hold, that wait does not count toward it.
func (h *namespaceHold) pace(ctx context.Context, e *wire.Exchange, wait func()) {
	release := h.extend(ctx, e)
	wait()
	if release != nil {
		release.Reset(namespaceDelay)
	}
}

// extend returns the stopped timer if a request starts or extends the hold, and otherwise nil.
func (h *namespaceHold) extend(ctx context.Context, e *wire.Exchange) *time.Timer {
	h.mu.Lock()
	defer h.mu.Unlock()
	isNamespace := recording.DeletesNamespace(e.Method + " " + e.Path())
	if isNamespace && h.deleted == nil {
		h.deleted = map[string]bool{}
	}
	if e.Method != http.MethodDelete || h.deleted == nil || h.deleted[e.Path()] {
		return nil
	}
	h.deleted[e.Path()] = true
	if h.release == nil && isNamespace && h.keep != nil {
		h.err = errors.Join(h.err, h.keep(ctx, true))
		h.release = time.AfterFunc(namespaceDelay, func() { _ = h.finish(ctx) }) // the next call returns the error too
	}
	if h.release != nil {
		h.release.Stop()
	}
	return h.release
}

// finish resumes the controller.
func (h *namespaceHold) finish(ctx context.Context) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.release != nil {
		h.release.Stop()
		h.release = nil
		h.err = errors.Join(h.err, h.keep(ctx, false))
	}
	return h.err
}

func (s *session) newNamespaceHold() *namespaceHold {
	if s.cluster.running == nil || s.pacer.deterministic { // a deterministic cluster has a delay of its own
		return &namespaceHold{}
	}
	return &namespaceHold{keep: s.cluster.keepNamespaces}
}
