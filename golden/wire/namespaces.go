package wire

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"kuberow/golden/internal/recording"
)

// Upstream's namespace controller waits five seconds before it empties a deleted Namespace, and kubectl delete -f needs
// that time to delete the objects in it. The pacer's wait before each request would use the time up. So in a file with
// recording.NamespaceHeader, the controller is suspended for as long as the command keeps deleting objects.

const (
	namespaceDelay  = 5 * time.Second
	namespaceRemedy = "Replay emptied the deleted Namespace before the command's next request, which a real cluster " +
		"does not.\nTo change that, add this line below the file's header: " + recording.NamespaceHeader
)

// A namespaceHold suspends the namespace controller during one command.
type namespaceHold struct {
	keep   func(ctx context.Context, keep bool) error // see Cluster.KeepNamespaces; nil if the cluster is not paced
	delays bool                                       // the command is run by the rules of the header

	mu      sync.Mutex
	deleted map[string]bool // paths, from the first Namespace on; repeating a request must not extend the hold
	release *time.Timer     // set while the controller is suspended
	err     error
}

// pace runs the pacer's wait before a request. If the request extends the hold, that wait does not count toward it.
func (h *namespaceHold) pace(ctx context.Context, e *Exchange, wait func()) {
	release := h.extend(ctx, e)
	wait()
	if release != nil {
		release.Reset(namespaceDelay)
	}
}

// extend returns the stopped timer if a request starts or extends the hold, and otherwise nil.
func (h *namespaceHold) extend(ctx context.Context, e *Exchange) *time.Timer {
	h.mu.Lock()
	defer h.mu.Unlock()
	isNamespace := recording.DeletesNamespace(e.Method + " " + e.path())
	if isNamespace && h.deleted == nil {
		h.deleted = map[string]bool{}
	}
	if e.Method != http.MethodDelete || h.deleted == nil || h.deleted[e.path()] {
		return nil
	}
	h.deleted[e.path()] = true
	if h.release == nil && isNamespace && h.delays && h.keep != nil {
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

func (h *namespaceHold) sawDeletion() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.deleted != nil
}

// emptiedEarly reports whether the command went on to delete objects after a Namespace, without the header's delay.
func (h *namespaceHold) emptiedEarly() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.keep != nil && !h.delays && len(h.deleted) > 1
}

// newNamespaceHold decides how a step's command is paced. The first run of an update finds out whether the file needs
// the header. While the file may still pass without it, a deletion that it already had keeps its pacing.
func (s *session) newNamespaceHold(step *recording.Step) *namespaceHold {
	h := &namespaceHold{delays: s.file.DelaysNamespaces}
	if s.Update && s.earlier == 0 && !h.delays && !s.file.HasEmptiedNamespace() {
		h.delays = !s.mayPass || !s.file.MayDeleteNamespace(step)
	}
	if s.disposable && !s.pacer.deterministic { // a deterministic cluster has a delay of its own
		h.keep = s.cluster.KeepNamespaces
	}
	return h
}
