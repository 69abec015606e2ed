package wire

import (
	"net/http"
	"sync"

	"kuberow/internal/base/lazyregexp"
)

// A cleanupWatch notices that a command may have removed what it waited for, as helm --rollback-on-failure does.
// A diagnosis runs after the command, and then cannot find the cause of a timeout.
type cleanupWatch struct {
	mu        sync.Mutex
	read      map[string]bool // URIs
	hasWaited bool            // it has watched or polled
	cleanedUp bool            // it has deleted an object, or written one after it waited
}

func (w *cleanupWatch) observe(e *Exchange) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if e.Method != http.MethodGet {
		w.cleanedUp = w.cleanedUp || w.hasWaited || e.Method == http.MethodDelete
		return
	}
	if w.read == nil {
		w.read = map[string]bool{}
	}
	w.hasWaited = w.hasWaited || w.read[e.URI] || watchQuery().MatchString(e.URI)
	w.read[e.URI] = true
}

var allClear = lazyregexp.New(`(?m)^No problems found.*$`)

// qualify replaces a diagnosis that found nothing, if the command's own writes can be the reason.
func (w *cleanupWatch) qualify(diagnosis string) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.cleanedUp {
		return diagnosis
	}
	return allClear().ReplaceAllString(diagnosis, "The cause is unknown. The command deleted or changed objects before "+
		"it exited, so what it waited for may be gone.\nTo find the cause, run the command without its cleanup.")
}
