package images

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"strings"
)

// ErrNotInstalled means that this machine lacks a program that an image contains.
var ErrNotInstalled = errors.New("not installed")

// layer builds a tar archive. The first entry for a path wins, and close reports the errors of all earlier calls.
type layer struct {
	data   bytes.Buffer
	writer *tar.Writer
	paths  map[string]bool
	digest string // set by close
	err    error
}

func newLayer() *layer {
	l := &layer{paths: map[string]bool{".": true}}
	l.writer = tar.NewWriter(&l.data)
	return l
}

func (l *layer) close() error {
	if l.digest == "" {
		l.record(l.writer.Close())
		l.digest = digest(l.data.Bytes())
	}
	return l.err
}

func (l *layer) record(err error) *layer {
	l.err = errors.Join(l.err, err)
	return l
}

func (l *layer) add(header tar.Header, data []byte) *layer {
	header.Name = strings.TrimPrefix(header.Name, "/")
	header.Size = int64(len(data))
	if l.paths[header.Name] {
		return l
	}
	l.paths[header.Name] = true
	l.dir(path.Dir(header.Name), 0o755)
	l.record(l.writer.WriteHeader(&header))
	_, err := l.writer.Write(data)
	return l.record(err)
}

func (l *layer) dir(name string, mode int64) *layer {
	return l.add(tar.Header{Typeflag: tar.TypeDir, Name: name, Mode: mode}, nil)
}

func (l *layer) file(name string, mode int64, data []byte) *layer {
	return l.add(tar.Header{Typeflag: tar.TypeReg, Name: name, Mode: mode}, data)
}

func (l *layer) text(name, content string) *layer { return l.file(name, 0o644, []byte(content)) }

func (l *layer) link(name, target string) *layer {
	return l.add(tar.Header{Typeflag: tar.TypeSymlink, Name: name, Linkname: target, Mode: 0o777}, nil)
}

// copy adds a file of this machine.
func (l *layer) copy(name string, mode int64, source string) *layer {
	data, err := os.ReadFile(source)
	return l.record(err).file(name, mode, data)
}

// program adds an installed command and its shared libraries.
func (l *layer) program(name, command, debianPackage string) *layer {
	source, err := exec.LookPath(command)
	if err != nil {
		source, err = exec.LookPath("/usr/sbin/" + command)
	}
	if err != nil {
		return l.record(fmt.Errorf("%s is %w (Debian package %s)", command, ErrNotInstalled, debianPackage))
	}
	out, err := exec.Command("ldd", source).Output()
	if errors.Is(err, exec.ErrNotFound) { // any other failure means that the program is static
		return l.record(fmt.Errorf("ldd is %w (Debian package libc-bin)", ErrNotInstalled))
	}
	for _, word := range strings.Fields(string(out)) {
		if path.IsAbs(word) {
			l.copy(word, 0o755, word)
		}
	}
	return l.copy(name, 0o755, source)
}
