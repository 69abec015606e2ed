package replay

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
)

// These limits apply to a recording, and to the output of one run. Lines count too, because a short one takes far
// more memory than its text. docs/limits.md states them.
const (
	maxBytes = 40 << 20
	maxLines = 1_000_000

	maxPrinted = 1 << 20 // bytes of a report, or of the output in an error
)

var (
	errTooLarge      = fmt.Errorf("exceeds the limit of %d MiB or %d lines", maxBytes>>20, maxLines)
	errTooMuchOutput = fmt.Errorf("the output %w; filter it, or redirect it to a file", errTooLarge)
)

type textSize struct{ bytes, lines int }

func (s *textSize) add(text []byte) {
	s.bytes += len(text)
	s.lines += bytes.Count(text, []byte("\n"))
}

func (s *textSize) tooLarge() bool { return s.bytes > maxBytes || s.lines > maxLines }

// An outputBuffer keeps the output of a command that is recorded on a real cluster, and so continues past the limits.
type outputBuffer struct {
	text strings.Builder
	size textSize
}

// Write implements io.Writer.
func (b *outputBuffer) Write(p []byte) (int, error) {
	b.size.add(p)
	if b.size.tooLarge() {
		return len(p), nil
	}
	return b.text.Write(p)
}

// readLimited reads just enough of a file to tell whether it is too large.
func readLimited(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, maxBytes+1))
}

func checkSize(path string, text []byte) error {
	var size textSize
	size.add(text)
	if size.tooLarge() {
		return fmt.Errorf("%s %w; split the recording, or add ignore rules", path, errTooLarge)
	}
	return nil
}

// abridge leaves out the middle of a long text. Hide secrets first, because a part of one is not recognized.
func abridge(text string) string {
	if len(text) <= maxPrinted {
		return text
	}
	const half = maxPrinted / 2
	short := fmt.Sprintf("%s\n(%d bytes not shown)\n%s", text[:half], len(text)-maxPrinted, text[len(text)-half:])
	return strings.ToValidUTF8(short, "")
}

// limitLog empties a background command's log whenever it is too large, until done is closed. Only its end is shown.
func limitLog(path string, done <-chan struct{}) {
	for {
		select {
		case <-done:
			return
		case <-time.After(pollInterval):
		}
		if info, err := os.Stat(path); err == nil && info.Size() > maxBytes {
			_ = os.Truncate(path, 0) // the next round tries again
		}
	}
}

// logEnd returns the last whole lines of a log, or "" if it cannot be read.
func logEnd(path string) string {
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	skipped, _ := f.Seek(-maxPrinted, io.SeekEnd) // a shorter file is read from its start
	text, _ := io.ReadAll(io.LimitReader(f, maxPrinted))
	if skipped > 0 {
		_, text, _ = bytes.Cut(text, []byte("\n"))
	}
	return string(text)
}
