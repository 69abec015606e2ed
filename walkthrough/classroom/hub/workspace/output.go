package workspace

import (
	"bytes"
	"net/http"
	"strconv"
	"sync"
)

// scrollback is how many bytes of output a new viewer gets.
const scrollback = 64 << 10

// MaxTerminalRate is the speed of a terminal in bytes per second. A browser can keep up with it.
const MaxTerminalRate = 256 << 10

// output keeps the end of what a terminal printed. A viewer is a position in it, so a slow one delays nobody.
type output struct {
	mu      sync.Mutex
	tail    []byte // only appended to or replaced, so viewers can keep slices of it
	written int64
	grown   chan struct{}
}

func newOutput() *output { return &output{grown: make(chan struct{})} }

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.tail) > 4*scrollback {
		o.tail = bytes.Clone(o.tail[len(o.tail)-2*scrollback:])
	}
	o.tail = append(o.tail, p...)
	o.written += int64(len(p))
	close(o.grown)
	o.grown = make(chan struct{})
	return len(p), nil
}

func (o *output) since(position int64) (data []byte, end int64, grown <-chan struct{}) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.tail[max(0, int64(len(o.tail))-(o.written-position)):], o.written, o.grown
}

func (o *output) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	data, position, grown := o.since(0)
	if len(data) > scrollback {
		data = data[len(data)-scrollback:]
		data = data[bytes.IndexByte(data, '\n')+1:] // not in the middle of an escape sequence
	}
	w.Header().Set(replayHeader, strconv.Itoa(len(data)))
	for {
		if _, err := w.Write(data); err != nil || http.NewResponseController(w).Flush() != nil {
			return
		}
		select {
		case <-r.Context().Done():
			return
		case <-grown:
		}
		data, position, grown = o.since(position)
	}
}
