package importer

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"kuberow/internal/screen"
)

// Headings of the report that several files use.
const (
	forbidden     = "Forbidden to read"
	unreadable    = "Could not read"
	notUnderstood = "Skipped, not understood"
)

// maxRemembered bounds the memory that suppresses repeated lines.
const maxRemembered = 10_000

// report prints progress, and lists each way in which the copy differs from its source once.
type report struct {
	mu      sync.Mutex
	out     io.Writer
	printed time.Time
	pending map[string][]string // by heading
	seen    map[[2]string]bool
}

func newReport(out io.Writer) *report {
	return &report{out: out, pending: map[string][]string{}, seen: map[[2]string]bool{}}
}

// progress prints at most one line a second.
func (r *report) progress(format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.printed) >= time.Second {
		r.printed = time.Now()
		r.println(fmt.Sprintf(format, args...))
	}
}

func (r *report) add(heading, line string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.seen) >= maxRemembered {
		clear(r.seen)
	}
	if key := [2]string{heading, line}; !r.seen[key] {
		r.seen[key] = true
		r.pending[heading] = append(r.pending[heading], line)
	}
}

func (r *report) flush() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, heading := range slices.Sorted(maps.Keys(r.pending)) {
		r.println(heading + ":")
		for _, line := range slices.Sorted(slices.Values(r.pending[heading])) {
			r.println("  " + line)
		}
	}
	clear(r.pending)
}

func (r *report) println(line string) { _, _ = fmt.Fprintln(r.out, screen.Plain(line)) }
