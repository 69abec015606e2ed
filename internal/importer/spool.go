package importer

import (
	"bufio"
	"os"
)

// spool keeps objects in a temporary file until all have been read and can be ordered.
type spool struct {
	file    *os.File
	buffer  *bufio.Writer // must be flushed before read
	size    int64
	entries []*spooled
}

// spooled is an object whose JSON is in the file.
type spooled struct {
	object
	offset int64
	length int
}

func newSpool(dir string) (*spool, error) {
	file, err := os.CreateTemp(dir, "objects-")
	if err != nil {
		return nil, err
	}
	// Unlinked, the file does not outlast a killed process. This fails on Windows, where it is removed with dir.
	_ = os.Remove(file.Name())
	return &spool{file: file, buffer: bufio.NewWriterSize(file, 256<<10)}, nil
}

func (s *spool) add(o *object) error {
	entry := &spooled{object: *o, offset: s.size, length: len(o.json)}
	entry.json = nil
	s.entries, s.size = append(s.entries, entry), s.size+int64(entry.length)
	_, err := s.buffer.Write(o.json)
	return err
}

func (s *spool) read(entry *spooled) (*object, error) {
	o := entry.object
	o.json = make([]byte, entry.length)
	_, err := s.file.ReadAt(o.json, entry.offset)
	return &o, err
}
