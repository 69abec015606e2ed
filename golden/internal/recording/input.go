package recording

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"strings"
	"sync"
	"unicode/utf8"
)

const (
	inputKey      = "(stdin)"
	longestText   = 64 << 10 // longer input is recorded as a hash
	longestInput  = 8 << 20
	inputTooLarge = "more than 8 MiB"
)

// An Input collects what a client sends to the standard input of exec or attach. It is safe for concurrent use.
type Input struct {
	mu   sync.Mutex
	data []byte
}

// Add appends a part of the input. How a client divides it depends on timing.
func (in *Input) Add(data []byte) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if len(in.data) <= longestInput {
		in.data = append(in.data, data...)
	}
}

func (in *Input) text() string {
	in.mu.Lock()
	defer in.mu.Unlock()
	if len(in.data) > longestInput {
		return inputTooLarge
	}
	if files := listArchive(in.data); files != "" {
		return files
	}
	if len(in.data) <= longestText && utf8.Valid(in.data) && !bytes.Contains(in.data, []byte{0}) {
		return string(in.data)
	}
	return digest(in.data)
}

func digest(data []byte) string {
	return fmt.Sprintf("%d bytes with SHA-256 %.6x", len(data), sha256.Sum256(data))
}

// listArchive describes what kubectl cp sends, without the times, owners and modes that differ between checkouts.
// It returns "" for anything but a tar archive.
func listArchive(data []byte) string {
	var list strings.Builder
	archive := tar.NewReader(bytes.NewReader(data))
	for {
		header, err := archive.Next()
		if err != nil { // the session may end before the archive's padding
			return list.String()
		}
		content, err := io.ReadAll(io.LimitReader(archive, longestInput))
		if err != nil {
			return ""
		}
		fmt.Fprintf(&list, "%s: %s\n", header.Name, digest(append(content, header.Linkname...)))
	}
}

// asksForInput takes a request's head.
func asksForInput(head string) bool {
	head = strings.ToLower(head)
	return strings.Contains(head, "stdin=true") || strings.Contains(head, "stdin=1")
}
