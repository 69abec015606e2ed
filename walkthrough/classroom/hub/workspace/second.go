package workspace

import (
	"context"
	"net/http"
	"os/exec"
	"sync"
)

// SecondTerminal runs another shell like the student's first. The exercise's process serves it, because only that
// process knows the shell's directory and environment. Nothing is started before the first request.
type SecondTerminal struct {
	mu      sync.Mutex
	shell   shellSource
	changed chan struct{} // closed and replaced with shell
}

// shellSource creates shells until ctx ends.
type shellSource struct {
	ctx    context.Context
	create func() *exec.Cmd
}

// NewSecondTerminal returns a terminal that waits for a call of Use.
func NewSecondTerminal() *SecondTerminal { return &SecondTerminal{changed: make(chan struct{})} }

// Use sets how shells are created until ctx ends. They must exit when it does.
func (t *SecondTerminal) Use(ctx context.Context, create func() *exec.Cmd) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.shell = shellSource{ctx, create}
	close(t.changed)
	t.changed = make(chan struct{})
}

// Handler serves the terminal under /second/, and passes other requests to next.
func (t *SecondTerminal) Handler(next http.Handler) http.Handler {
	start := sync.OnceValues(t.start)
	mux := http.NewServeMux()
	mux.Handle("/", next)
	mux.HandleFunc("/second/", func(w http.ResponseWriter, r *http.Request) {
		routes, err := start()
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		http.StripPrefix("/second", routes).ServeHTTP(w, r)
	})
	return mux
}
