package importer

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"kuberow/internal/base/screen"
)

// Headings of the report that several files use.
const (
	forbidden     = "Forbidden to read"
	unreadable    = "Could not read"
	notUnderstood = "Skipped, not understood"
	damaged       = "Skipped, damaged files or parts of files"
	otherFiles    = "Skipped, other files"
)

const (
	// reportFile, in the data directory, holds a report that is too long for a terminal.
	reportFile = "import-report.txt"
	// linesShown is how many lines of each heading such a report prints.
	linesShown = 8
)

// maxLineLength cuts a line that quotes a huge name or value.
const maxLineLength = 1000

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
		_, _ = fmt.Fprintln(r.out, screen.Plain(fmt.Sprintf(format, args...)))
	}
}

func (r *report) add(heading, line string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(line) > maxLineLength {
		line = strings.ToValidUTF8(line[:maxLineLength], "") + "..."
	}
	if len(r.seen) >= maxRemembered {
		clear(r.seen)
	}
	if key := [2]string{heading, line}; !r.seen[key] {
		r.seen[key] = true
		r.pending[heading] = append(r.pending[heading], line)
	}
}

// firstOf returns the first line under a heading, or "".
func (r *report) firstOf(heading string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.pending[heading]) == 0 {
		return ""
	}
	return screen.Plain(r.pending[heading][0])
}

func (r *report) flush() {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, _ = io.WriteString(r.out, r.text(math.MaxInt))
	clear(r.pending)
}

// abridge moves a long report to a new file, and prints its beginnings. If that fails, flush prints all of it.
func (r *report) abridge(path string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	short := r.text(linesShown)
	full := r.text(math.MaxInt)
	if short == full {
		return
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return
	}
	if _, err := file.WriteString(full); errors.Join(err, file.Close()) == nil {
		_, _ = fmt.Fprintf(r.out, "%sThe full report is in %s.\n", short, path)
		clear(r.pending)
	}
}

// text formats what is pending, with at most limit lines under each heading.
func (r *report) text(limit int) string {
	var out strings.Builder
	for _, heading := range slices.Sorted(maps.Keys(r.pending)) {
		lines := slices.Compact(slices.Sorted(slices.Values(r.pending[heading])))
		if len(lines) > 1 {
			heading += fmt.Sprintf(" (%d)", len(lines))
		}
		out.WriteString(heading + ":\n")
		for _, line := range lines[:min(limit, len(lines))] {
			out.WriteString("  " + screen.Plain(line) + "\n")
		}
		if len(lines) > limit {
			fmt.Fprintf(&out, "  and %d more\n", len(lines)-limit)
		}
	}
	return out.String()
}
