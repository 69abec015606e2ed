package redact

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"

	"kuberow/internal/base/lazyregexp"
)

const (
	// inspectedBytes is how much of a file Sensitive reads.
	inspectedBytes = 64 << 20
	// windowBytes is how much it holds at once. Windows overlap by half, which is more than the size of a Secret.
	windowBytes = 4 << 20

	database = "a database that may hold Secrets"
)

var databaseName = lazyregexp.New(`^cluster\.db|-(wal|shm|journal)$`)

// Sensitive describes a file that must not be published, such as "a private key", or returns "" for any other file.
// It catches accidents, such as sharing a data directory, and does not look inside archives or programs.
func Sensitive(path string) (string, error) {
	// These are not even opened: closing a file drops the locks that SQLite holds on it in this process.
	if _, err := os.Stat(path + "-shm"); err == nil || databaseName().MatchString(filepath.Base(path)) {
		return database, nil
	}
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	in := bufio.NewReader(file)
	if head, _ := in.Peek(len(gzipMagic)); string(head) == gzipMagic { // the next read repeats an error
		unpacked, err := gzip.NewReader(in)
		if err != nil {
			return "", err
		}
		in = bufio.NewReader(unpacked)
	}
	const boltMagic = "\xed\xda\x0c\xed" // of an etcd snapshot
	switch head, _ := in.Peek(512); {
	case hasAt(head, 0, "SQLite format 3\x00"), hasAt(head, 16, boltMagic):
		return database, nil
	case isArchiveOrProgram(head):
		return "", nil
	}
	var window bytes.Buffer
	for read := 0; read < inspectedBytes; window.Next(windowBytes / 2) {
		n, err := io.CopyN(&window, in, int64(windowBytes-window.Len()))
		if err != nil && !errors.Is(err, io.EOF) {
			return "", err
		}
		text := window.String()
		what := sensitiveText(text)
		if what == "" && read == 0 {
			what = keyFile(filepath.Base(path), text)
		}
		if what != "" || err != nil {
			return what, nil
		}
		read += int(n)
	}
	return "", nil
}

func hasAt(head []byte, offset int, magic string) bool {
	return bytes.HasPrefix(head[min(offset, len(head)):], []byte(magic))
}

// isArchiveOrProgram recognizes zip, tar, ELF, Mach-O and PE. Programs such as helm contain sample manifests and keys.
func isArchiveOrProgram(head []byte) bool {
	for _, magic := range []string{"PK\x03\x04", "\x7fELF", "\xcf\xfa\xed\xfe", "\xca\xfe\xba\xbe", "MZ"} {
		if hasAt(head, 0, magic) {
			return bytes.Contains(head, []byte{0})
		}
	}
	return hasAt(head, 257, "ustar\x00") || hasAt(head, 257, "ustar  \x00")
}

func sensitiveText(text string) string {
	var key string
	var secret bool
	r := redactor{
		keepValid: true, // so that annotations alone do not count
		replace:   func(value string) string { secret = secret || value != ""; return "" },
		observe:   func(text string) { key = cmp.Or(key, keyIn(text)) },
	}
	r.text(text)
	switch {
	case key != "":
		return key
	case secret:
		return "a Secret"
	}
	return ""
}
