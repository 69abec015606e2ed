package simulator

import (
	"bytes"
	"encoding/binary"
	"slices"
	"time"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/podstore"
)

// A log drops its oldest lines when it outgrows its share of the cluster's budget.
const (
	minLogBytes      = 2 << 10
	clusterLogBytes  = 2 << 20
	followedLogBytes = 4 << 20 // gives a connected client time to read a burst
	maxChunkBytes    = 1 << 10
)

// logBudget counts the open logs that have outgrown minLogBytes.
type logBudget struct{ large int }

// containerLog is the output of one container. It is packed into one slice, because there may be thousands.
type containerLog struct {
	budget    *logBudget
	data      []byte // chunks, each after its header
	dropped   int    // bytes that preceded data
	followers int
	changed   kernel.WaitQueue

	large, closed bool
}

// chunk is a line or a part of one.
type chunk struct {
	at     time.Time
	stderr bool
	text   []byte
}

// A chunk's header is its time in microseconds, then its length and stderrFlag.
const (
	headerBytes = 8 + 2
	stderrFlag  = 1 << 15
)

func (c chunk) endsLine() bool { return bytes.HasSuffix(c.text, []byte("\n")) }

func nextChunk(data []byte) (c chunk, rest []byte) {
	size := binary.LittleEndian.Uint16(data[8:])
	end := headerBytes + int(size&^stderrFlag)
	at := time.UnixMicro(int64(binary.LittleEndian.Uint64(data)))
	return chunk{at, size&stderrFlag != 0, data[headerBytes:end]}, data[end:]
}

func (l *containerLog) write(at time.Time, stderr bool, text []byte) {
	if l.closed {
		return
	}
	for line := range bytes.Lines(text) {
		for part := range slices.Chunk(line, maxChunkBytes) {
			size := uint16(len(part))
			if stderr {
				size |= stderrFlag
			}
			l.data = binary.LittleEndian.AppendUint64(l.data, uint64(at.UnixMicro()))
			l.data = append(binary.LittleEndian.AppendUint16(l.data, size), part...)
		}
	}
	l.trim()
	l.changed.Wake()
}

// note adds a line from the simulator itself.
func (l *containerLog) note(at time.Time, text string) { l.write(at, true, []byte(text+"\n")) }

func (l *containerLog) trim() {
	if len(l.data) <= minLogBytes {
		return
	}
	if !l.large {
		l.large = true
		l.budget.large++
	}
	limit := min(max(clusterLogBytes/l.budget.large, minLogBytes), podstore.MaxLogBytes)
	if l.followers > 0 {
		limit = followedLogBytes
	}
	if len(l.data) <= limit {
		return
	}
	rest := l.data
	for len(rest) > limit*3/4 {
		_, rest = nextChunk(rest)
	}
	l.dropped += len(l.data) - len(rest)
	if capacity := limit + limit/8; cap(l.data) > capacity {
		l.data = make([]byte, 0, capacity)
	}
	l.data = append(l.data[:0], rest...)
}

func (l *containerLog) close() {
	l.closed = true
	if l.large {
		l.budget.large--
	}
	l.changed.Wake()
}

// end returns the offset of the next chunk.
func (l *containerLog) end() int { return l.dropped + len(l.data) }

// from returns a copy of the chunks that are still kept from an offset on.
func (l *containerLog) from(offset int) (chunks []chunk) {
	for rest := bytes.Clone(l.data[max(0, offset-l.dropped):]); len(rest) > 0; {
		var c chunk
		c, rest = nextChunk(rest)
		chunks = append(chunks, c)
	}
	return chunks
}

func (l *containerLog) lastLines(n int64) (text []byte) {
	for _, c := range tail(l.from(0), n) {
		text = append(text, c.text...)
	}
	return text
}

// tail returns the chunks of the last n lines.
func tail(chunks []chunk, n int64) []chunk {
	for i, c := range slices.Backward(chunks) {
		if c.endsLine() || i == len(chunks)-1 {
			if n--; n < 0 {
				return chunks[i+1:]
			}
		}
	}
	return chunks
}

// logStream is the standard output or error of a container.
type logStream struct {
	log    *containerLog
	kernel *kernel.Kernel
	stderr bool
}

func (s logStream) Write(b []byte) (int, error) {
	s.log.write(s.kernel.Now(), s.stderr, b)
	return len(b), nil
}
