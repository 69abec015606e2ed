// Package dump reads Kubernetes objects from the output of kubectl get, of kubectl cluster-info dump and of list
// requests. It decodes one object at a time, so a list may be larger than memory.
package dump

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"kuberow/internal/textfile"
)

// Read calls visit for each object in a JSON or YAML file. The name appears in errors.
func Read(name string, file io.Reader, visit func(Object) error) error {
	// Logs may be binary, so they are removed before decoding. In UTF-16 they can be found only afterwards.
	in := bufio.NewReader(withoutLogs(textfile.NewReader(name, withoutLogs(file))))
	head, err := in.Peek(512)
	switch {
	case err != nil && !errors.Is(err, io.EOF):
	case bytes.IndexAny(bytes.TrimSpace(head), "{[") == 0:
		err = readJSON(in, 0, visit)
	default:
		err = readYAML(in, visit)
	}
	if err != nil && !strings.HasPrefix(err.Error(), name+": ") {
		return fmt.Errorf("%s: %w", name, err)
	}
	return err
}

// logFilter replaces the container logs in a cluster-info dump with empty lines, which keeps line numbers right.
type logFilter struct {
	in      *bufio.Reader
	end     []byte // the marker that closes the current log; nil outside a log
	midLine bool
	unread  []byte
	err     error
}

func withoutLogs(r io.Reader) io.Reader { return &logFilter{in: bufio.NewReader(r)} }

func (f *logFilter) Read(p []byte) (n int, err error) {
	for n < len(p) {
		if len(f.unread) == 0 {
			if f.err != nil {
				return n, f.err
			}
			f.unread, f.err = f.next()
		}
		copied := copy(p[n:], f.unread)
		f.unread, n = f.unread[copied:], n+copied
	}
	return n, nil
}

func (f *logFilter) next() ([]byte, error) {
	if f.end != nil {
		line, err := f.in.ReadBytes('\n')
		if bytes.Contains(line, f.end) { // a log may lack its last newline
			f.end = nil
		} else if errors.Is(err, io.EOF) {
			err = errors.New("the file is truncated inside a container log")
		}
		return []byte("\n"), err
	}
	line, err := f.in.ReadSlice('\n')
	if container, ok := bytes.CutPrefix(line, []byte("==== START logs for ")); ok && !f.midLine {
		f.end, line = append([]byte("==== END logs for "), bytes.TrimSpace(container)...), []byte("\n")
	}
	if f.midLine = errors.Is(err, bufio.ErrBufferFull); f.midLine {
		err = nil
	}
	return line, err
}
