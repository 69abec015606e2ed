package dump

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
)

var (
	logStart = regexp.MustCompile(`^==== START logs for ((?:container (\S+) of pod )?(?:(\S+)/)?(\S+).*)`)
	// kubectlMessage matches what kubectl prints between objects, on either output stream.
	kubectlMessage = regexp.MustCompile(
		`^(Cluster info dumped to |Warning: |Error from server|No resources found|[IWE]\d{4} \d\d:)`)

	newline = []byte("\n")

	errTruncatedLog = errors.New("the file is truncated inside a container log")
)

// pieces is a reader of what next returns, up to its first error.
type pieces struct {
	next   func() ([]byte, error)
	unread []byte
	err    error
}

func (r *pieces) Read(p []byte) (n int, err error) {
	for n < len(p) {
		if len(r.unread) == 0 {
			if r.err != nil {
				return n, r.err
			}
			r.unread, r.err = r.next()
		}
		copied := copy(p[n:], r.unread)
		r.unread = r.unread[copied:]
		n = n + copied
	}
	return n, nil
}

// lineFilter replaces container logs and kubectl's messages with empty lines, which keeps line numbers right.
type lineFilter struct {
	*file
	lines   *bufio.Reader
	line    int // how many have been started
	midLine bool
	owed    int // empty lines
}

func (f *file) filter(r io.Reader) io.Reader {
	return &pieces{next: (&lineFilter{file: f, lines: bufio.NewReader(r)}).next}
}

// read returns a line, or a part of a long one.
func (f *lineFilter) read() (text []byte, whole bool, err error) {
	if whole = !f.midLine; whole {
		f.line++
	}
	text, err = f.lines.ReadSlice('\n')
	if f.midLine = errors.Is(err, bufio.ErrBufferFull); f.midLine {
		return text, false, nil
	}
	return text, whole, err
}

func (f *lineFilter) next() ([]byte, error) {
	if f.owed > 0 {
		f.owed--
		return newline, nil
	}
	text, whole, err := f.read()
	if !whole || len(text) == 0 || text[0] == ' ' {
		return text, err
	}
	if start := logStart.FindStringSubmatch(string(bytes.TrimSpace(text))); start != nil {
		return newline, f.readLog("==== END logs for "+start[1], start[3], start[4], start[2])
	}
	if f.Skip != nil && kubectlMessage.Match(text) {
		f.Skip(f.named(StrayLine{fmt.Errorf("line %d is a message from kubectl", f.line)}))
		return newline, err
	}
	return text, err
}

// readLog consumes a log and its end marker.
func (f *lineFilter) readLog(end, namespace, pod, container string) error {
	first := f.line
	var held []byte // the end of a long line's last part, where the marker may begin
	log := &pieces{next: func() ([]byte, error) {
		text, _, err := f.read()
		text = append(held, text...)
		held = nil
		if before, _, found := bytes.Cut(text, []byte(end)); found { // a log may lack its last newline
			return before, io.EOF
		}
		if errors.Is(err, io.EOF) {
			err = errTruncatedLog
		}
		cut := max(0, len(text)-len(end))
		if f.midLine {
			text, held = text[:cut], bytes.Clone(text[cut:])
		}
		return text, err
	}}
	if f.Log != nil {
		if err := f.Log(namespace, pod, container, log); err != nil {
			return err
		}
	}
	_, err := io.Copy(io.Discard, log)
	f.owed = f.line - first
	return err
}
