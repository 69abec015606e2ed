package replay

import (
	"net/http"
	"strings"
	"sync"
	"time"

	"kuberow/golden/wire"
)

// A cleanupWatch notices that a command may have removed what it waited for, as helm --rollback-on-failure does.
// A diagnosis runs after the command, and then cannot find the cause of a timeout.
//
// The wait that timed out is the longest pause between the command's writes.
type cleanupWatch struct {
	mu        sync.Mutex
	latest    time.Time // write, or else the first request
	longest   time.Duration
	cleanedUp bool // after that pause
}

func (w *cleanupWatch) observe(e *wire.Exchange) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.latest.IsZero() {
		w.latest = e.Began
	}
	if e.Method == http.MethodGet {
		return
	}
	w.pause(e.Began)
	// Helm notes a failure in a Secret, which no command waits for.
	w.cleanedUp = w.cleanedUp || e.Method != http.MethodPost && !strings.Contains(e.Path(), "/secrets/")
}

func (w *cleanupWatch) pause(until time.Time) {
	if length := until.Sub(w.latest); length > w.longest {
		w.longest = length
		w.cleanedUp = false
	}
	w.latest = until
}

// end is for the time at which the command exited.
func (w *cleanupWatch) end(at time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.pause(at)
}
